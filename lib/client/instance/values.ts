/** What follows from a state of the machine in `machine.ts`. */
import { isDown } from './evidence.ts';
import type { Failure } from '../../contract/instances.ts';
import { HEALTH_FAILURES_MAX, REPORT_MS } from '../../contract/rollouts.ts';
import type { Outage, Step, Supervisor, SupervisorOptions, ProgramInput } from './types.ts';

/** Continues a step from the state that it has reached. */
export function andThen<W extends ProgramInput>([state, effects]: Step<W>, next: (state: Supervisor<W>) => Step<W>): Step<W> {
  const [after, more] = next(state);
  return [after, [...effects, ...more]];
}

/** Returns what the program should have: the offered values, or the last known good ones if those are known to fail. */
export function targetOf<W extends ProgramInput>(
  { offered, lastKnownGood, knownBad, origin }: Supervisor<W>,
  { reloads }: SupervisorOptions,
): W {
  if (origin?.isReturning === true) return origin.ran;
  if (knownBad === null || lastKnownGood === null || offered.candidate !== undefined) return offered;
  const { files, environment } = knownBad.wanted;
  // If a reload has failed, the variables had no part in it.
  const isBad = offered.files === files && (offered.environment === environment || (reloads && environment === lastKnownGood.environment));
  return isBad ? lastKnownGood : offered;
}

export function isSameInput(one: ProgramInput, other: ProgramInput): boolean {
  return (one.files === other.files && one.environment === other.environment) || one.equals?.(other) === true;
}

export function haveSameCandidate(one: ProgramInput, other: ProgramInput): boolean {
  return one.candidate?.ids.join() === other.candidate?.ids.join();
}

export function needsSwitch<W extends ProgramInput>(state: Supervisor<W>, target: W, options: SupervisorOptions): boolean {
  return state.current.files !== target.files || (state.environment !== target.environment && needsStart(state, target, options));
}

/** A program that can be reloaded is restarted only to try the variables of a candidate, and to get rid of them. */
export function needsStart<W extends ProgramInput>(state: Supervisor<W>, target: W, { starts, reloads }: SupervisorOptions): boolean {
  if (!starts || !reloads) return starts;
  return state.environment !== target.environment && (state.isEnvironmentOnTrial || target.candidate?.needsStart === true);
}

/** What the program really has: a reload does not change its environment. */
export function effectiveInput<W extends ProgramInput>({ current, environment }: Supervisor<W>): W {
  return environment === null || environment === current.environment ? current : { ...current, environment };
}

/** Whether the program has published values that differ from the last known good ones. */
export function hasNewValues<W extends ProgramInput>(state: Supervisor<W>): boolean {
  return state.current.candidate === undefined && state.lastKnownGood !== null && !isSameInput(effectiveInput(state), state.lastKnownGood);
}

/** Why the program has older values than the published ones; null if it does not. */
export function fallbackCause<W extends ProgramInput>({ current, lastKnownGood, knownBad }: Supervisor<W>): Failure | null {
  return knownBad !== null && current === lastKnownGood ? knownBad.failure : (current.replaces ?? null);
}

/** Whether a switch would take nothing down. */
export function isFailing<W extends ProgramInput>({ evidence, outage }: Supervisor<W>): boolean {
  return isDown(evidence) || outage?.status === 'failing';
}

export function awaitsPermit<W extends ProgramInput>({ permit }: Supervisor<W>): boolean {
  return permit?.state === 'asked' || permit?.state === 'extending';
}

/** Whether the program still has the permit with which it has switched to its current values. */
export function hasUsedPermit<W extends ProgramInput>({ permit }: Supervisor<W>): boolean {
  return permit?.state === 'used' || permit?.state === 'extending';
}

/** Whether a switch needs a permit. A failing program obeys only a hold, or one outage of a dependency would end that for a whole service. */
export function mustWait<W extends ProgramInput>(state: Supervisor<W>): boolean {
  return !isFailing(state) || (state.isHeld && state.current.candidate === undefined && state.origin?.isReturning !== true);
}

/** Whether the program has been failing since before its candidate. That may be the fix, but is not the cause. */
export function isExcused<W extends ProgramInput>({ current, outage }: Supervisor<W>): boolean {
  return current.candidate !== undefined && outage?.status === 'failing';
}

/** A program that has been down for as long as a verdict takes is failing when it takes a candidate, also if its startup time still runs. */
export function outageWith<W extends ProgramInput>({ current, outage, downSinceMs }: Supervisor<W>, next: W, nowMs: number): Outage | null {
  const isLong = downSinceMs !== null && nowMs - downSinceMs >= (HEALTH_FAILURES_MAX - 1) * REPORT_MS;
  return outage !== null && isLong && current.candidate === undefined && next.candidate !== undefined
    ? { ...outage, status: 'failing' }
    : outage;
}

export function unreadyOutage<W extends ProgramInput>({ outage }: Supervisor<W>, failure: Failure | undefined): Outage {
  return { status: outage?.status ?? 'unready', failure: failure ?? outage?.failure };
}
