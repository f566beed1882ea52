/** The rollouts and holds of a consumer's sources, as far as they concern its instances. Its readers may be unable to read the sources. */
import { isActive } from '../../../../lib/contract/rollouts.ts';
import type { SourceRestarts } from '../../../../lib/contract/schemas/restarts.ts';
import type { Call } from '../../../services/call.ts';
import type { RolloutServices } from '../runtime.ts';

/** @returns the sources that have any */
export async function restartsOfSources(services: RolloutServices, call: Call, consumer: string): Promise<SourceRestarts[]> {
  const { instances, restarts, rules, selections } = services;
  const sources = rules.sources(consumer);
  if (sources.length === 0) return [];
  const [census, ...states] = await Promise.all([
    instances.census(call, { namespace: consumer, id: null }),
    ...sources.map(async (namespace) => {
      const selector = { namespace, scope: null };
      const [selection, conditions] = await Promise.all([selections.current(namespace).catch(() => null), restarts.gather(selector)]);
      return { namespace, rollout: selection?.rollout, holds: restarts.holds(selector), conditions: conditions.instances };
    }),
  ]);
  const own = [...census.connected, ...census.disconnected];
  const [names, ownServices] = [new Set(own.map(({ name }) => name)), new Set(own.map(({ service }) => service))];
  return states
    .map(({ namespace, rollout, holds, conditions }): SourceRestarts => {
      const held = holds.filter(({ service }) => ownServices.has(service));
      return {
        namespace,
        rollout: isActive(rollout?.head.state) ? (rollout?.number ?? null) : null,
        heldServices: [...new Set(held.map(({ service }) => service))],
        failed: [...new Set(held.map(({ name }) => name))].filter((name) => names.has(name)),
        instances: conditions.filter(({ name }) => names.has(name)),
      };
    })
    .filter((source) => source.rollout !== null || source.heldServices.length > 0 || source.instances.length > 0);
}
