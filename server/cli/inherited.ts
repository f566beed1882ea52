/** What commands need to know of inherited values. */
import type { ConfmanClient } from '../../lib/client/create-client.ts';
import { isConfmanError, isNotFound } from '../../lib/client/errors.ts';
import type { InheritedOptions } from '../../lib/client/resources/inheritance.ts';
import type { AnswerMeta, ReadOptions } from '../../lib/client/types.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import type { InheritedEntry, InheritedList } from '../../lib/contract/schemas/entries.ts';
import type { Connection } from './connect.ts';
import { withHint } from './exit.ts';
import { failWithNamespace } from './resolve-namespace.ts';
import { printable } from './text-table.ts';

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
  throw withHint(error, `${namespace} inherits ${printable(key)} from ${origins.get(key)}`);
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
