/** The transitions of the machine in `machine.ts` that evaluate values: they work, or they fail. */
import type { Failure } from '../../contract/instances.ts';
import type { Health } from './health.ts';
import { type RunningProgram, failureIn, isLoaded, isProven, progressOf, provenAt, reopened, unaccepted } from './program.ts';
import type { Context, Outage, Running, RunningStep, Values } from './types.ts';
import {
  andThen,
  areSame,
  effectiveValues,
  fallbackCause,
  hasNewValues,
  hasUsedPermit,
  isExcused,
  unreadyOutage,
  withProgram,
  isPlaceholder,
} from './values.ts';

/** A candidate is rejected after this many separate failures within this many checks. */
const FLAPPING = { failures: 3, checks: 24 };

export function onLoaded<V extends Values>(state: Running<V>, context: Context): RunningStep<V> {
  const { program, outage } = state;
  if (isLoaded(program)) return [state, []];
  const trial = { status: 'on-trial', endMs: context.nowMs + context.minUptimeMs } as const;
  const loaded = withProgram(state, { trial, hasPassed: false, failing: null, overdue: null });
  // Without a check, only the minimum uptime shows that a program is back.
  if (!context.checked) return [{ ...loaded, outage: outage && { status: 'unready' } }, []];
  // If only `apply` has failed, the program may have served all along, so that excuses no failed check.
  const next: Running<V> = outage?.failure?.source === 'apply' ? { ...loaded, outage: { ...outage, status: 'unready' } } : loaded;
  return [next, [{ type: 'check', resumes: carriesChecks(state, context) ? program.unproven : null }]];
}

/** A program that was down before can neither reload nor fetch. */
export function onNotLoaded<V extends Values>(state: Running<V>, failure: Failure, context: Context): RunningStep<V> {
  return isExcused(state) && ['reload', 'fetch'].includes(failure.source) ? [state, []] : fail(state, failure, context);
}

/** The program counts as down since before its candidate, unless a passed check has shown that it runs. */
export function onAbsent<V extends Values>(state: Running<V>, failure: Failure, { checked: hasCheck }: Context): Running<V> {
  return hasCheck && state.hasWorked ? state : { ...state, outage: { status: 'failing', failure } };
}

/** A pass during the load says nothing about its result, so the permit waits for the next one. */
export function onLoadEnded<V extends Values>(state: Running<V>, overdue: Failure | null, context: Context): Running<V> {
  const { program } = state;
  const ended = withProgram(state, { trial: context.checked ? reopened(program, true) : program.trial, awaitsLoad: false });
  return overdue === program.overdue ? ended : withEvidence(ended, { overdue });
}

/** A single failure counts as down, because the program decides itself how many of its checks may fail. */
export function onReported<V extends Values>(state: Running<V>, failing: Failure | null): Running<V> {
  return withEvidence(state, { failing, hasPassed: state.program.hasPassed && failing === null });
}

export function onChecked<V extends Values>(
  state: Running<V>,
  health: Health<Failure>,
  isJoining: boolean,
  context: Context,
): RunningStep<V> {
  const { verdict, cause, startupEndMs } = health;
  const { trial, sinceMs, mayReachOldProcess } = state.program;
  const progress = progressOf(trial);
  const passed = { trial: isJoining ? progress : provenAt(progress, context.nowMs), hasPassed: true };
  const unproven = verdict === 'starting' && carriesChecks(state, context) ? health : null;
  const isCandidate = state.current.candidate !== undefined;
  const isRestarting =
    mayReachOldProcess && trial.status === 'on-trial' && context.nowMs < Math.min(trial.endMs, sinceMs + context.startupMs);
  const isFlap = isCandidate && !isRestarting && verdict === 'failing' && state.program.failing === null;
  const flaps = [...state.program.flaps, isFlap].slice(-FLAPPING.checks);
  const checked = withProgram(state, { ...(cause === null && passed), failing: cause, flaps, unproven });
  const next: Running<V> = { ...checked, outage: isJoining ? { status: 'unready' } : outageOf(checked) };
  if (cause === null) return [next, []];
  const hasFailed = verdict === 'failed' || (isFlap && flaps.filter(Boolean).length >= FLAPPING.failures);
  const defersVerdict = isRestarting || isExcused(next) || (startupEndMs !== null && isCandidate && !context.limitsCandidates);
  return andThen(revokeAcceptance(next, context), (revoked) =>
    hasFailed && !defersVerdict ? fail(revoked, cause, context) : [revoked, []],
  );
}

/** Whether the failed checks of the current values also count for the next ones. Otherwise frequent writes put off the verdict. */
function carriesChecks(state: Running, { keepsChecks }: Context): boolean {
  return keepsChecks === true && state.current.candidate === undefined && fallbackCause(state) === null;
}

function outageOf(state: Running): Outage | null {
  const failure = failureIn(state.program);
  return failure === null ? null : unreadyOutage(state, failure);
}

/** Records that the program is down, or no longer is, without a verdict on its values. */
function withEvidence<V extends Values>(before: Running<V>, evidence: Partial<RunningProgram>): Running<V> {
  const state = withProgram(before, evidence);
  const outage = outageOf(state);
  return { ...state, outage: outage !== null && state.current.candidate === undefined ? { ...outage, status: 'failing' } : outage };
}

/** The program says that values work, which needs no further evidence. */
export function onWorked<V extends Values>(state: Running<V>, values: V, isCurrent: boolean, context: Context): RunningStep<V> {
  if (isCurrent) return accept(withEvidence(state, { trial: { status: 'proven' } }), values, context);
  // The values that stand in for the offered ones stay the same.
  const isOnFallback = state.knownBad?.values.files === state.offered.files;
  return [isOnFallback ? state : withLastKnownGood(state, values, context), [{ type: 'accept', values, fallback: null }]];
}

/** Returns the permit and accepts the values, as far as the evidence allows. */
export function confirm<V extends Values>(state: Running<V>, context: Context): RunningStep<V> {
  const { program, current, lastKnownGood } = state;
  if (failureIn(program) !== null || isPlaceholder(current)) return [state, []];
  // Values that have worked before need no minimum uptime. After a reload, however, the check may still have reached the old process.
  const isBack = !context.reloads && program.hasPassed && lastKnownGood !== null && areSame(effectiveValues(state), lastKnownGood);
  const releases = hasUsedPermit(state) && !program.awaitsLoad && (isProven(program) || isBack);
  const released: RunningStep<V> = releases ? [{ ...state, permit: null }, [{ type: 'release' }]] : [state, []];
  return program.trial.status === 'proven' ? andThen(released, (next) => accept(next, current, context)) : released;
}

/** @param values the current ones, in the form in which they are saved */
function accept<V extends Values>(state: Running<V>, values: V, context: Context): RunningStep<V> {
  const { current, lastKnownGood, knownBad } = state;
  const accepted = { ...withProgram(state, { trial: { status: 'accepted' } }), hasWorked: state.hasWorked || state.outage === null };
  const provenEffects =
    accepted.hasWorked && !state.hasWorked && current.candidate === undefined ? [{ type: 'proven', values: current } as const] : [];
  const effects = [{ type: 'accept', values, fallback: fallbackCause(state) } as const, ...provenEffects];
  if (current.candidate !== undefined) return [accepted, effects];
  const settled = { ...accepted, origin: null };
  if (knownBad !== null && current === lastKnownGood) return [knownBad.isInDoubt ? { ...settled, knownBad: null } : settled, effects];
  return [withLastKnownGood(settled, values === current ? effectiveValues(state) : values, context), effects];
}

/** Makes values the last known good ones. */
function withLastKnownGood<V extends Values>(state: Running<V>, values: V, { nowMs, probationMs }: Context): Running<V> {
  const { lastKnownGood: previous } = state;
  const startsProbation = probationMs !== undefined && previous !== null && previous !== values && state.probation?.values !== values;
  const probation = startsProbation ? { values, previous, endMs: nowMs + probationMs } : state.probation;
  return { ...state, lastKnownGood: values, knownBad: null, probation };
}

/** A check may pass before new values have had any effect, so a failure soon afterwards takes their acceptance back. */
export function revokeAcceptance<V extends Values>(state: Running<V>, { nowMs }: Context): RunningStep<V> {
  const { probation, current, lastKnownGood } = state;
  if (probation?.values !== current || lastKnownGood !== current || nowMs >= probation.endMs) return [state, []];
  if (fallbackCause(state) !== null) return [state, []];
  const revoked = withProgram({ ...state, lastKnownGood: probation.previous }, { trial: unaccepted(state.program) });
  return [revoked, [{ type: 'revoke', values: probation.previous }]];
}

/** The values of the program do not work: rejects a candidate, or falls back from published ones. */
export function fail<V extends Values>(before: Running<V>, failure: Failure, context: Context): RunningStep<V> {
  const { current, offered, lastKnownGood, knownBad, program } = before;
  if (program.trial.status === 'failed') return [before, []];
  const withFailure = withProgram(before, { trial: { status: 'failed', failure, from: program.trial }, settling: null });
  if (current.candidate !== undefined) {
    const origin = before.origin === null ? null : { ...before.origin, isReturning: true };
    const isSameRollout = offered.candidate?.ids.some((id) => current.candidate?.ids.includes(id)) === true;
    const published = (isSameRollout ? offered.candidate?.published : undefined) ?? offered;
    const rejected = { ...withFailure, origin, outage: unreadyOutage(before, failure), offered: published };
    return [rejected, [{ type: 'reject', values: current, failure }]];
  }
  const state = { ...withFailure, origin: null, outage: { status: 'failing', failure } as const };
  const isFallback = knownBad !== null && current === lastKnownGood;
  const areNew = !isFallback && hasNewValues(state);
  const fallsBack = context.fallback && areNew;
  const effects = [{ type: 'failed', values: current, failure, isNew: areNew, fallsBack }] as const;
  const failed = { ...state, permit: null };
  // If the last known good values fail too, the published ones may not be to blame. They are retried once the program has recovered.
  const isInDoubt = isFallback && !isProven(program) && context.keepsFallback !== true;
  if (isFallback) return [{ ...failed, knownBad: { ...knownBad, isInDoubt } }, effects];
  if (!fallsBack) return [failed, effects];
  return [{ ...failed, knownBad: { values: effectiveValues(state), failure, isInDoubt }, isEnvironmentOnTrial: true }, effects];
}
