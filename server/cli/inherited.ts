/** What commands need to know of inherited values. */
import type { ConfmanClient } from '../../lib/client/create-client.ts';
import { isConfmanError } from '../../lib/client/errors.ts';
import type { InheritedOptions } from '../../lib/client/resources/inheritance.ts';
import type { AnswerMeta, ReadOptions } from '../../lib/client/types.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { withSourceSecrecy } from '../../lib/contract/secrets.ts';
import { type PolicyOf, policyInForce } from '../../lib/contract/policy.ts';
import { overrideTexts, reachText } from '../../lib/contract/reach-text.ts';
import { countOf } from '../../lib/kernel/count-of.ts';
import type { InheritedEntry, InheritedList } from '../../lib/contract/schemas/entries.ts';
import { truncateList } from '../../lib/kernel/truncate.ts';

const LISTED_MAX = 50;

/** The entries that a namespace inherits. Nodes of earlier releases and agents lack the route, and have none. */
async function inheritedEntries(client: ConfmanClient, namespace: string, options: InheritedOptions): Promise<InheritedList['items']> {
  try {
    return (await client.inheritance.list(namespace, options)).data.items;
  } catch (error) {
    if (isConfmanError(error) && error.status === 404) return [];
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
    // Nodes of earlier releases and agents lack the route or its parameter, and one page has a limit.
    if (!isConfmanError(error) || !(error.status === 404 || error.code === 'invalid-parameter' || error.code === 'body-too-large'))
      throw error;
  }
  const { key } = options;
  const own =
    key === undefined ? client.config.list(namespace, { ...options, limit: 1000 }).all() : ownEntry(client, namespace, key, options);
  const entries = [await own, await inheritedEntries(client, namespace, options)] as const;
  return { sources: [...new Set(entries[1].map((entry) => entry.namespace))], entries: entries.toReversed().flat() };
}

/** @param meta of a list of its entries. Another group than `default` may respond before its node knows of a link */
export async function hasSources(client: ConfmanClient, namespace: string, meta: AnswerMeta, read: ReadOptions): Promise<boolean> {
  if (meta.inherits !== undefined || meta.replicas[0]?.group === DEFAULT_GROUP) return meta.inherits !== undefined;
  return (await readLayers(client, namespace, { ...read, key: '_', restricted: 'omit' })).sources.length > 0;
}

async function ownEntry(client: ConfmanClient, namespace: string, key: string, read: ReadOptions): Promise<readonly InheritedEntry[]> {
  try {
    return [(await client.config.get(namespace, key, read)).data];
  } catch (error) {
    if (isConfmanError(error) && error.status === 404) return [];
    throw error;
  }
}

/** The inherited keys of those namespaces that have sources. */
export async function inheritedKeys(
  client: ConfmanClient,
  policyOf: PolicyOf,
  namespaces: Iterable<string>,
  read: ReadOptions,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const found = new Map<string, readonly string[]>();
  for (const namespace of [...namespaces].filter((one) => policyOf(one)?.inherits !== undefined))
    found.set(
      namespace,
      (await inheritedEntries(client, namespace, { ...read, values: false })).map(({ key }) => key),
    );
  return found;
}

/** Describes what changes mean for inherited values: whom they reach in a source, and what they override or uncover in a consumer. */
export async function reachLines(
  client: ConfmanClient,
  policyOf: PolicyOf,
  { namespace, changes }: { readonly namespace: string; readonly changes: readonly { readonly op: string; readonly key: string }[] },
  read: ReadOptions,
): Promise<readonly string[]> {
  if (policyOf(namespace)?.inherits !== undefined) {
    const offered = withSourceSecrecy(await inheritedEntries(client, namespace, { ...read, restricted: 'omit' }));
    return overrideTexts(policyInForce(namespace, policyOf), offered, new Map(changes.map(({ key, op }) => [key, op === 'delete'])));
  }
  if (policyOf(namespace)?.sharedWith === undefined) return [];
  const { data } = await client.inheritance.reach(namespace, { ...read, keys: changes.map(({ key }) => key) });
  const text = reachText(data);
  const lines = data.consumers.map(({ namespace: consumer, instances, overrides, reached }) => {
    const own = overrides.length === 0 ? [] : [`overrides ${truncateList(overrides, 5).join(', ')}`];
    return `${consumer}: ${[...(reached ? [countOf(instances, 'instance')] : []), ...own].join('; ')}`;
  });
  return text === null ? [] : [text, ...truncateList(lines, LISTED_MAX)];
}
