/** What follows from a state of the machine in `machine.ts`. */
import { type Program, type RunningProgram, isAccepted, isDown, isLoaded } from './program.ts';
import type { Failure } from '../../contract/instances.ts';
import { HEALTH_FAILURES_MAX, REPORT_MS } from '../../contract/rollouts.ts';
import type { Outage, Running, Step, Instance, InstanceOptions, Values } from './types.ts';

/** Continues a step from the state that it has reached. */
export function andThen<V extends Values, P extends Program, Q extends Program>(
  [state, effects]: Step<V, P>,
  next: (state: Instance<V, P>) => Step<V, Q>,
): Step<V, Q> {
  const [after, more] = next(state);
  return [after, [...effects, ...more]];
}

export const isRunning = <V extends Values>(state: Instance<V>): state is Running<V> => state.program.phase === 'running';

export function withProgram<V extends Values>(state: Running<V>, change: Partial<RunningProgram>): Running<V> {
  return { ...state, program: { ...state.program, ...change } };
}

/**
 * Whether these stand for no values: none are usable yet, or the program's files are not in place. A placeholder differs from all real
 * values, so it leads to a switch. That switch needs no permit.
 */
export const isPlaceholder = ({ files }: Values): boolean => files === '';

/** Marks values whose files the program does not have. */
export const placeholderFor = <V extends Values>(values: V): V => ({ ...values, files: '' });

/** Returns what the program should have: the offered values, or the last known good ones if those are known to fail. */
export function targetOf<V extends Values>({ offered, lastKnownGood, knownBad, origin }: Instance<V>, { reloads }: InstanceOptions): V {
  if (origin?.isReturning === true) return origin.ran;
  if (knownBad === null || lastKnownGood === null || offered.candidate !== undefined) return offered;
  const { files, environment } = knownBad.values;
  // If a reload has failed, the variables had no part in it.
  const isBad = offered.files === files && (offered.environment === environment || (reloads && environment === lastKnownGood.environment));
  return isBad ? lastKnownGood : offered;
}

export function areSame(one: Values, other: Values): boolean {
  return (one.files === other.files && one.environment === other.environment) || one.equals?.(other) === true;
}

export function haveSameCandidate(one: Values, other: Values): boolean {
  return one.candidate?.ids.join() === other.candidate?.ids.join();
}

const hasOtherEnvironment = ({ started }: Instance, { environment }: Values): boolean =>
  started !== null && started.environment !== environment;

export function needsSwitch(state: Instance, target: Values, options: InstanceOptions): boolean {
  return state.current.files !== target.files || (hasOtherEnvironment(state, target) && needsStart(state, target, options));
}

/** A program that can be reloaded is restarted only to try the variables of a candidate, and to get rid of them. */
export function needsStart(state: Instance, target: Values, { starts, reloads }: InstanceOptions): boolean {
  if (!starts || !reloads) return starts;
  return hasOtherEnvironment(state, target) && (state.isEnvironmentOnTrial || target.candidate?.needsStart === true);
}

/** What the program really has: a reload does not change its environment. */
export function effectiveValues<V extends Values>({ current, started }: Instance<V>): V {
  if (started === null || started.environment === current.environment) return current;
  return { ...current, environment: started.environment, mix: { started, reloaded: current.mix?.reloaded ?? current } };
}

/** Whether the program has published values that differ from the last known good ones. */
export function hasNewValues(state: Instance): boolean {
  return state.current.candidate === undefined && state.lastKnownGood !== null && !areSame(effectiveValues(state), state.lastKnownGood);
}

/** Why the program has older values than the published ones; null if it does not. */
export function fallbackCause({ current, lastKnownGood, knownBad }: Instance): Failure | null {
  return knownBad !== null && current === lastKnownGood ? knownBad.failure : (current.replaces ?? null);
}

/** Whether a switch would take nothing down. */
export function isFailing({ program, outage }: Instance): boolean {
  return isDown(program) || outage?.status === 'failing';
}

/** Whether the program serves with its current values, or has accepted them. */
export function hasServed(state: Instance, { checked }: InstanceOptions): boolean {
  const { program } = state;
  if (program.phase !== 'running') return program.phase === 'stopping' && program.hadServed;
  return isAccepted(program) || (!isFailing(state) && (checked ? program.hasPassed : isLoaded(program)));
}

export function awaitsPermit({ permit }: Instance): boolean {
  return permit?.state === 'asked' || permit?.state === 'extending';
}

/** Whether the program still has the permit with which it has switched to its current values. */
export function hasUsedPermit({ permit }: Instance): boolean {
  return permit?.state === 'used' || permit?.state === 'extending';
}

/** Whether the program has been failing since before its candidate. That may be the fix, but is not the cause. */
export function isExcused({ current, outage }: Instance): boolean {
  return current.candidate !== undefined && outage?.status === 'failing';
}

/** A program that has been down for as long as a verdict takes is failing when it takes a candidate, also if its startup time still runs. */
export function outageWith({ current, outage, downSinceMs }: Instance, next: Values, nowMs: number): Outage | null {
  const isLong = downSinceMs !== null && nowMs - downSinceMs >= (HEALTH_FAILURES_MAX - 1) * REPORT_MS;
  return outage !== null && isLong && current.candidate === undefined && next.candidate !== undefined
    ? { ...outage, status: 'failing' }
    : outage;
}

export function unreadyOutage({ outage }: Instance, failure: Failure | undefined): Outage {
  return { status: outage?.status ?? 'unready', failure: failure ?? outage?.failure };
}
