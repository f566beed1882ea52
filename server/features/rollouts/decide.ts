/** The decisions of a rollout, as a pure state machine: from the replicated state, the reports and the time to at most one command. */
import { effectiveBake } from '../../../lib/contract/rollout-metrics.ts';
import { type Failure, failureText } from '../../../lib/contract/instances.ts';
import { HEALTH_FAILURES_MAX, type RolloutCause, SILENT_MS, planMs } from '../../../lib/contract/rollouts.ts';
import {
  type Decision,
  type Observation,
  type Timers,
  type TrackedInstance,
  nameAndMore,
  isFailedCheck,
  stopDecision,
} from './observation.ts';
import { decideResume, decideUnaffected, pauseDecision } from './resume.ts';
import { latestText } from './metrics/samples.ts';
import { desertedServices, decideProgress, isBaked, shareOf } from './progress.ts';
import { type ServiceTally, excusedInstances, hasServices, tally } from './tally.ts';

const LIFETIME_MS = 7 * 86_400_000;
/** A longer gap between two observations is an outage, after which all timers start over. */
const GAP_MS = 10_000;
/** Time that instances get to reconnect after a change of the driver, or an overload. */
const RECONNECT_MS = 10_000;

export function decide(before: Timers | null, observation: Observation): readonly [Timers, Decision | null] {
  const last = before?.id === observation.head.id && observation.nowMs - before.observedMs <= GAP_MS ? before : null;
  const excused = excusedInstances(observation, before?.id === observation.head.id ? before.excused : observation.excused);
  const services = tally(observation, excused);
  const updated = updateTimers(
    last !== null && observation.overloaded.length > 0 ? postponeDeadlines(last, observation.nowMs) : last,
    services,
    excused,
    observation,
  );
  // The one instance that probes a shared value cannot have the metrics of every service. The end of its stage needs them.
  const probe = { ...observation, head: { ...observation.head, advanced: true, waived: true } };
  const timers = { ...updated, metrics: observation.metrics, hasBaked: last?.hasBaked === true || isBaked(updated, probe) };
  const rollback = checkRollout(observation) ?? checkInstances(services, timers, observation);
  if (rollback !== null) return [timers, rollback];
  if (observation.head.state !== 'running') {
    const [clearedMs, control] = decideResume(services, { ...timers, clearedMs: last?.clearedMs }, observation);
    return [{ ...timers, clearedMs }, decideUnaffected(services, timers, observation) ?? control];
  }
  const next = decideProgress(services, timers, observation);
  if (next.kind === 'wait') return [{ ...timers, waiting: next.text }, null];
  const decision = next.kind === 'pause' ? pauseDecision(observation, next.cause, next.text, next.needsUser) : next;
  return [{ ...timers, waiting: last?.stageSequence === timers.stageSequence ? last.waiting : undefined }, decision];
}

/** During an overload, the clocks stand still. A bake goes on, but only reports from after the overload can end it. */
function postponeDeadlines(timers: Timers, nowMs: number): Timers {
  const later = (atMs: number): number => atMs + nowMs - timers.observedMs;
  return {
    ...timers,
    active: new Map(
      [...timers.active].map(([id, one]) => [id, { ...one, sinceMs: later(one.sinceMs), lastSeenMs: later(one.lastSeenMs) }]),
    ),
    progress: { ...timers.progress, atMs: later(timers.progress.atMs) },
    dueMs: Math.max(timers.dueMs, nowMs),
    countableMs: Math.max(timers.countableMs, nowMs + RECONNECT_MS),
    desertedMs: timers.desertedMs === null ? null : later(timers.desertedMs),
  };
}

/** A queue moves while permits are used in time, also for a write or another rollout. */
function isQueueMoving(queued: ReadonlySet<string>, connected: Observation['connected']): boolean {
  return queued.size > 0 && connected.some(({ condition }) => condition?.state === 'switching');
}

function acceptance(
  last: TrackedInstance | undefined,
  report: TrackedInstance['report'],
): Pick<TrackedInstance, 'hasAccepted' | 'hasRevoked'> {
  const hadAccepted = last?.hasAccepted === true;
  const hasAccepted = report?.status === 'accepted' || (hadAccepted && report?.failure !== undefined);
  return { hasAccepted, hasRevoked: !hasAccepted && (hadAccepted || last?.hasRevoked === true) };
}

function trackInstances(
  before: Timers | null,
  services: readonly ServiceTally[],
  { head, connected, reports, nowMs }: Observation,
): Pick<Timers, 'active' | 'silent' | 'progress'> {
  const queued = new Set(services.flatMap((service) => service.queued.map(({ instance }) => instance)));
  // An advance is no progress, or repeating it would keep a blocked rollout from pausing.
  const position = [head.state, head.stageSequence, head.selected, head.leftInStage, head.total].join();
  let hasProgressed = isQueueMoving(queued, connected) || before?.progress.position !== position;
  const active = new Map<string, TrackedInstance>();
  const silent = new Set<string>();
  for (const { instance } of services.flatMap((service) => service.active)) {
    const last = before?.active.get(instance);
    const { sinceMs = nowMs, report: oldReport } = last ?? {};
    const latest = reports.get(instance);
    const report = oldReport === undefined || (latest !== undefined && latest.atMs >= oldReport.atMs) ? latest : oldReport;
    const lastSeenMs = Math.max(last?.lastSeenMs ?? nowMs, report?.atMs ?? sinceMs);
    const isAccepted = report?.status === 'accepted';
    // The time to accept begins with the permit.
    active.set(instance, {
      instance,
      sinceMs: isAccepted || queued.has(instance) ? lastSeenMs : sinceMs,
      lastSeenMs,
      report,
      ...acceptance(last, report),
    });
    hasProgressed ||= !isAccepted && !queued.has(instance) && nowMs - lastSeenMs < SILENT_MS;
    if (nowMs - lastSeenMs >= SILENT_MS) silent.add(instance);
  }
  return { active, silent, progress: hasProgressed || before === null ? { position, atMs: nowMs } : before.progress };
}

function updateTimers(
  before: Timers | null,
  services: readonly ServiceTally[],
  excused: Timers['excused'],
  observation: Observation,
): Timers {
  const { head, nowMs } = observation;
  const { id, stageSequence } = head;
  const tracked = trackInstances(before, services, observation);
  const { active, silent } = tracked;
  const instances = [...active.values()];
  const stageTimers = before?.stageSequence === stageSequence ? before : null;
  const isBaking =
    head.state === 'running' &&
    instances.length > 0 &&
    instances.every(({ instance, report }) => silent.has(instance) || report?.status === 'accepted');
  const isSameBake =
    stageTimers !== null && instances.every((one) => !one.hasAccepted || stageTimers.active.get(one.instance)?.hasAccepted === true);
  const dueMs = Math.min(
    isSameBake ? stageTimers.dueMs : nowMs + planMs(effectiveBake(head.plan)),
    head.advanced && isBaking ? nowMs : Infinity,
  );
  // A node is awaited once per stage. Otherwise a link that keeps failing would stall the rollout.
  const missing = [...new Set([...(stageTimers?.missing ?? []), ...observation.missing])];
  const hasLostNode = missing.some((node) => before?.missing.includes(node) !== true);
  const countableMs = hasLostNode ? nowMs + SILENT_MS : (before?.countableMs ?? nowMs + (head.selected > 0 ? RECONNECT_MS : 0));
  const quotas = new Map(
    services.map((service) => {
      // This limit lasts for the whole stage, in which excused instances may recover.
      const recovering = service.selected.filter(({ instance }) => excused.has(instance)).length;
      const [fixed, share] = [stageTimers?.quotas.get(service.name), shareOf(service, service.stage, { active }, observation, recovering)];
      return [service.name, fixed === undefined || nowMs < countableMs ? Math.max(fixed ?? 0, share) : fixed];
    }),
  );
  const desertedMs = desertedServices(services).length === 0 ? null : (stageTimers?.desertedMs ?? nowMs);
  const bakeEndMs = isBaking ? dueMs : null;
  return { id, stageSequence, observedMs: nowMs, ...tracked, excused, dueMs, bakeEndMs, missing, countableMs, quotas, desertedMs };
}

function checkRollout({ head, history, healthFailures, healthError, metrics, wallMs }: Observation): Decision | null {
  if (history !== head.history) return stopDecision(head, 'rollback', 'restored', 'the cluster was restored');
  if (wallMs - head.startedMs >= LIFETIME_MS) return stopDecision(head, 'rollback', 'expired', 'the rollout did not end within 7 days');
  const failed = metrics.find(({ failures }) => failures >= HEALTH_FAILURES_MAX);
  if (failed !== undefined) return stopDecision(head, 'rollback', 'metric', `the metric ${latestText(failed)}`);
  if ((healthFailures ?? 0) < HEALTH_FAILURES_MAX) return null;
  const detail = healthError === undefined ? '' : ` (${healthError})`;
  return stopDecision(head, 'rollback', 'unhealthy', `the health URL failed ${HEALTH_FAILURES_MAX} times in a row${detail}`);
}

function checkInstances(
  services: readonly ServiceTally[],
  { active, silent }: Timers,
  { head, instances, reports }: Observation,
): Decision | null {
  const { plan } = head;
  const failureOf = (id = ''): Failure | undefined => (active.get(id)?.report ?? reports.get(id))?.failure;
  const blame = (cause: RolloutCause, ids: readonly string[], text: string): Decision | null => {
    if (ids.length === 0) return null;
    const failure = failureOf(ids[0]);
    const why = failure === undefined ? '' : ` (${failureText(failure)})`;
    const names = nameAndMore(instances.get(ids[0] ?? '')?.name, ids.length);
    const decision = stopDecision(head, 'rollback', cause, `${names} ${text}${why}`, ids);
    return hasServices(plan) ? { ...decision, failure } : decision;
  };
  const isFailing = (id: string): boolean => isFailedCheck(failureOf(id));
  // If an instance itself reported a failure when it left, that is no verdict on the candidate.
  const leftIds = services.flatMap((service) => service.left.flatMap(({ instance, failure }) => (failure === undefined ? instance : [])));
  const overSilentLimit = services.flatMap((service) => {
    const ids = service.active.map(({ instance }) => instance).filter((id) => silent.has(id));
    return ids.length * 100 > service.active.length * plan.maxSilent ? ids : [];
  });
  const timeoutMs = planMs(plan.timeout);
  // Only a report from after the deadline proves that the instance is still applying.
  const overdueIds = [...active.values()]
    .filter(({ sinceMs, report, hasRevoked }) => report?.status === 'applying' && report.atMs - sinceMs >= timeoutMs * (hasRevoked ? 2 : 1))
    .map(({ instance }) => instance);
  return (
    blame('rejected', leftIds.filter(isFailing), 'shut down after a failed health check') ??
    blame('rejected', [...silent].filter(isFailing), 'stopped reporting after a failed health check') ??
    blame('silent', overSilentLimit, `sent no report for ${SILENT_MS / 1000} s`) ??
    blame('timeout', overdueIds, `did not accept within ${plan.timeout}`)
  );
}
