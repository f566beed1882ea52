/** Tells the user of a writing command about the namespaces that it creates. */
import { isConfmanError } from '../../lib/client/errors.ts';
import { linkedSignal } from '../../lib/kernel/on-abort.ts';
import { joinTruncated } from '../../lib/kernel/truncate.ts';
import { askOrWarn } from './likely-mistake.ts';
import { areSimilar } from './similar-names.ts';
import type { ReadOptions } from '../../lib/client/types.ts';
import type { RequestReceipt } from '../../lib/contract/schemas/change-requests.ts';
import type { Connection } from './connect.ts';
import type { Run } from './declaration.ts';

const NAMED_MAX = 5;
/** Time after which a check gives up, for example because a group does not respond. */
const CHECK_MS_MAX = 2000;

/** Reports the namespaces for which a node has responded with `namespaceCreated`. */
export async function reportCreated({ io }: Run, namespaces: readonly string[]): Promise<void> {
  const names = joinTruncated(namespaces.toSorted(), NAMED_MAX);
  if (namespaces.length > 0) await io.stderr.write(`confman: created the namespace${namespaces.length === 1 ? '' : 's'} ${names}\n`);
}

/** Reports a request whose namespace was absent just before. Its receipt does not tell whether it has created one. */
export async function reportNewInRequest({ io }: Run, { namespace, state }: Pick<RequestReceipt, 'namespace' | 'state'>): Promise<void> {
  await io.stderr.write(`confman: the namespace ${namespace} ${state === 'published' ? 'is new' : 'did not exist before this request'}\n`);
}

/** Options for the reads of one check. Null if the user has chosen reads that may be stale. */
function checkReads({ io, kind }: Run, { compare }: Connection): ReadOptions | null {
  if (kind !== 'write' && compare.consistency !== 'linearizable') return null;
  // With `AbortSignal.any`, a garbage collection would cancel the time limit. The link is released when that ends.
  const { signal } = linkedSignal(io.interrupted, AbortSignal.timeout(CHECK_MS_MAX));
  return { ...compare, consistency: 'linearizable', retry: false, signal };
}

/** Returns the namespaces that certainly do not exist. It never fails. */
export async function absentOf(run: Run, connection: Connection, namespaces: readonly string[]): Promise<ReadonlySet<string>> {
  const read = checkReads(run, connection);
  const absent = new Set<string>();
  for (const namespace of namespaces) {
    if (read === null || read.signal?.aborted === true) break;
    await connection.client.namespaces.get(namespace, read).catch((error: unknown) => {
      if (isConfmanError(error, 'namespace-not-found')) absent.add(namespace);
    });
  }
  return absent;
}

/**
 * Warns of each namespace that is about to be created beside one with a similar name. It is silent about what it cannot find out.
 *
 * @param candidates namespaces that may not exist
 * @param mayAsk false if the command asks a question of its own next, or has used up standard input
 */
export async function checkNewNamespaces(run: Run, connection: Connection, candidates: readonly string[], mayAsk: boolean): Promise<void> {
  const read = checkReads(run, connection);
  // The usual write is spared the list, which may need every group.
  if (read === null || (candidates.length === 1 && (await absentOf(run, connection, candidates)).size === 0)) return;
  const lists = new Map<string, readonly string[]>();
  const childrenOf = async (prefix: string): Promise<readonly string[]> => {
    const known = lists.get(prefix);
    if (known !== undefined) return known;
    const all = await connection.client.namespaces.list({ ...read, prefix, limit: 1000 }).all();
    const children = [...new Set(all.map(({ namespace }) => namespace.slice(prefix.length).split('/')[0] ?? ''))];
    lists.set(prefix, children);
    return children;
  };
  const warnings: string[] = [];
  for (const namespace of candidates) {
    const similar = await similarPath(namespace, childrenOf).catch(() => undefined);
    if (similar === undefined) break;
    if (similar !== null) warnings.push(`there is no namespace ${namespace} yet. Did you mean ${similar}?`);
  }
  for (const warning of warnings) await askOrWarn(run, { warning, question: mayAsk ? 'Write to the new namespace?' : null });
}

/** Returns the path with its first new segment replaced by a similar one that exists; null if there is none. */
async function similarPath(namespace: string, childrenOf: (prefix: string) => Promise<readonly string[]>): Promise<string | null> {
  const segments = namespace.split('/');
  for (const [at, segment] of [...segments.entries()].toReversed()) {
    const siblings = await childrenOf([...segments.slice(0, at), ''].join('/'));
    if (siblings.length === 0) continue;
    const similar = siblings.includes(segment) ? undefined : siblings.find((sibling) => areSimilar(segment, sibling));
    return similar === undefined ? null : segments.with(at, similar).join('/');
  }
  return null;
}
