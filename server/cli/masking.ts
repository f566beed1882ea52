/** Masks the secrets in what the CLI prints. */
import { LRUCache } from 'lru-cache';
import { isNotFound } from '../../lib/client/errors.ts';
import type { SecretFingerprint } from '../../lib/contract/fingerprints.ts';
import { type PolicyOf, policyInForce } from '../../lib/contract/policy.ts';
import type { WatchChange } from '../../lib/contract/schemas/audit.ts';
import {
  fingerprintsOf,
  isPairMember,
  isSecretKey,
  type Masks,
  masksAmong,
  masksOf,
  mayBeSecret,
  secretsOf,
} from '../../lib/contract/secrets.ts';
import { append } from '../../lib/kernel/append.ts';
import { mapConcurrently } from '../../lib/kernel/concurrently.ts';
import { groupBy } from '../../lib/kernel/group-by.ts';
import { flagOption } from './arguments.ts';
import type { Connection } from './connect.ts';
import type { Run } from './declaration.ts';
import type { Pages } from './print-list.ts';
import { readPolicies } from './read-policies.ts';

export const MASK = '********';
export const MASKED_NOTE = 'confman: secrets are masked; --reveal shows them\n';
const CONCURRENCY = 8;
const MASKS_TTL_MS = 1000;
const UNKNOWN_POLICY: PolicyOf = () => ({ secret: ['**'] });

interface ValueItem {
  readonly namespace: string;
  readonly key: string;
  readonly value?: string | null | undefined;
  /** Whether the node says that a revision is to be masked. */
  readonly secret?: boolean | undefined;
}

/** A masked item has no value. */
export type Masked<T extends ValueItem> = T & { readonly masked?: true };

/** An agent has neither policies nor fingerprints. What is not known masks. */
function orUnknown<T>(unknown: T): (error: unknown) => T {
  return (error) => {
    if (isNotFound(error)) return unknown;
    throw error;
  };
}

/** What masks the values of a namespace, by the same facts as in the console. */
export async function readMasks(
  { client, read }: Connection,
  policyOf: PolicyOf,
  namespace: string,
  further: readonly SecretFingerprint[] = [],
): Promise<Masks> {
  const response = await client.config.fingerprints(namespace, read).catch(orUnknown(null));
  return masksOf(policyInForce(namespace, policyOf), response?.data.items.concat(further));
}

/** For a command that must not fail for the sake of its masks. After a failure, every value is masked. */
export async function readMasksOrUnknown(connection: Connection, namespace: string): Promise<Masks> {
  return readPolicies(connection.client, connection.read)
    .then(async (policyOf) => readMasks(connection, policyOf, namespace))
    .catch(() => masksOf(policyInForce(namespace, UNKNOWN_POLICY), undefined));
}

type Masker = <T extends ValueItem>(items: readonly T[], reread: Pages<T> | null) => Promise<readonly Masked<T>[]>;

/** The fingerprints of the secrets in a list, by namespace. */
async function listedFingerprints<T extends ValueItem>(
  pages: Pages<T> | null,
  policyOf: PolicyOf,
  consumer?: string,
): Promise<ReadonlyMap<string, readonly SecretFingerprint[]>> {
  const found = new Map<string, SecretFingerprint[]>();
  for await (const { items } of pages?.() ?? []) {
    for (const [namespace, some] of groupBy(items, (item) => consumer ?? item.namespace)) {
      const masks = masksAmong(policyInForce(namespace, policyOf), some);
      const fingerprints = fingerprintsOf(some.flatMap((item) => secretsOf(masks, item)));
      if (fingerprints.length > 0) found.set(namespace, append(found.get(namespace) ?? [], fingerprints));
    }
  }
  return found;
}

/**
 * Returns a function that makes the pages of one list ready to be printed, and says once on standard error if some values are masked. A
 * value may contain a secret of any other page, and a node has the fingerprints of only so many current ones. So a list of several pages
 * is first read for its secrets.
 *
 * @param consumer the namespace that has or inherits all items. Its policies apply, and the node has marked the secrets of its sources
 */
export function secretMasker(run: Run, connection: Connection, consumer?: string): Masker {
  const masksByNamespace = new LRUCache<string, Masks>({ max: 1000 });
  let policies: PolicyOf | undefined;
  let listed: ReadonlyMap<string, readonly SecretFingerprint[]> | undefined;
  let isNoted = false;
  return async (items, reread) => {
    const itemsWithValue = items.filter(({ value }) => typeof value === 'string');
    if (itemsWithValue.length === 0 || flagOption(run, 'reveal')) return items;
    const policyOf = (policies ??= await readPolicies(connection.client, connection.read).catch(orUnknown(UNKNOWN_POLICY)));
    listed ??= await listedFingerprints(reread, policyOf, consumer);
    const groups = [...groupBy(itemsWithValue, (item) => consumer ?? item.namespace)];
    const found = await mapConcurrently(groups, CONCURRENCY, async ([namespace, printed]) => {
      const known = masksByNamespace.get(namespace) ?? (await readMasks(connection, policyOf, namespace, listed?.get(namespace)));
      masksByNamespace.set(namespace, known);
      // An earlier or proposed secret is not among the stored ones.
      const masks = masksAmong(known, printed);
      return printed.filter(({ key, value, secret }) => secret === true || isSecretKey(masks, key, value));
    });
    const secrets = new Set(found.flat());
    if (secrets.size === 0) return items;
    if (!isNoted) await run.io.stderr.write(MASKED_NOTE);
    isNoted = true;
    return items.map((item) => (secrets.has(item) ? { ...item, value: null, masked: true } : item));
  };
}

/** Like `secretMasker`, for items that are printed at once. */
export async function maskSecrets<T extends ValueItem>(
  run: Run,
  connection: Connection,
  items: readonly T[],
  consumer?: string,
): Promise<readonly Masked<T>[]> {
  return secretMasker(run, connection, consumer)(items, null);
}

/** Like `secretMasker`, but a program that reads JSON or YAML from a pipe gets the exact values. */
export function listMasker(run: Run, connection: Connection): Masker {
  const isForProgram = (connection.output ?? 'table') !== 'table' && !run.io.stdout.isTerminal;
  return isForProgram ? async (items) => items : secretMasker(run, connection);
}

/** Returns a function that masks the values of a stream's changes. It reads the masks at most once a second, or after a change of a secret. */
export function changeMasker(connection: Connection): (changes: readonly WatchChange[]) => Promise<readonly WatchChange[]> {
  const cache = new LRUCache<string, Masks>({ max: 1000, ttl: MASKS_TTL_MS });
  const masksFor = async (namespace: string, entries: readonly ValueItem[]): Promise<Masks> => {
    // Only the node knows the name of a pair whose value alone has changed.
    if (entries.some(({ key }) => isPairMember(key))) cache.delete(namespace);
    const stored = cache.get(namespace) ?? (await readMasksOrUnknown(connection, namespace));
    const hasSecret = entries.some(({ key }) => mayBeSecret(stored, key));
    if (hasSecret) cache.delete(namespace);
    else if (!cache.has(namespace)) cache.set(namespace, stored);
    return hasSecret ? masksAmong(stored, entries) : stored;
  };
  return async (changes) => {
    const puts = changes.flatMap(({ namespace, key, value }) => (typeof value === 'string' ? { namespace, key: key ?? '', value } : []));
    const masks = new Map<string, Masks>();
    for (const [namespace, entries] of groupBy(puts, (put) => put.namespace)) masks.set(namespace, await masksFor(namespace, entries));
    const isSecret = ({ namespace, key, value }: WatchChange): boolean =>
      typeof value === 'string' && isSecretKey(masks.get(namespace) ?? {}, key ?? '', value);
    return changes.map((change) => (isSecret(change) ? { ...change, value: MASK } : change));
  };
}
