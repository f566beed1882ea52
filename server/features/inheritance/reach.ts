/** Finds whom a change of a source reaches. */
import type { Reach } from '../../../lib/contract/schemas/inheritance.ts';
import { mayIn } from '../../auth/principal.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import { requireNamespace } from '../../services/guards.ts';
import { keysIn } from '../../services/lists/read-layer.ts';
import type { RolloutServices } from '../rollouts/runtime.ts';

/** @param asked the changed keys; undefined for all that the source has */
export async function reachOf(
  services: RolloutServices,
  call: Call,
  source: string,
  asked: readonly string[] | undefined,
): Promise<ReadResult<Reach>> {
  const { instances: census, reads, rules } = services;
  requireNamespace(call.principal, 'read', source);
  const read = await reads.ofCluster({ type: 'guard' }, call);
  rules.hasReached(read.data);
  const reach: Reach = { consumers: [], hidden: { namespaces: 0, instances: 0 }, missing: [] };
  const consumers = rules.consumers(source);
  if (consumers.length === 0) return { ...read, rendered: undefined, data: reach };
  const keys = new Set(asked ?? (await keysIn(services, call, [source])));
  const { inheriting, missing } = await census.census(call, { namespace: source, id: null });
  for (const namespace of consumers) {
    const instances = inheriting.get(namespace) ?? 0;
    if (mayIn(call.principal.grants, 'read', namespace)) {
      const sources = rules.sources(namespace);
      const above = await keysIn(services, call, [namespace, ...sources.slice(sources.indexOf(source) + 1)]);
      const overrides = [...new Set(above.filter((key) => keys.has(key)))];
      reach.consumers.push({ namespace, instances, overrides, reached: keys.size === 0 || overrides.length < keys.size });
    } else reach.hidden = { namespaces: reach.hidden.namespaces + 1, instances: reach.hidden.instances + instances };
  }
  return { ...read, rendered: undefined, data: { ...reach, missing: [...missing] } };
}
