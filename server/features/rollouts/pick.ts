/** Chooses the instances that get a candidate next. */
import { unavailableLimit } from '../../../lib/contract/instances.ts';
import { SELECTED_MAX } from '../../../lib/contract/rollouts.ts';
import type { SelectedInstance } from '../../state/types.ts';
import { isDown } from './conditions.ts';
import type { ConnectedInstance, Observation, Timers } from './observation.ts';
import { type ServiceTally, hasServices, sum, affectedCount } from './tally.ts';

/** Maximum number of instances in one command, which every log store has to accept. */
const STEP_INSTANCES_MAX = 1000;

/** How many instances of a service should have the candidate, and the stage that requires them. */
export interface Target {
  readonly service: ServiceTally;
  readonly stage: number;
  readonly quota: number;
}

const sizeOf = (service: ServiceTally): number => affectedCount(service) + service.excused + service.unaffected;
const compare = (a: string, b: string): number => Number(a > b) - Number(a < b);

export function maxUnavailableOf(service: ServiceTally, { head }: Pick<Observation, 'head'>): number {
  const { maxUnavailable } = head.plan;
  return maxUnavailable === undefined ? Infinity : unavailableLimit(maxUnavailable, sizeOf(service));
}

/**
 * Volunteers come first, then instances that have another rollout's candidate, so that conflicting values meet in a first stage. Each API
 * key or workload takes its turn. The rest of the order is the same for every namespace, except that the newest instance replaces one
 * that has left: a deployment stops the old ones next.
 */
function rankUnselected(
  { unselected, selected, left }: ServiceTally,
  inOtherRollouts: ReadonlySet<string> | undefined,
): readonly ConnectedInstance[] {
  const turns = new Map<string, number>();
  const turnOf = ({ callerId }: ConnectedInstance): number => turns.set(callerId, (turns.get(callerId) ?? 0) + 1).get(callerId) ?? 0;
  for (const one of selected) turnOf(one);
  const ageOf = ({ connectedMs = 0 }: ConnectedInstance): number => (left.length === 0 ? 0 : -connectedMs);
  return unselected
    .map((one) => ({ one, rank: (one.canary === true ? 0 : 2) + (inOtherRollouts?.has(one.instance) === true ? 0 : 1) }))
    .toSorted((a, b) => a.rank - b.rank || compare(a.one.name, b.one.name) || compare(a.one.instance, b.one.instance))
    .map(({ one, rank }) => ({ one, rank, turn: turnOf(one) }))
    .toSorted((a, b) => a.rank - b.rank || ageOf(a.one) - ageOf(b.one) || a.turn - b.turn)
    .map(({ one }) => one);
}

/**
 * Serving instances are chosen as far as the limit allows beside those that are down. A failing one is chosen if nothing else can be,
 * because the candidate may be its fix. It cannot vouch for the candidate, but counts for the stage's share.
 *
 * @param room the limit, less the selected instances that are switching
 */
function chooseInService(
  { service, stage, quota }: Target,
  room: number,
  unselected: readonly ConnectedInstance[],
  { head }: Observation,
): readonly ConnectedInstance[] {
  const { active, excused, down } = service;
  const needed = Math.min(quota - active.length, room);
  const serving = unselected.filter((one) => !isDown(one));
  if (serving.length > 0 && room > down.length) return serving.slice(0, Math.min(needed, room - down.length));
  if (serving.length > 0 && room < maxUnavailableOf(service, { head })) return [];
  const share = Math.ceil(((head.plan.stages[stage - 1] ?? 0) * (affectedCount(service) + excused)) / 100);
  return unselected
    .filter(({ condition }) => condition?.state === 'failing')
    .slice(0, Math.max(0, Math.min(needed, share - active.length - excused)));
}

/** Returns as many of the missing instances as `maxUnavailable` allows. @param stage the stage of the command */
export function pickInstances(
  targets: readonly Target[],
  stage: number,
  { active, silent }: Timers,
  observation: Observation,
): SelectedInstance[] {
  const { plan, selected } = observation.head;
  const switchingCount = ({ service }: Target): number =>
    service.active.filter(({ instance }) => !silent.has(instance) && active.get(instance)?.report?.status !== 'accepted').length;
  // A fleet with a service name for each host looks like many services of one instance, so those share one limit.
  const singles = targets.filter(({ service }) => sizeOf(service) === 1);
  let singlesRoom = unavailableLimit(plan.maxUnavailable ?? 1, singles.length) - sum(singles, switchingCount);
  let inOtherRollouts: ReadonlySet<string> | undefined;
  const picked: { readonly position: number; readonly one: SelectedInstance }[] = [];
  for (const target of targets.toSorted((a, b) => compare(a.service.name, b.service.name))) {
    const { service, quota } = target;
    const room = maxUnavailableOf(service, observation) - switchingCount(target);
    if (quota <= service.active.length || room <= 0 || (sizeOf(service) === 1 && singlesRoom <= 0)) continue;
    inOtherRollouts ??= observation.elsewhere?.();
    const chosen = chooseInService(target, room, rankUnselected(service, inOtherRollouts), observation);
    if (sizeOf(service) === 1) singlesRoom -= chosen.length;
    for (const [position, { instance, name, caller, checked }] of chosen.entries()) {
      const serviceFields = hasServices(plan)
        ? { service: service.name, checked, stage: target.stage === stage ? undefined : target.stage }
        : {};
      picked.push({ position, one: { instance, name, caller, ...serviceFields } });
    }
  }
  // Where the command has no room for all, every service gets its part.
  return picked
    .toSorted((a, b) => a.position - b.position)
    .slice(0, Math.min(STEP_INSTANCES_MAX, SELECTED_MAX - selected))
    .map(({ one }) => one);
}
