/** What a write to one layer does to the keys that a namespace resolves. No value is read. */
import { type LayerChange, type LayerEntry, type Outcome, resolveIn } from '../../../lib/contract/resolution.ts';
import type { Call } from '../call.ts';
import type { Services } from '../context.ts';
import { linearizable } from '../routing/linearizable.ts';

export interface KeysWrite {
  readonly namespace: string;
  readonly operations: readonly { readonly op: string; readonly key: string }[];
}

/** @param consumer the namespace that is written, or one that inherits from it */
export async function resolveWrite(
  { reads, rules }: Pick<Services, 'reads' | 'rules'>,
  caller: Call,
  consumer: string,
  { namespace, operations }: KeysWrite,
): Promise<Outcome<LayerEntry>> {
  const call = 'write' in caller ? linearizable(caller) : caller;
  const [sources, keys] = [rules.sources(consumer), operations.map(({ key }) => key)];
  const layers = await Promise.all(
    [...sources, consumer].map(async (layer) => {
      const { data } = await reads.read(layer, { type: 'entryHeads', namespace: layer, keys }, call);
      return data.map(({ key, type }) => ({ namespace: layer, key, type }));
    }),
  );
  const changes = operations.flatMap(({ op, key }): LayerChange<LayerEntry>[] =>
    op === 'put' ? [{ op, entry: { namespace, key } }] : op === 'delete' ? [{ op, namespace, key }] : [],
  );
  return resolveIn<LayerEntry>(consumer, { sources, entries: layers.flat() }, changes);
}

/** The inherited entries that puts would override, by key. */
export async function overriddenEntries(
  services: Pick<Services, 'reads' | 'rules'>,
  call: Call,
  { namespace, operations }: KeysWrite,
): Promise<ReadonlyMap<string, LayerEntry>> {
  const puts = operations.filter(({ op }) => op === 'put');
  if (puts.length === 0 || services.rules.sources(namespace).length === 0) return new Map();
  // Replacing an own entry must not depend on the groups of the sources.
  const query = { type: 'entryHeads', namespace, keys: puts.map(({ key }) => key) } as const;
  const ownKeys = new Set((await services.reads.read(namespace, query, linearizable(call))).data.map(({ key }) => key));
  const added = puts.filter(({ key }) => !ownKeys.has(key));
  const changes = added.length === 0 ? [] : (await resolveWrite(services, call, namespace, { namespace, operations: added })).changes();
  return new Map(changes.flatMap(({ key, before }) => (before === null || before.namespace === namespace ? [] : [[key, before] as const])));
}
