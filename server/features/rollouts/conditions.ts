/** Joins what the coordinator of permits knows about processes to their streams. Pure. */
import { failureText } from '../../../lib/contract/instances.ts';
import type { UnavailableInstance } from '../../../lib/contract/schemas/rollouts.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { type Condition, type ConnectedInstance, nameAndMore } from './observation.ts';

type NamedCondition = Pick<ConnectedInstance, 'name' | 'condition'>;

/** Of several conditions of one process, the first in this order counts. */
const STATE_PRIORITY: readonly Condition['state'][] = ['failing', 'waiting', 'unready', 'switching'];

const byPriority = (conditions: readonly Condition[]): readonly Condition[] =>
  conditions.toSorted((a, b) => STATE_PRIORITY.indexOf(a.state) - STATE_PRIORITY.indexOf(b.state) || (a.name < b.name ? -1 : 1));

/** @param namespace the namespace of the streams. Only a permit request in it shows whether they wait for its candidate */
export function withConditions(
  connected: readonly ConnectedInstance[],
  conditions: readonly Condition[],
  namespace: string,
): readonly ConnectedInstance[] {
  if (conditions.length === 0) return connected;
  const byProcess = new Map<string | undefined, Condition>();
  for (const one of byPriority(conditions)) {
    const known = byProcess.get(one.process);
    if (known === undefined || (known.state === one.state && one.namespace === namespace)) byProcess.set(one.process, one);
  }
  return connected.map((one) => (byProcess.has(one.process) ? { ...one, condition: byProcess.get(one.process) } : one));
}

export function isDown({ condition }: NamedCondition): boolean {
  return condition?.state === 'failing' || condition?.state === 'unready';
}

export function isQueued({ condition }: ConnectedInstance): boolean {
  return condition?.state === 'waiting';
}

/** The instances that are down in the services of queued ones, connected or not. The processes of one that restarts count once. */
export function downPeersOf(queued: readonly ConnectedInstance[], conditions: readonly Condition[]): readonly NamedCondition[] {
  const processes = new Set(queued.map(({ process }) => process));
  const poolOf = ({ namespace, service }: Condition): string => `${namespace} ${service}`;
  const pools = new Set(conditions.filter(({ process }) => processes.has(process)).map(poolOf));
  const down = byPriority(conditions)
    .map((condition) => ({ name: condition.name, condition }))
    .filter((one) => isDown(one) && pools.has(poolOf(one.condition)));
  return [...groupBy(down, ({ name }) => name).values()].flatMap((all) => all.slice(0, 1));
}

/** Lists each instance once per namespace, for the longest time that it has been unavailable. */
export function unavailableInstances(conditions: readonly Condition[]): UnavailableInstance[] {
  const listed = new Map<string, UnavailableInstance>();
  for (const { process, namespace, service, name, state, forMs, failure } of byPriority(conditions)) {
    if (state === 'waiting') continue;
    const key = `${namespace} ${process}`;
    const known = listed.get(key) ?? { namespace, service, name, state, forMs };
    listed.set(key, { ...known, forMs: Math.max(known.forMs, forMs), failure: known.failure ?? failure });
  }
  return [...listed.values()];
}

/** Such as "web-2 is down (the HTTP probe returned status 500)". */
export function downText(down: readonly NamedCondition[]): string {
  const [first] = down;
  const { failure, state } = first?.condition ?? {};
  const causeText = state === 'failing' && down.length === 1 ? ', independently of this rollout' : '';
  return `${nameAndMore(first?.name, down.length)} ${down.length === 1 ? 'is' : 'are'} down${causeText}${failure === undefined ? '' : ` (${failureText(failure)})`}`;
}
