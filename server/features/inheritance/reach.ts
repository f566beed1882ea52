/** Finds the consumers and instances that a change of a source affects. */
import { type LayerEntry, resolveChanges } from '../../../lib/contract/resolution.ts';
import type { Reach, ReachRequest } from '../../../lib/contract/schemas/inheritance.ts';
import { hasRightIn } from '../../auth/principal.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import { requireNamespace } from '../../services/guards.ts';
import { keysIn } from '../../services/lists/read-layer.ts';
import type { RolloutServices } from '../rollouts/runtime.ts';
import { selectConsumers } from '../../../lib/contract/consumer-filter.ts';

/** @param changedKeys the changed keys; undefined for all that the source has */
export async function reachOf(
  services: RolloutServices,
  call: Call,
  source: string,
  changedKeys: readonly string[] | undefined,
  { search, limit }: Omit<ReachRequest, 'keys'> = {},
): Promise<ReadResult<Reach>> {
  const { instances: census, reads, rules } = services;
  requireNamespace(call.principal, 'read', source);
  const read = await reads.readCluster({ type: 'guard' }, call);
  rules.hasReached(read.data);
  const consumers = rules.consumers(source);
  const readableConsumers = consumers.filter((namespace) => hasRightIn(call.principal.grants, 'read', namespace));
  const page =
    (search ?? limit) === undefined
      ? null
      : selectConsumers(readableConsumers, (name) => name, { search: search ?? '', limit: limit ?? Infinity });
  const counts = page === null ? {} : { total: readableConsumers.length, matching: page.matching };
  const reach: Reach = { consumers: [], ...counts, hidden: { namespaces: 0, instances: 0 }, missing: [] };
  if (consumers.length === 0) return { ...read, rendered: undefined, data: reach };
  const keys = new Set(changedKeys ?? (await keysIn(services, call, [source])));
  const { inheriting, missing } = await census.census(call, { namespace: source, id: null });
  for (const namespace of consumers.filter((one) => !readableConsumers.includes(one)))
    reach.hidden = { namespaces: reach.hidden.namespaces + 1, instances: reach.hidden.instances + (inheriting.get(namespace) ?? 0) };
  const links = new Map((page?.items ?? readableConsumers).map((namespace) => [namespace, rules.sources(namespace)]));
  // Only a key that another layer has too can be overridden.
  const competingEntries = new Map<string, readonly LayerEntry[]>();
  for (const namespace of new Set([...links].flat(2).filter((layer) => layer !== source)))
    competingEntries.set(
      namespace,
      (await keysIn(services, call, [namespace])).filter((key) => keys.has(key)).map((key) => ({ namespace, key })),
    );
  const puts = Array.from(keys, (key) => ({ op: 'put' as const, entry: { namespace: source, key } }));
  for (const [namespace, outcome] of resolveChanges({ links, entries: [...competingEntries.values()].flat() }, puts)) {
    const contestedKeys = new Set(
      [namespace, ...rules.sources(namespace)].flatMap((layer) => competingEntries.get(layer) ?? []).map(({ key }) => key),
    );
    const overrides = [...contestedKeys].filter((key) => !outcome.at(key).isReplaced);
    const instances = inheriting.get(namespace) ?? 0;
    reach.consumers.push({ namespace, instances, overrides, reached: keys.size === 0 || overrides.length < keys.size });
  }
  return { ...read, rendered: undefined, data: { ...reach, missing: [...missing] } };
}
