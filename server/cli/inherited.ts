/** What commands need to know of inherited values. */
import type { ConfmanClient } from '../../lib/client/create-client.ts';
import { isConfmanError, isNotFound } from '../../lib/client/errors.ts';
import type { PageOptions } from '../../lib/client/listing.ts';
import type { InheritedOptions } from '../../lib/client/resources/inheritance.ts';
import type { AnswerMeta, ReadOptions } from '../../lib/client/types.ts';
import { type Resolution, inKeyOrder } from '../../lib/contract/inheritance.ts';
import { compareKeys } from '../../lib/contract/key-order.ts';
import { policyInForce } from '../../lib/contract/policy.ts';
import { isMarked } from '../../lib/contract/secrets.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import type { InheritedEntry, InheritedList } from '../../lib/contract/schemas/entries.ts';
import type { Connection } from './connect.ts';
import { withHint } from './exit.ts';
import { readPolicies } from './read-policies.ts';
import { failWithNamespace } from './resolve-namespace.ts';

/** The entries that a namespace inherits. An agent lacks the route, and has none. */
async function inheritedEntries(client: ConfmanClient, namespace: string, options: InheritedOptions): Promise<InheritedList['items']> {
  try {
    return (await client.inheritance.list(namespace, options)).data.items;
  } catch (error) {
    if (isNotFound(error)) return [];
    throw error;
  }
}

/** The entries of a namespace and of its sources. Of those with the same key, the last one wins. */
export interface Layers {
  readonly sources: readonly string[];
  readonly entries: readonly InheritedEntry[];
}

/** Reads all layers in one request, so that a key which moves between them is not missed. */
export async function readLayers(client: ConfmanClient, namespace: string, options: InheritedOptions): Promise<Layers> {
  try {
    const { items, sources = [] } = (await client.inheritance.list(namespace, { ...options, layers: true })).data;
    return { sources, entries: items };
  } catch (error) {
    // An agent lacks the route, and one page has a limit.
    if (!isNotFound(error) && !isConfmanError(error, 'body-too-large')) throw error;
  }
  const { key } = options;
  const ownEntries =
    key === undefined ? client.config.list(namespace, { ...options, limit: 1000 }).all() : ownEntry(client, namespace, key, options);
  const entries = [await ownEntries, await inheritedEntries(client, namespace, options)] as const;
  return { sources: [...new Set(entries[1].map((entry) => entry.namespace))], entries: entries.toReversed().flat() };
}

/** The resolved entries of a namespace in key order. Its own are read page by page; the API has the inherited ones only as a whole. */
export async function resolvedInPages(
  { client, read }: Connection,
  namespace: string,
  options: InheritedOptions & PageOptions,
): Promise<{ readonly inherits: boolean; readonly entries: AsyncIterable<Resolution<InheritedEntry>, void> }> {
  const { limit, ...filter } = options;
  const policy = policyInForce(namespace, await readPolicies(client, read));
  // The sources are read before and after the first page, which fixes the state of all pages. So a key that moves is not missed.
  const before = await inheritedEntries(client, namespace, filter);
  const first = await client.config.list(namespace, { ...filter, limit }).page();
  const after = await inheritedEntries(client, namespace, filter);
  const inherited = inKeyOrder(new Map([...before, ...after].map((entry) => [entry.key, entry])).values());
  async function* own(): AsyncGenerator<InheritedEntry> {
    const { items, nextCursor } = first.data;
    yield* items;
    if (nextCursor !== null) yield* client.config.list(namespace, { ...options, cursor: nextCursor });
  }
  async function* entries(): AsyncGenerator<Resolution<InheritedEntry>, void> {
    let at = 0;
    for await (const entry of own()) {
      let next: Resolution<InheritedEntry> | undefined = inherited[at];
      for (; next !== undefined && compareKeys(next.key, entry.key) < 0; next = inherited[++at]) yield next;
      const overrides = next?.key === entry.key ? [next.namespace, ...(next.overrides ?? [])] : undefined;
      if (overrides !== undefined) at += 1;
      yield { ...entry, secret: isMarked(policy, entry.key) ?? undefined, overrides };
    }
    yield* inherited.slice(at);
  }
  return { inherits: inherited.length > 0, entries: entries() };
}

/**
 * Whether a namespace inherits from others.
 * @param meta from a list of its entries. A group other than `default` may respond before its node knows of a link
 */
export async function hasSources(client: ConfmanClient, namespace: string, meta: AnswerMeta, read: ReadOptions): Promise<boolean> {
  if (meta.inherits !== undefined || meta.replicas[0]?.group === DEFAULT_GROUP) return meta.inherits !== undefined;
  return (await readLayers(client, namespace, { ...read, key: '_', restricted: 'omit' })).sources.length > 0;
}

async function ownEntry(client: ConfmanClient, namespace: string, key: string, read: ReadOptions): Promise<readonly InheritedEntry[]> {
  try {
    return [(await client.config.get(namespace, key, read)).data];
  } catch (error) {
    if (isNotFound(error)) return [];
    throw error;
  }
}

/** The entry that a key resolves to, own or inherited; undefined if there is none. */
export async function resolvedEntry(
  client: ConfmanClient,
  namespace: string,
  key: string,
  read: ReadOptions,
): Promise<InheritedEntry | undefined> {
  return (await readLayers(client, namespace, { ...read, key })).entries.at(-1);
}

/** Throws the error of a command that works on own entries, with the source of a key that is missing because it is inherited. */
export async function failWithSource(connection: Connection, namespace: string, keys: readonly string[], error: unknown): Promise<never> {
  const { client, read, output } = connection;
  if (output === 'json' || !isNotFound(error)) throw error;
  const options = { ...read, key: keys.length === 1 ? keys[0] : undefined, values: false, retry: false };
  const { entries } = await readLayers(client, namespace, options).catch(() => ({ entries: [] }));
  const origins = new Map(entries.map((entry) => [entry.key, entry.namespace]));
  const key = keys.find((one) => (origins.get(one) ?? namespace) !== namespace);
  if (key === undefined) return failWithNamespace(connection, namespace, error);
  throw withHint(error, `${namespace} inherits ${key} from ${origins.get(key)}`);
}

/** The sources that have some keys, for the message after a write. The write has succeeded, so this never fails. */
export async function inheritedOrigins(
  { client, read, output }: Connection,
  namespace: string,
  keys: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  if (output === 'json' || output === 'yaml') return new Map();
  const options = { ...read, key: keys.length === 1 ? keys[0] : undefined, values: false, retry: false };
  const entries = await inheritedEntries(client, namespace, options).catch(() => []);
  return new Map(entries.map((entry) => [entry.key, entry.namespace]));
}
