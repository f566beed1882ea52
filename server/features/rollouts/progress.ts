/** Takes a running rollout through its stages. Each service has its own stage, so one that appears late still begins with a canary. */
import { effectiveBake, windowText } from '../../../lib/contract/rollout-metrics.ts';
import { UNNAMED_SERVICE, failureText } from '../../../lib/contract/instances.ts';
import { type RolloutCause, SELECTED_MAX, planMs } from '../../../lib/contract/rollouts.ts';
import { countOf } from '../../../lib/kernel/count-of.ts';
import { downPeersOf, downText, isDown } from './conditions.ts';
import {
  type ConnectedInstance,
  type Decision,
  type Observation,
  type Timers,
  isFailedCheck,
  nameAndMore,
  processCount,
  unmetMinimums,
} from './observation.ts';
import { type MetricState, hasFailedLast, latestText, verdictOf } from './metrics/samples.ts';
import { DOWN_MS } from './outages.ts';
import { type Target, maxUnavailableOf, pickInstances } from './pick.ts';
import { type ServiceTally, hasServices, serviceSuffix, sum, affectedCount } from './tally.ts';

/**
 * How often a stage replaces each canary that has shut down without a failed check. A liveness probe may have killed it for a failure that
 * nothing has reported, so values that have yet to pass their first stage get only one more instance.
 */
const REPLACEMENTS = { first: 1, later: 3 };

/** The decision to do nothing yet, with its reason. */
type Wait = Readonly<{ kind: 'wait'; text: string }>;
/** `needsUser`: the pause must not end by itself. */
type Pause = Readonly<{ kind: 'pause'; cause: RolloutCause; text: string; needsUser: boolean }>;
type Stage = Extract<Decision, { kind: 'rollout-stage' }>;
type Next = Decision | Wait | Pause;

const pause = (cause: RolloutCause, text: string, needsUser = false): Pause => ({ kind: 'pause', cause, text, needsUser });
const wait = (text: string): Wait => ({ kind: 'wait', text });
const RECOVERY = wait('waiting for instances to recover');

/** Services that the stage cannot test, because all their selected instances have left and no other is connected. */
export function desertedServices(services: readonly ServiceTally[]): readonly ServiceTally[] {
  return services.filter((service) => service.left.length > 0 && affectedCount(service) === 0);
}

/** The number of a service's instances that a stage requires. @param extra further instances to count */
export function shareOf(
  service: ServiceTally,
  stage: number,
  { active }: Pick<Timers, 'active'>,
  { head }: Observation,
  extra = 0,
): number {
  const total = affectedCount(service) + extra;
  // Unaffected instances count until one accepts. Otherwise ever smaller steps would search a service that does not use the keys.
  // Unnamed instances may be of several programs, so the unaffected ones say nothing about the rest.
  const isOneProgram = hasServices(head.plan) && service.name.split('@')[0] !== UNNAMED_SERVICE;
  const isSearched = isOneProgram && !service.active.some(({ instance }) => active.get(instance)?.hasAccepted === true);
  const share = Math.ceil(((head.plan.stages[stage - 1] ?? 0) * (total + (isSearched ? service.unaffected : 0))) / 100);
  return Math.min(share, total, service.active.length + SELECTED_MAX - head.selected);
}

interface ServiceProgress extends Target {
  /** Departures that are not replaced. */
  readonly lost: number;
}

function progressOf(service: ServiceTally, timers: Timers, observation: Observation): ServiceProgress {
  const { head } = observation;
  const { stage } = service;
  const isPerService = hasServices(head.plan);
  const fixedQuota = (isPerService ? timers.quotas.get(service.name) : head.quota) ?? Infinity;
  const left = isPerService ? service.left.length : head.leftInStage;
  const canaries = Math.min(shareOf(service, 1, timers, observation), Math.max(1, fixedQuota));
  const replaceable = service.left.filter(({ failure }) => !isFailedCheck(failure)).length;
  const allowed = Math.max(1, canaries) * (stage === 1 ? REPLACEMENTS.first : REPLACEMENTS.later);
  // A first stage that repeats after a pause gets no further replacements.
  const lost = left - Math.min(replaceable, Math.max(0, allowed - (stage === 1 ? service.leftEarlier : 0)));
  const share = Math.min(shareOf(service, stage, timers, observation), fixedQuota - left);
  return { service, stage, lost, quota: Math.max(service.active.length, share, canaries - lost) };
}

/** A shared value bakes on one instance before every service gets its canaries. Otherwise a bad one would hit all consumers at once. */
function isProbing(timers: Timers, observation: Observation): boolean {
  return observation.head.stage === 1 && observation.connected.some(({ inherits }) => inherits === true) && timers.hasBaked !== true;
}

/** Narrows the targets to one instance. Services that have shown not to be affected go on, or searching them would take long. */
function narrowToProbe(targets: readonly Target[]): readonly Target[] {
  const openTargets = targets.filter(({ service }) => service.unaffected === 0);
  const active = sum(openTargets, ({ service }) => service.active.length);
  const withQuota = openTargets.filter(({ quota }) => quota > 0).toSorted((a, b) => (a.service.name < b.service.name ? -1 : 1));
  const first = withQuota.find(({ service }) => service.unselected.some(({ canary }) => canary === true)) ?? withQuota[0];
  return [...targets.filter((one) => !openTargets.includes(one)), ...(active === 0 && first !== undefined ? [{ ...first, quota: 1 }] : [])];
}

function stageDecision(targets: readonly Target[], stage: number, timers: Timers, observation: Observation): Stage {
  const { id, sequence, selected } = observation.head;
  return {
    kind: 'rollout-stage',
    id,
    sequence,
    stage,
    quota: Math.min(
      sum(targets, ({ quota }) => quota),
      timers.active.size + SELECTED_MAX - selected,
    ),
    total: sum(targets, ({ service }) => affectedCount(service)),
    instances: pickInstances(isProbing(timers, observation) ? narrowToProbe(targets) : targets, stage, timers, observation),
  };
}

/**
 * A shutdown may be a liveness probe's reaction to the candidate. In a service's first stage, another try could therefore take a bad value
 * to a second serving instance.
 */
function pauseForDepartures(states: readonly ServiceProgress[], { head }: Observation): Pause | null {
  const depleted = states.filter(({ service, lost }) => lost > service.active.length).map(({ service }) => service);
  const [first] = depleted;
  if (first === undefined) return null;
  const who = hasServices(head.plan) ? `: ${nameAndMore(first.left[0]?.name, first.left.length)}` : '';
  const { failure } = first.left[0] ?? {};
  const why = failure === undefined ? '' : `, before a first passed check (${failureText(failure)})`;
  const needsUser = depleted.some(({ stage, left }) => stage === 1 || left.some((one) => isFailedCheck(one.failure)));
  return pause(
    'left',
    `more than half of the selected instances${serviceSuffix(first)} shut down during this stage${who}${why}`,
    needsUser,
  );
}

/** Returns a pause if the stage must not repeat without a user, because that would replace instances which the candidate may have ended. */
export function pauseBeforeRepeating(services: readonly ServiceTally[], timers: Timers, observation: Observation): Pause | null {
  const states = services.map((service) => progressOf(service, timers, observation));
  const departures = pauseForDepartures(states, observation);
  if (departures?.needsUser === true) return departures;
  const service = states.find(({ stage, lost }) => stage === 1 && lost > 0)?.service;
  if (service === undefined) return null;
  const who = nameAndMore(service.left[0]?.name, service.left.length);
  return pause('left', `${who} shut down during the first stage${serviceSuffix(service)}`, true);
}

/** Returns a pause if some connected instances must not get the candidate. */
export function pauseForInstances(services: readonly ServiceTally[], { head }: Observation): Pause | null {
  if (head.plan.requireHealthCheck !== true) return null;
  const unchecked = services.flatMap(({ unselected }) => unselected.filter(({ checked }) => checked !== true));
  if (unchecked.length === 0) return null;
  const names = nameAndMore(unchecked[0]?.name, unchecked.length);
  return pause('not-allowed', `the plan requires health checks, and ${names} connected without one`);
}

function pauseBeforeSelecting(states: readonly ServiceProgress[], observation: Observation): Pause | null {
  const services = states.map(({ service }) => service);
  return pauseForDepartures(states, observation) ?? pauseForInstances(services, observation);
}

/** The instances that are down in services which have to switch more. Call it when no further instance can be selected. */
function blockers(targets: readonly Pick<Target, 'service' | 'quota'>[]): readonly ConnectedInstance[] {
  return targets.flatMap(({ service: { active, unselected, queued, excused, down }, quota }) =>
    (quota > active.length && unselected.length > 0) || queued.length > 0 || (excused > 0 && active.length === 0) ? down : [],
  );
}

/** Pauses if nothing has happened for the plan's `timeout`. @param sinceMs the earliest start of that time */
function pauseIfStuck(cause: string, sinceMs: number, { progress: { atMs } }: Timers, { head, nowMs }: Observation): Pause | null {
  if (nowMs - Math.max(atMs, sinceMs) < planMs(head.plan.timeout)) return null;
  return pause('unhealthy', `${cause}. Instances that are down count against maxUnavailable: repair or stop them`);
}

/** A metric is pending until its first sample after the bake, and from then on only for its window. */
function waitForPending(pending: readonly MetricState[], bakeEndMs: number): Wait | null {
  const early = pending.find(({ samples }) => samples.some(({ requestedMs }) => requestedMs >= bakeEndMs));
  if (early !== undefined) return wait(`waiting until the metric ${early.name} has had data for its whole window of ${windowText(early)}`);
  return pending.length === 0 ? null : wait('waiting for the metrics to confirm');
}

/** What the metrics ask for at the end of a bake; null if the stage may end. */
function waitForMetrics(bakeEndMs: number, { head, metrics, uncovered = [], nowMs }: Observation): Wait | Pause | null {
  const having = (verdict: ReturnType<typeof verdictOf>) => metrics.filter((one) => verdictOf(one, bakeEndMs) === verdict);
  const isOverdue = nowMs - bakeEndMs >= planMs(head.plan.timeout);
  const isWaived = head.advanced && head.waived === true;
  const [exceeded] = having('exceeded');
  // One lost query must not hide the high values before it.
  const unmet = exceeded ?? having('no-data').find((one) => !isWaived || (hasFailedLast(one) && !isOverdue));
  const pending = unmet === undefined ? waitForPending(having('pending'), bakeEndMs) : null;
  if (unmet === undefined && (pending !== null || isWaived || uncovered.length === 0)) return pending;
  const text =
    unmet === undefined
      ? `no metric covers the service ${nameAndMore(uncovered[0], uncovered.length)}: correct the query, or list the service under "except" in each metric`
      : `the metric ${latestText(unmet)}`;
  return exceeded !== undefined || !isOverdue ? wait(`waiting, because ${text}`) : pause('no-data', text);
}

export function isBaked({ active, silent, bakeEndMs }: Timers, observation: Observation): boolean {
  const { head, healthFailures } = observation;
  if (bakeEndMs === null || (head.plan.healthUrl !== undefined && healthFailures !== 0)) return false;
  if (waitForMetrics(bakeEndMs, observation) !== null) return false;
  return [...active.values()].every(({ instance, report }) => silent.has(instance) || (report !== undefined && report.atMs > bakeEndMs));
}

/** What a stage that has its instances waits for; null once it is baked. */
function waitInStage(timers: Timers, observation: Observation): Wait | Pause | null {
  const { head, instances, nowMs } = observation;
  const { bake, healthUrl } = head.plan;
  const pending = [...timers.active.values()].filter(
    ({ instance, report }) => !timers.silent.has(instance) && report?.status !== 'accepted',
  );
  if (pending.length > 0) {
    const failing = pending.filter(({ report }) => report?.failure !== undefined);
    const { instance = '', report } = failing[0] ?? {};
    const why =
      report?.failure === undefined
        ? ''
        : ` (${nameAndMore(instances.get(instance)?.name, failing.length)}: ${failureText(report.failure)})`;
    return wait(`waiting for ${countOf(pending.length, 'instance')} to accept${why}`);
  }
  if (timers.bakeEndMs === null || isBaked(timers, observation)) return null;
  if (nowMs < timers.bakeEndMs)
    return wait(bake === 'manual' ? 'baking until somebody advances the rollout' : `baking for ${effectiveBake(head.plan)}`);
  return (
    waitForMetrics(timers.bakeEndMs, observation) ??
    wait(`waiting for the instances${healthUrl === undefined ? '' : ' and the health URL'} to confirm`)
  );
}

/** Says who might use the changed keys, although no connected instance does; null if nobody. */
function absenceText({ head, instances, connected, disconnected = [], missing, minimums = [] }: Observation): string | null {
  const { minInstances = 1 } = head.plan;
  const absent = disconnected.filter(({ instance }) => (instances.get(instance)?.status ?? null) === null);
  const [unmet] = unmetMinimums(minimums, connected);
  if (missing.length > 0) return `node ${nameAndMore(missing[0], missing.length)} did not respond, and may have others`;
  if (absent.length > 0) return `${nameAndMore(absent[0]?.name, absent.length)} lost the connection, and may use them`;
  if (processCount(connected) < minInstances) return `the plan requires ${countOf(minInstances, 'instance')}`;
  return unmet === undefined ? null : `${unmet.consumer} requires ${countOf(unmet.instances, 'instance')} of its own`;
}

/** For a rollout in which no instance has the candidate, or can get it. */
export function decideWithoutInstances(observation: Observation): Next {
  const { instances, connected, needsNoInstance } = observation;
  if (connected.length === 0 && needsNoInstance === true)
    return wait(`waiting for an instance. If none works for ${DOWN_MS / 1000} s, the undo is published untested`);
  const isUnaffected = connected.length > 0 && connected.every(({ instance }) => instances.get(instance)?.status === 'unaffected');
  if (!isUnaffected) return pause('no-instances', 'no affected instance is connected');
  const absence = absenceText(observation);
  if (absence === null) return { kind: 'publish', silent: [], unaffected: true };
  return pause('no-instances', `no connected instance uses the changed keys, but ${absence}`);
}

/** Begins the earliest stage that adds an instance, or publishes. Services that are further on wait for the others. */
function decideAfterBake(states: readonly ServiceProgress[], timers: Timers, observation: Observation): Next {
  const { head } = observation;
  const { stages, minInstances = 0 } = head.plan;
  const counted = observation.connected.filter(
    ({ instance }) =>
      observation.instances.get(instance)?.status === 'unaffected' || (timers.active.has(instance) && !timers.silent.has(instance)),
  );
  const testedCount =
    timers.active.size - timers.silent.size + sum(states, ({ service }) => service.unaffected) - (counted.length - processCount(counted));
  const [unmet] = unmetMinimums(observation.minimums ?? [], counted);
  const nextStageOf = ({ service }: ServiceProgress): number => {
    // Publication would restart the newcomers of the last stage all at once.
    const serving = service.unselected.filter((one) => !isDown(one)).length;
    const unavailable = serving === 0 ? service.unselected.length : serving + service.down.length;
    const mustRepeat =
      service.stage === stages.length &&
      (unavailable > maxUnavailableOf(service, observation) || testedCount < minInstances || unmet !== undefined);
    const addsInstances = (at: number): boolean =>
      (at >= service.stage || (mustRepeat && at === stages.length - 1)) &&
      shareOf(service, at + 1, timers, observation) > service.active.length;
    return stages.findIndex((_, at) => addsInstances(at)) + 1 || Infinity;
  };
  const nextStages = states.map(nextStageOf);
  const stage = nextStages.reduce((a, b) => Math.min(a, b), Infinity);
  if (stage === Infinity) {
    if (testedCount < minInstances)
      return pause('no-instances', `the plan requires ${countOf(minInstances, 'instance')}, and only ${testedCount} took part`);
    if (unmet === undefined) return { kind: 'publish', silent: [...timers.silent] };
    return pause('no-instances', `${unmet.consumer} requires ${countOf(unmet.instances, 'instance')} of its own, and fewer took part`);
  }
  const targets = states.map((one, at) =>
    nextStages[at] === stage ? { ...one, stage, quota: shareOf(one.service, stage, timers, observation) } : one,
  );
  const selection = stageDecision(targets, stage, timers, observation);
  const down = selection.instances.length === 0 ? blockers(targets) : [];
  if (down.length > 0) return pauseIfStuck(downText(down), timers.bakeEndMs ?? 0, timers, observation) ?? RECOVERY;
  return { ...selection, ...(stage === head.stage ? { repeats: true } : {}) };
}

/** Decides for selected instances that wait for a permit; null while that is as expected. */
function decideForQueue(queued: readonly ConnectedInstance[], timers: Timers, observation: Observation): Next | null {
  const { head } = observation;
  const disconnected = downPeersOf(queued, observation.conditions ?? []);
  if (disconnected.length > 0) return pauseIfStuck(downText(disconnected), 0, timers, observation) ?? RECOVERY;
  // Whoever has the permits takes no part in this rollout, or is a client that names no process.
  const cause = `${nameAndMore(queued[0]?.name, queued.length)} got no restart permit within ${head.plan.timeout}; "confman rollout status" names who is in the way`;
  return pauseIfStuck(cause, 0, timers, observation);
}

export function decideProgress(services: readonly ServiceTally[], timers: Timers, observation: Observation): Next {
  const { head, overloaded, nowMs } = observation;
  const { timeout } = head.plan;
  const states = services.map((service) => progressOf(service, timers, observation));
  const paused = pauseBeforeSelecting(states, observation);
  if (paused !== null) return paused;
  if (overloaded.length > 0)
    return wait(
      `waiting, because node ${nameAndMore(overloaded[0], overloaded.length)} ${overloaded.length > 1 ? 'are' : 'is'} overloaded`,
    );
  const isInTime = nowMs - timers.progress.atMs < planMs(timeout);
  // The recovery of an excused instance frees its slot before its next report makes it count for the stage's share.
  if (isInTime && observation.connected.some((one) => timers.excused.has(one.instance) && !isDown(one))) return RECOVERY;
  const selection = stageDecision(states, head.stage, timers, observation);
  if (head.quota === null ? selection.quota > 0 : selection.instances.length > 0) return selection;
  const inStage = waitInStage(timers, observation);
  if (nowMs < timers.countableMs)
    return inStage ?? wait(`waiting for instances${timers.missing.length === 0 ? '' : ` of node ${timers.missing.at(-1)}`} to reconnect`);
  const [deserted] = desertedServices(services);
  if (deserted !== undefined) {
    if (nowMs - (timers.desertedMs ?? nowMs) < planMs(timeout)) return wait(`waiting for an instance${serviceSuffix(deserted)} to connect`);
    const text = `all instances${serviceSuffix(deserted)} shut down, and none connected within ${timeout}; resume continues without it`;
    return pause('no-instances', text);
  }
  // While one instance probes a shared value, the others are not needed yet.
  const down = blockers(isProbing(timers, observation) && timers.active.size > 0 ? states.map((one) => ({ ...one, quota: 0 })) : states);
  const bakedMs = timers.bakeEndMs !== null && timers.bakeEndMs <= nowMs ? timers.bakeEndMs : 0;
  if (down.length > 0) return pauseIfStuck(downText(down), bakedMs, timers, observation) ?? RECOVERY;
  const queued = services.flatMap((service) => service.queued);
  if (queued.length > 0) return decideForQueue(queued, timers, observation) ?? inStage ?? wait('waiting for a restart permit');
  return inStage ?? (timers.active.size === 0 ? decideWithoutInstances(observation) : decideAfterBake(states, timers, observation));
}
