/** The transitions of the machine in `machine.ts` that end a program. */
import type { Failure } from '../../contract/instances.ts';
import { mayReachOldProcess } from './evidence.ts';
import type { Step, Supervisor, SupervisorEffect, SupervisorEvent, SupervisorOptions, ProgramInput } from './types.ts';
import { fallbackCause, hasUsedPermit, isExcused, hasNewValues, andThen, unreadyOutage } from './values.ts';
import { fail, revokeAcceptance } from './verdicts.ts';

/**
 * A process manager may send SIGTERM in reaction to a failure. If the values are on trial, the health check decides.
 *
 * @param failure the reason, if the program has named one
 */
export function onShutdownRequested<W extends ProgramInput>(
  before: Supervisor<W>,
  failure: Failure | undefined,
  nowMs: number,
  options: SupervisorOptions,
): Step<W> {
  const state = { ...before, leaving: true };
  const { phase, current, evidence } = state;
  const knownFailure = evidence.overdue ?? (failure === undefined && options.checked ? null : (evidence.failing ?? failure ?? null));
  if (knownFailure !== null)
    return andThen(failure === undefined ? [state, []] : revokeAcceptance(state, nowMs), (next) => blameValuesAndLeave(next, knownFailure));
  const isOnTrial = current.candidate !== undefined || hasNewValues(state) || hasUsedPermit(state);
  if (before.leaving || phase !== 'running' || !isOnTrial || evidence.uptimeAtMs === null || !options.checked)
    return leave(state, evidence.failed ?? (options.blamesAfterTrial === true ? evidence.failing : null), nowMs, options);
  return evidence.failing === null ? [state, [{ type: 'last-check' }]] : leave(state, evidence.failing, nowMs, options);
}

/**
 * Leaves rollouts at a shutdown, and decides whether a failure counts against the current values.
 *
 * @param failure the result of the latest check
 */
export function leave<W extends ProgramInput>(
  state: Supervisor<W>,
  failure: Failure | null,
  nowMs: number,
  options: SupervisorOptions,
): Step<W> {
  const { current, lastKnownGood, evidence } = state;
  if (!state.leaving) return [state, []];
  if (failure === null || evidence.failed !== null) return [state, [{ type: 'leave', failure }]];
  const leaveEffect = { type: 'leave', failure: null } as const;
  // A deployment stops a starting program just as a liveness probe stops a broken one.
  const hasServed = evidence.isProven || (evidence.hasPassed && !mayReachOldProcess(evidence, options));
  const isStarting = state.isLoading || (!hasServed && nowMs < evidence.sinceMs + options.startupMs);
  if (current.candidate !== undefined && (isStarting || isExcused(state)))
    return [state, [{ type: 'abandon', wanted: current, failure }, leaveEffect]];
  return isStarting && lastKnownGood !== null && !hasNewValues(state) ? [state, [leaveEffect]] : blameValuesAndLeave(state, failure);
}

function blameValuesAndLeave<W extends ProgramInput>(state: Supervisor<W>, failure: Failure): Step<W> {
  const { current, evidence } = state;
  const leaveEffect = { type: 'leave', failure } as const;
  if (evidence.failed !== null) return [state, [leaveEffect]];
  const verdict: SupervisorEffect<W> =
    current.candidate === undefined
      ? { type: 'failed', values: current, failure, isNew: hasNewValues(state), fallsBack: false }
      : { type: 'reject', wanted: current, failure };
  return [
    { ...state, evidence: { ...evidence, failing: failure, failed: failure }, outage: unreadyOutage(state, failure) },
    [verdict, leaveEffect],
  ];
}

/**
 * The program keeps running after it has left rollouts. A failure recorded at that time must not let it bypass a restart hold, so its
 * values are on trial again.
 */
export function onKeepsRunning<W extends ProgramInput>(state: Supervisor<W>, { checked }: SupervisorOptions): Supervisor<W> {
  const { evidence } = state;
  if (evidence.failed === null) return { ...state, leaving: false };
  const trialEvidence = {
    ...evidence,
    failing: null,
    failed: null,
    overdue: null,
    isProven: false,
    uptimeAtMs: checked ? evidence.uptimeAtMs : null,
  };
  return { ...state, leaving: false, evidence: trialEvidence, outage: null };
}

export function onDraining<W extends ProgramInput>(
  state: Supervisor<W>,
  isOver: boolean,
  nowMs: number,
  options: SupervisorOptions,
): Supervisor<W> {
  return { ...state, killAtMs: isOver ? nowMs + options.graceMs : null };
}

/** The program has ended without a restart. After a shutdown signal, the processes that it has started get the grace period. */
export function onEnded<W extends ProgramInput>(
  before: Supervisor<W>,
  { status, failure }: Extract<SupervisorEvent<W>, { type: 'ended' }>,
  nowMs: number,
  options: SupervisorOptions,
): Step<W> {
  const { current, evidence, isAccepted } = before;
  const stopping = { phase: 'stopping', settling: null, status, killAtMs: nowMs + options.graceMs } as const;
  const hasWorked = status === 0 && evidence.uptimeAtMs !== null && (!options.checked || (evidence.hasPassed && evidence.failing === null));
  const isDone = hasWorked && current.candidate === undefined;
  const accept = isDone && !isAccepted ? [{ type: 'accept', wanted: current, fallback: fallbackCause(before) } as const] : [];
  if (before.leaving) return [{ ...before, ...stopping }, [...accept, { type: 'await-gone' }]];
  if (isDone) return andThen([before, accept], (state) => end(state, status));
  return andThen(fail({ ...before, evidence: { ...evidence, failed: null } }, failure, options), (state) => {
    // A program without a health check that exits with 0 may be a job, which must not run twice.
    const isFinished = status === 0 && !options.checked;
    const canRecover = current.candidate !== undefined || (state.knownBad !== before.knownBad && current !== state.lastKnownGood);
    return canRecover && !isFinished ? [{ ...state, ...stopping }, [{ type: 'stop' }]] : end(state, status);
  });
}

export function end<W extends ProgramInput>(state: Supervisor<W>, status: number): Step<W> {
  return [{ ...state, phase: 'ended', settling: null, killAtMs: null, status }, [{ type: 'exit', status }]];
}
