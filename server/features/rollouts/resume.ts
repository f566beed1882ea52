/** Ends a pause whose cause has ended. Pure. */
import { RESUMES_MAX, type RolloutCause } from '../../../lib/contract/rollouts.ts';
import { type Control, type Decision, type Observation, type Timers, processCount, stopDecision, unmetMinimums } from './observation.ts';
import { verdictOf } from './metrics/samples.ts';
import { decideWithoutInstances, desertedServices, pauseBeforeRepeating, pauseForInstances } from './progress.ts';
import { type ServiceTally, affectedCount, sum } from './tally.ts';

/** How long the cause must have been gone, so that a fleet which is still changing uses up no resume. */
const SETTLE_MS = 10_000;

export function pauseDecision({ head }: Observation, cause: RolloutCause, text: string, needsUser = false): Control {
  const isAutomatic = !needsUser && (head.resumeCount ?? 0) < RESUMES_MAX;
  return { ...stopDecision(head, 'pause', cause, text), ...(isAutomatic ? { automatic: true } : {}) };
}

/** Whether the rollout would meet the cause of its pause again, or another one. */
function isObstructed(services: readonly ServiceTally[], observation: Observation): boolean {
  const { head, connected, overloaded, metrics, minimums = [], uncovered = [] } = observation;
  const lacksInstances =
    sum(services, affectedCount) === 0 ||
    desertedServices(services).length > 0 ||
    processCount(connected) < (head.plan.minInstances ?? 1) ||
    unmetMinimums(minimums, connected).length > 0;
  if (lacksInstances || overloaded.length > 0 || pauseForInstances(services, observation) !== null) return true;
  if (services.some(({ queued }) => queued.length > 0)) return true;
  if (head.cause?.code === 'no-data')
    return uncovered.length > 0 || metrics.some((one) => one.samples.length === 0 || verdictOf(one, -Infinity) === 'no-data');
  return (head.cause?.code === 'unhealthy' || head.cause?.code === 'left') && services.some(({ down }) => down.length > 0);
}

/** The publication of a paused rollout whose keys no instance uses, once no instance is missing. A stored pause may be `unaffected`. */
export function decideUnaffected(services: readonly ServiceTally[], timers: Timers, observation: Observation): Decision | null {
  const { head, overloaded, nowMs } = observation;
  if (head.cause?.code !== 'no-instances' && head.cause?.code !== 'unaffected') return null;
  if (timers.active.size + overloaded.length + desertedServices(services).length > 0 || nowMs < timers.countableMs) return null;
  const next = decideWithoutInstances(observation);
  return next.kind === 'publish' ? next : null;
}

/** @param timers with the `clearedMs` of the last observation */
export function decideResume(
  services: readonly ServiceTally[],
  timers: Timers,
  observation: Observation,
): readonly [clearedMs: Timers['clearedMs'], Control | null] {
  const { head, nowMs } = observation;
  const { clearedMs } = timers;
  if (head.cause?.automatic === undefined || isObstructed(services, observation)) return [undefined, null];
  if (nowMs - (clearedMs ?? nowMs) < SETTLE_MS) return [clearedMs ?? nowMs, null];
  const pause = pauseBeforeRepeating(services, timers, observation);
  if (pause !== null) return [undefined, pauseDecision(observation, pause.cause, pause.text, pause.needsUser)];
  const { id, sequence } = head;
  const text = 'the cause of the pause has ended';
  return [
    undefined,
    { kind: 'rollout-control', id, sequence, action: 'resume', cause: head.cause.code, text, blamed: [], automatic: true },
  ];
}
