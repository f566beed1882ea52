/** The transitions of the machine in `machine.ts` that end a program. */
import type { Failure } from '../../contract/instances.ts';
import { isAccepted, isDown, isLoaded, isProven, progressOf, reopened, verdictOf } from './program.ts';
import type { Context, Instance, InstanceEffect, Running, Step, Values } from './types.ts';
import { andThen, fallbackCause, hasNewValues, hasServed, hasUsedPermit, isExcused, unreadyOutage, withProgram } from './values.ts';
import { fail, revokeAcceptance } from './verdicts.ts';

/**
 * A process manager may send SIGTERM in reaction to a failure. If the values are on trial, the health check decides.
 *
 * @param failure the reason, if the program has named one
 */
export function onShutdown<V extends Values>(before: Running<V>, failure: Failure | undefined, context: Context): Step<V> {
  const state = { ...before, leaving: true };
  const { current, program } = state;
  const knownFailure = program.overdue ?? (failure === undefined && context.checked ? null : (program.failing ?? failure ?? null));
  if (knownFailure !== null)
    return andThen(failure === undefined ? [state, []] : revokeAcceptance(state, context), (next) => blameAndLeave(next, knownFailure));
  const isOnTrial = current.candidate !== undefined || hasNewValues(state) || hasUsedPermit(state);
  if (before.leaving || !isOnTrial || !isLoaded(program) || !context.checked)
    return leave(state, verdictOf(program) ?? (context.blamesAfterTrial === true ? program.failing : null), context);
  return program.failing === null ? [state, [{ type: 'last-check' }]] : leave(state, program.failing, context);
}

/** Within the minimum uptime, a probe that gets no connection to a starting program says nothing about its values. */
function isNotListeningYet({ program: { trial } }: Running, { source, status, timedOut }: Failure, nowMs: number): boolean {
  const isUnconnected = (source === 'http-probe' || source === 'tcp-probe') && status === undefined && timedOut !== true;
  return isUnconnected && trial.status === 'on-trial' && nowMs < trial.endMs;
}

/** Leaves rollouts at a shutdown, and decides whether `failure`, the result of the latest check, counts against the current values. */
export function leave<V extends Values>(state: Running<V>, failure: Failure | null, { nowMs, startupMs }: Context): Step<V> {
  const { current, lastKnownGood, program } = state;
  if (!state.leaving) return [state, []];
  if (failure === null || program.trial.status === 'failed') return [state, [{ type: 'leave', failure }]];
  const leaveEffect = { type: 'leave', failure: null } as const;
  // A deployment stops a starting program just as a liveness probe stops a broken one.
  const hasStarted = isProven(program) || (program.hasPassed && !program.mayReachOldProcess);
  const isStarting = program.awaitsLoad || (!hasStarted && nowMs < program.sinceMs + startupMs);
  if (current.candidate !== undefined && (isStarting || isExcused(state)))
    return [
      state,
      [{ type: 'abandon', values: current, failure: isNotListeningYet(state, failure, nowMs) ? undefined : failure }, leaveEffect],
    ];
  if (isStarting && lastKnownGood !== null && !hasNewValues(state)) return [state, [leaveEffect]];
  // Without its permit, the failure lets the next process fall back, but is not reported as that of the switch.
  return andThen([state, isStarting && state.permit !== null ? [{ type: 'cancel' }] : []], (next) => blameAndLeave(next, failure));
}

function blameAndLeave<V extends Values>(state: Running<V>, failure: Failure): Step<V> {
  const { current, program } = state;
  const leaveEffect = { type: 'leave', failure } as const;
  if (program.trial.status === 'failed') return [state, [leaveEffect]];
  const verdict: InstanceEffect<V> =
    current.candidate === undefined
      ? { type: 'failed', values: current, failure, isNew: hasNewValues(state), fallsBack: false }
      : { type: 'reject', values: current, failure };
  const failed = withProgram(state, { failing: failure, trial: { status: 'failed', failure, from: program.trial } });
  return [{ ...failed, outage: unreadyOutage(state, failure) }, [verdict, leaveEffect]];
}

/** The program keeps running after it has left rollouts. A failure at that time must not let it switch without a permit, so it is on trial again. */
export function onKeepsRunning<V extends Values>(state: Running<V>, { checked }: Context): Running<V> {
  if (state.program.trial.status !== 'failed') return { ...state, leaving: false };
  const trial = progressOf(reopened(state.program, checked));
  return withProgram({ ...state, leaving: false, outage: null }, { trial, failing: null, overdue: null });
}

/** The program has ended without a restart. After a shutdown signal, the processes that it has started get the grace period. */
export function onEnded<V extends Values>(before: Running<V>, status: number, failure: Failure, context: Context): Step<V> {
  const { current, program } = before;
  const hasWorked = status === 0 && isLoaded(program) && (!context.checked || (program.hasPassed && program.failing === null));
  const isDone = hasWorked && current.candidate === undefined;
  const accept = isDone && !isAccepted(program) ? [{ type: 'accept', values: current, fallback: fallbackCause(before) } as const] : [];
  if (before.leaving) return [stopping(before, status, context), [...accept, { type: 'await-exit' }]];
  if (isDone) return andThen([before, accept], (state) => end(state, status));
  return andThen(fail(withProgram(before, { trial: progressOf(program.trial) }), failure, context), (state): Step<V> => {
    // A program without a health check that exits with 0 may be a job, which must not run twice.
    const isFinished = status === 0 && !context.checked;
    const canRecover = current.candidate !== undefined || (state.knownBad !== before.knownBad && current !== state.lastKnownGood);
    return canRecover && !isFinished ? [stopping(state, status, context), [{ type: 'stop' }]] : end(state, status);
  });
}

export function stopping<V extends Values>(state: Running<V>, exitCode: number, context: Context): Instance<V> {
  const past = { failure: verdictOf(state.program), wasDown: isDown(state.program), hadServed: hasServed(state, context) };
  return { ...state, program: { phase: 'stopping', killAtMs: context.nowMs + context.graceMs, exitCode, ...past } };
}

export function end<V extends Values>(state: Instance<V>, status: number): Step<V> {
  return [{ ...state, program: { phase: 'ended', failure: verdictOf(state.program) } }, [{ type: 'exit', status }]];
}
