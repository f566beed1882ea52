/** The transitions of the machine in `machine.ts` that evaluate values: they work, or they fail. */
import { type Evidence, recordCheck, failureIn, recordLoad, mayReachOldProcess } from './evidence.ts';
import type { Failure } from '../../contract/instances.ts';
import type { Step, Supervisor, SupervisorEvent, SupervisorOptions, ProgramInput } from './types.ts';
import { fallbackCause, hasUsedPermit, isExcused, hasNewValues, effectiveInput, isSameInput, andThen, unreadyOutage } from './values.ts';

export function onLoaded<W extends ProgramInput>(state: Supervisor<W>, nowMs: number, options: SupervisorOptions): Step<W> {
  if (state.evidence.uptimeAtMs !== null) return [state, []];
  // If only `apply` has failed, the program may have served all along, so that excuses no failed check.
  const { outage } = state;
  const next = {
    ...state,
    evidence: recordLoad(state.evidence, nowMs, options),
    outage: outage?.failure?.source === 'apply' ? { ...outage, status: 'unready' as const } : outage,
  };
  const resumes = carriesChecks(state, options) ? state.unproven : null;
  if (options.checked) return [next, [{ type: 'check', resumes }]];
  // Without a check, only the minimum uptime shows that a program is back.
  return [{ ...next, outage: outage && { status: 'unready' } }, []];
}

/** A program that was down before can neither reload nor fetch. */
export function onNotLoaded<W extends ProgramInput>(state: Supervisor<W>, failure: Failure, options: SupervisorOptions): Step<W> {
  return isExcused(state) && ['reload', 'fetch'].includes(failure.source) ? [state, []] : fail(state, failure, options);
}

/** The program counts as down since before its candidate, unless a passed check has shown that it runs. */
export function onAbsent<W extends ProgramInput>(
  state: Supervisor<W>,
  failure: Failure,
  { checked: hasCheck }: SupervisorOptions,
): Supervisor<W> {
  return hasCheck && state.hasWorked ? state : { ...state, outage: { status: 'failing', failure } };
}

/** A pass during the load says nothing about its result, so the permit waits for the next one. */
export function onLoadEnded<W extends ProgramInput>(
  state: Supervisor<W>,
  overdue: Failure | null,
  options: SupervisorOptions,
): Supervisor<W> {
  const evidence = { ...state.evidence, isProven: state.evidence.isProven && !options.checked };
  const ended = { ...state, evidence, isLoading: false };
  return overdue === state.evidence.overdue ? ended : withEvidence(ended, { ...evidence, overdue });
}

/** A single failure counts as down, because the program decides itself how many of its checks may fail. */
export function onReported<W extends ProgramInput>(state: Supervisor<W>, failing: Failure | null): Supervisor<W> {
  return withEvidence(state, { ...state.evidence, failing, hasPassed: state.evidence.hasPassed && failing === null });
}

export function onChecked<W extends ProgramInput>(
  state: Supervisor<W>,
  { health, isJoining = false }: Extract<SupervisorEvent<W>, { type: 'checked' }>,
  nowMs: number,
  options: SupervisorOptions,
): Step<W> {
  const { verdict, cause, startupEndMs } = health;
  const evidence = recordCheck(state.evidence, health, nowMs);
  if (isJoining) return [{ ...state, evidence: { ...evidence, isProven: state.evidence.isProven }, outage: { status: 'unready' } }, []];
  const unproven = verdict === 'starting' && carriesChecks(state, options) ? health : null;
  const next = { ...state, evidence, unproven, outage: outageOf(state, evidence) };
  if (cause === null) return [next, []];
  const isRestarting =
    mayReachOldProcess(evidence, options) && nowMs < Math.min(evidence.uptimeAtMs ?? 0, evidence.sinceMs + options.startupMs);
  const defersVerdict =
    isRestarting || isExcused(next) || (startupEndMs !== null && state.current.candidate !== undefined && !options.limitsCandidates);
  return andThen(revokeAcceptance(next, nowMs), (revoked) =>
    verdict === 'failed' && !defersVerdict ? fail(revoked, cause, options) : [revoked, []],
  );
}

/** Whether the failed checks of the current values also count for the next ones. Otherwise frequent writes put off the verdict. */
function carriesChecks<W extends ProgramInput>(state: Supervisor<W>, { keepsChecks }: SupervisorOptions): boolean {
  return keepsChecks === true && state.current.candidate === undefined && fallbackCause(state) === null;
}

function outageOf<W extends ProgramInput>(state: Supervisor<W>, evidence: Evidence): Supervisor<W>['outage'] {
  const failure = failureIn(evidence);
  return failure === null ? null : unreadyOutage(state, failure);
}

/** Records that the program is down, or no longer is, without a verdict on its values. */
function withEvidence<W extends ProgramInput>(state: Supervisor<W>, evidence: Evidence): Supervisor<W> {
  const outage = outageOf(state, evidence);
  return {
    ...state,
    evidence,
    outage: outage !== null && state.current.candidate === undefined ? { ...outage, status: 'failing' } : outage,
  };
}

/** The program says that values work, which needs no further evidence. */
export function onWorked<W extends ProgramInput>(
  state: Supervisor<W>,
  { values, isCurrent }: Extract<SupervisorEvent<W>, { type: 'worked' }>,
  nowMs: number,
  options: SupervisorOptions,
): Step<W> {
  if (isCurrent) {
    const evidence = { ...state.evidence, uptimeAtMs: nowMs, isProven: true, failed: null };
    return accept(withEvidence(state, evidence), values, nowMs, options);
  }
  // The values that stand in for the offered ones stay the same.
  const isOnFallback = state.knownBad?.wanted.files === state.offered.files;
  return [isOnFallback ? state : withLastKnownGood(state, values, nowMs, options), [{ type: 'accept', wanted: values, fallback: null }]];
}

/** Withdraws the report of a failure, returns the permit and accepts the values, as far as the evidence allows. */
export function confirm<W extends ProgramInput>(state: Supervisor<W>, nowMs: number, options: SupervisorOptions): Step<W> {
  const { evidence, current, lastKnownGood } = state;
  if (failureIn(evidence) !== null || current.files === '') return [state, []];
  // Values that have worked before need no minimum uptime. After a reload, however, the check may still have reached the old process.
  const isBack = !options.reloads && evidence.hasPassed && lastKnownGood !== null && isSameInput(effectiveInput(state), lastKnownGood);
  const recovered: Step<W> = state.isBlamed && evidence.isProven ? [{ ...state, isBlamed: false }, [{ type: 'recovered' }]] : [state, []];
  const released = andThen(recovered, (next) =>
    hasUsedPermit(state) && !state.isLoading && (evidence.isProven || isBack)
      ? [{ ...next, permit: null }, [{ type: 'release' }]]
      : [next, []],
  );
  return evidence.isProven && !state.isAccepted ? andThen(released, (next) => accept(next, current, nowMs, options)) : released;
}

/** @param values the current ones, in the form in which they are saved */
function accept<W extends ProgramInput>(state: Supervisor<W>, values: W, nowMs: number, options: SupervisorOptions): Step<W> {
  const { current, lastKnownGood, knownBad } = state;
  const accepted = { ...state, isAccepted: true, hasWorked: state.hasWorked || state.outage === null };
  const provenEffects =
    accepted.hasWorked && !state.hasWorked && current.candidate === undefined ? [{ type: 'proven', wanted: current } as const] : [];
  const effects = [{ type: 'accept', wanted: values, fallback: fallbackCause(state) } as const, ...provenEffects];
  if (current.candidate !== undefined) return [accepted, effects];
  const settled = { ...accepted, origin: null };
  if (knownBad !== null && current === lastKnownGood) return [knownBad.isInDoubt ? { ...settled, knownBad: null } : settled, effects];
  return [withLastKnownGood(settled, values === current ? effectiveInput(state) : values, nowMs, options), effects];
}

/** Makes values the last known good ones. */
function withLastKnownGood<W extends ProgramInput>(
  state: Supervisor<W>,
  values: W,
  nowMs: number,
  { probationMs }: SupervisorOptions,
): Supervisor<W> {
  const { lastKnownGood: previous } = state;
  const startsProbation = probationMs !== undefined && previous !== null && previous !== values && state.probation?.values !== values;
  const probation = startsProbation ? { values, previous, endMs: nowMs + probationMs } : state.probation;
  return { ...state, lastKnownGood: values, knownBad: null, probation };
}

/** A check may pass before new values have had any effect, so a failure soon afterwards takes their acceptance back. */
export function revokeAcceptance<W extends ProgramInput>(state: Supervisor<W>, nowMs: number): Step<W> {
  const { probation, current, lastKnownGood } = state;
  if (probation?.values !== current || lastKnownGood !== current || nowMs >= probation.endMs) return [state, []];
  if (fallbackCause(state) !== null) return [state, []];
  return [{ ...state, lastKnownGood: probation.previous, isAccepted: false }, [{ type: 'revoke', wanted: probation.previous }]];
}

/** The values of the program do not work: rejects a candidate, or falls back from published ones. */
export function fail<W extends ProgramInput>(before: Supervisor<W>, failure: Failure, options: SupervisorOptions): Step<W> {
  const { current, offered, lastKnownGood, knownBad, evidence } = before;
  if (evidence.failed !== null) return [before, []];
  const withFailure = { ...before, evidence: { ...evidence, failed: failure } };
  if (current.candidate !== undefined) {
    const origin = before.origin === null ? null : { ...before.origin, isReturning: true };
    const isSameRollout = offered.candidate?.ids.some((id) => current.candidate?.ids.includes(id)) === true;
    const published = (isSameRollout ? offered.candidate?.published : undefined) ?? offered;
    const rejected = { ...withFailure, origin, outage: unreadyOutage(before, failure), offered: published, settling: null };
    return [rejected, [{ type: 'reject', wanted: current, failure }]];
  }
  // The values that it has skipped may be held back, so a program that fails at its origin awaits a response.
  const isHeld = before.isHeld || current === before.origin?.ran;
  const state = { ...withFailure, origin: null, isHeld, outage: { status: 'failing', failure } as const };
  const isFallback = knownBad !== null && current === lastKnownGood;
  const areNew = !isFallback && hasNewValues(state);
  const fallsBack = options.fallback && areNew;
  const effects = [{ type: 'failed', values: current, failure, isNew: areNew, fallsBack }] as const;
  const failed = { ...state, isBlamed: true, permit: null, settling: null };
  if (isFallback) {
    // If the last known good values fail too, the published ones may not be to blame. They are retried once the program has recovered.
    const isInDoubt = !evidence.isProven && options.keepsFallback !== true;
    // Without a permit of its own, a recovery would withdraw the failure of the published values.
    return [{ ...failed, isBlamed: before.isBlamed || hasUsedPermit(before), knownBad: { ...knownBad, isInDoubt } }, effects];
  }
  if (!fallsBack) return [failed, effects];
  const origin = state.isHeld && lastKnownGood !== null ? { ran: lastKnownGood, isReturning: true } : null;
  return [
    { ...failed, origin, knownBad: { wanted: effectiveInput(state), failure, isInDoubt: false }, isEnvironmentOnTrial: true },
    effects,
  ];
}
