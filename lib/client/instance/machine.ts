/**
 * Decides when a program is started, restarted or reloaded, and whether its values work. This is a pure machine, which gets events and the
 * time, and returns effects. There is at most one program. A new one starts only when no process of the old one is left, and gets all
 * changes made until then. For `render`, the program is somebody else's, and is only ever reloaded.
 */
import { debounce, settledAtMs } from './debounce.ts';
import { checked, isDown, loaded, noEvidence } from './evidence.ts';
import type { Health } from './health.ts';
import type { Failure } from '../../contract/instances.ts';
import type { Outage, Step, Supervisor, SupervisorEffect, SupervisorEvent, SupervisorOptions, Wanted } from './types.ts';

/** @param good the last known good settings */
export function begin<W extends Wanted>(wanted: W, good: W | null, failure: Failure | null, nowMs: number): Supervisor<W> {
  return {
    phase: 'running',
    has: { ...wanted, files: '' },
    environment: null,
    isEnvironmentOnTrial: false,
    evidence: noEvidence(nowMs),
    isAccepted: false,
    isBlamed: false,
    latest: wanted,
    good,
    bad: failure === null ? null : { wanted, failure, isInDoubt: false },
    origin: null,
    outage: null,
    hasWorked: false,
    permit: null,
    settling: null,
    killAtMs: null,
    leaving: false,
    status: 0,
  };
}

export function step<W extends Wanted>(
  state: Supervisor<W>,
  event: SupervisorEvent<W>,
  nowMs: number,
  options: SupervisorOptions,
): Step<W> {
  if (state.phase === 'ended') return [state, []];
  const reacted = then(react(state, event, nowMs, options), (next) =>
    next.phase === 'running' && !next.leaving ? advance(next, nowMs, options) : [next, []],
  );
  const [{ outage, has, leaving, phase }, effects] = reacted;
  const isNews = outage?.status !== state.outage?.status || JSON.stringify(outage?.failure) !== JSON.stringify(state.outage?.failure);
  // This comes first, so that the cluster counts the instance before it gets its permit back.
  return isNews && !leaving && phase !== 'ended' ? [reacted[0], [{ type: 'availability', wanted: has, outage }, ...effects]] : reacted;
}

/** Time at which the next `time` event is due; null if nothing waits for it. */
export function dueAtMs<W extends Wanted>(
  { phase, settling, killAtMs, leaving, evidence }: Supervisor<W>,
  options: SupervisorOptions,
): number | null {
  if (phase === 'stopping') return killAtMs;
  if (phase === 'ended' || leaving) return null;
  const provenAtMs = options.checked || evidence.isProven ? null : evidence.uptimeAtMs;
  const times = [settling === null ? null : settledAtMs(settling, options), provenAtMs].filter((at) => at !== null);
  return times.length === 0 ? null : Math.min(...times);
}

/** Returns what the program should have: the latest settings, or the last known good ones if those are known to fail. */
export function wantsOf<W extends Wanted>({ latest, good, bad, origin }: Supervisor<W>, { reloads }: SupervisorOptions): W {
  if (origin?.isReturning === true) return origin.ran;
  if (bad === null || good === null || latest.candidate !== undefined || latest.files !== bad.wanted.files) return latest;
  // If a reload has failed, the variables had no part in it.
  return latest.environment === bad.wanted.environment || (reloads && bad.wanted.environment === good.environment) ? good : latest;
}

function then<W extends Wanted>([state, effects]: Step<W>, next: (state: Supervisor<W>) => Step<W>): Step<W> {
  const [after, more] = next(state);
  return [after, [...effects, ...more]];
}

function react<W extends Wanted>(state: Supervisor<W>, event: SupervisorEvent<W>, nowMs: number, options: SupervisorOptions): Step<W> {
  switch (event.type) {
    case 'begin':
      return state.latest.files === '' ? [state, []] : load(state, options.starts, nowMs, options);
    case 'wanted':
      return [onWanted(state, event, nowMs, options), []];
    case 'outdated':
      return [{ ...state, has: { ...state.has, files: '' }, settling: null }, []];
    case 'permitted':
      return [state.permit?.state === 'asked' ? { ...state, permit: { ...state.permit, state: 'granted' } } : state, []];
    case 'loaded':
      return onLoaded(state, nowMs, options);
    case 'not-loaded':
      // A program that was down before can neither reload nor fetch.
      return isExcused(state) && ['reload', 'fetch'].includes(event.failure.source) ? [state, []] : fail(state, event.failure, options);
    case 'checked':
      return onChecked(state, event.health, nowMs, options);
    case 'told-to-end':
      return onToldToEnd(state, nowMs, options);
    case 'last-check':
      return leave(state, event.failure, nowMs, options);
    case 'ended':
      return state.phase === 'running' ? onEnded(state, event, nowMs, options) : [{ ...state, status: event.status }, []];
    case 'gone':
      if (state.phase !== 'stopping') return [state, []];
      return state.leaving ? end(state, state.status) : then(claim(state, options), (next) => load(next, true, nowMs, options));
    case 'time':
      if (state.phase === 'stopping')
        return nowMs < (state.killAtMs ?? Infinity) ? [state, []] : [{ ...state, killAtMs: null }, [{ type: 'kill' }]];
      return [onTime(state, nowMs, options), []];
  }
}

function onWanted<W extends Wanted>(
  state: Supervisor<W>,
  { wanted, random, urgent = false }: Extract<SupervisorEvent<W>, { type: 'wanted' }>,
  nowMs: number,
  options: SupervisorOptions,
): Supervisor<W> {
  const { has, permit } = state;
  // A permit that lay idle during the splay would hold up other instances.
  const isUrgent = urgent || isFailing(state) || (permit !== null && permit.state !== 'used');
  const collected = debounce(state.settling, nowMs, options, random);
  const settling = isUrgent ? { ...collected, splayMs: 0 } : collected;
  return { ...state, latest: wanted, settling: has.files === '' ? null : settling };
}

function onLoaded<W extends Wanted>(state: Supervisor<W>, nowMs: number, options: SupervisorOptions): Step<W> {
  const next = { ...state, evidence: loaded(state.evidence, nowMs, options) };
  return options.checked ? [next, [{ type: 'check' }]] : [{ ...next, outage: null }, []];
}

function onChecked<W extends Wanted>(state: Supervisor<W>, health: Health<Failure>, nowMs: number, options: SupervisorOptions): Step<W> {
  const { verdict, cause, startupEndMs } = health;
  const outage = cause === null ? null : unready(state, cause);
  const next = { ...state, evidence: checked(state.evidence, health, nowMs), outage };
  const isPatient = isExcused(next) || (startupEndMs !== null && state.has.candidate !== undefined && !options.limitsCandidates);
  return verdict === 'failed' && cause !== null && !isPatient ? fail(next, cause, options) : [next, []];
}

function unready<W extends Wanted>({ outage }: Supervisor<W>, failure: Failure | undefined): Outage {
  return { status: outage?.status ?? 'unready', failure: failure ?? outage?.failure };
}

/** Whether a switch would take nothing down. */
function isFailing<W extends Wanted>({ evidence, outage }: Supervisor<W>): boolean {
  return isDown(evidence) || outage?.status === 'failing';
}

/** Whether the program has been failing since before its candidate. That may be the fix, but is not the cause. */
function isExcused<W extends Wanted>({ has, outage }: Supervisor<W>): boolean {
  return has.candidate !== undefined && outage?.status === 'failing';
}

function onTime<W extends Wanted>(state: Supervisor<W>, nowMs: number, options: SupervisorOptions): Supervisor<W> {
  const { evidence, settling } = state;
  return {
    ...state,
    evidence: !options.checked && nowMs >= (evidence.uptimeAtMs ?? Infinity) ? { ...evidence, isProven: true } : evidence,
    settling: settling !== null && nowMs >= settledAtMs(settling, options) ? null : settling,
  };
}

/** Draws the consequences of the state, whichever event has led to it. */
function advance<W extends Wanted>(state: Supervisor<W>, nowMs: number, options: SupervisorOptions): Step<W> {
  return then(
    then(then(adopt(state, options), recover), (next) => confirm(next, options)),
    (next) => {
      const wants = wantsOf(next, options);
      const { permit, settling, has } = next;
      if (settling !== null || !differs(next, wants, options)) return [next, []];
      const isPermitted = permit?.wanted === wants;
      if (has.files !== '' && !isFailing(next) && !(isPermitted && permit.state !== 'asked'))
        return isPermitted ? [next, []] : [{ ...next, permit: { wanted: wants, state: 'asked' } }, [ask(next, wants, false)]];
      return then(has.files === '' ? [next, []] : claim(next, options), (claimed) =>
        needsStart(claimed, wants, options)
          ? [
              {
                ...claimed,
                phase: 'stopping',
                killAtMs: nowMs + options.graceMs,
                outage: options.checked ? unready(claimed, undefined) : claimed.outage,
              },
              [{ type: 'stop' }],
            ]
          : load(claimed, false, nowMs, options),
      );
    },
  );
}

/** If the program would get what it has, it is up to date without a switch. */
function adopt<W extends Wanted>(state: Supervisor<W>, options: SupervisorOptions): Step<W> {
  const wants = wantsOf(state, options);
  if (differs(state, wants, options)) return [state, []];
  const { has, permit, evidence } = state;
  const isWithdrawn = permit !== null && permit.state !== 'used';
  const next: Supervisor<W> = {
    ...state,
    has: wants,
    settling: null,
    permit: isWithdrawn ? null : permit,
    isAccepted: state.isAccepted && has === wants,
    isEnvironmentOnTrial: state.isEnvironmentOnTrial && wants.candidate !== undefined,
    origin: originAfter(state, wants, options),
  };
  const adopted: Step<W> = [next, isWithdrawn ? [{ type: 'cancel' }] : []];
  const { failed } = evidence;
  if (failed === null || wants.candidate === undefined) return adopted;
  // The program is failing with what the candidate would give it.
  const rejected = then(adopted, () => fail({ ...next, evidence: { ...evidence, failed: null } }, failed, options));
  return then(rejected, (after) => adopt(after, options));
}

function recover<W extends Wanted>(state: Supervisor<W>): Step<W> {
  const { isProven, failing, failed } = state.evidence;
  const works = isProven && failing === null && failed === null;
  return state.isBlamed && works ? [{ ...state, isBlamed: false }, [{ type: 'recovered' }]] : [state, []];
}

/** Accepts values that have proven to work, and returns the permit. */
function confirm<W extends Wanted>(state: Supervisor<W>, { starts, reloads }: SupervisorOptions): Step<W> {
  const { evidence, has, good, bad, permit } = state;
  if (evidence.failing !== null || evidence.failed !== null || has.files === '') return [state, []];
  // Values that have worked before need no minimum uptime. After a reload, however, the check may still have reached the old process.
  const isBack = starts && !reloads && evidence.hasPassed && good !== null && same(running(state), good);
  const released: Step<W> =
    permit?.state === 'used' && (evidence.isProven || isBack) ? [{ ...state, permit: null }, [{ type: 'release' }]] : [state, []];
  if (!evidence.isProven || state.isAccepted) return released;
  return then(released, (next) => {
    const accepted = { ...next, isAccepted: true, hasWorked: true };
    const fallback = fallbackCause(state);
    const isFirst = !state.hasWorked && has.candidate === undefined;
    const effects = [{ type: 'accept', wanted: has, fallback } as const, ...(isFirst ? [{ type: 'proven', wanted: has } as const] : [])];
    if (has.candidate !== undefined) return [accepted, effects];
    const settled = { ...accepted, origin: null };
    if (bad !== null && has === good) return [bad.isInDoubt ? { ...settled, bad: null } : settled, effects];
    return [{ ...settled, good: running(state), bad: null }, effects];
  });
}

/** The value of `origin` once the program has `next`. */
function originAfter<W extends Wanted>(state: Supervisor<W>, next: W, options: SupervisorOptions): Supervisor<W>['origin'] {
  const { has, origin } = state;
  if (next.candidate === undefined) return origin?.isReturning === true ? origin : null;
  if (has.candidate !== undefined || has.files === '' || isFailing(state) || !state.isAccepted) return origin;
  return differs(state, wantsOf({ ...state, latest: next.candidate.published }, options), options)
    ? { ran: has, isReturning: false }
    : null;
}

/** Counts as switching from now on. A program that does not serve asks for the permit only to be counted. */
function claim<W extends Wanted>(state: Supervisor<W>, options: SupervisorOptions): Step<W> {
  const wants = wantsOf(state, options);
  const { permit, bad, good, has } = state;
  if (permit === null && bad !== null && wants === good && has.candidate === undefined) return [state, []];
  const isHeld = permit?.wanted === wants && permit.state !== 'asked';
  return [{ ...state, permit: { wanted: wants, state: 'used' } }, isHeld ? [] : [ask(state, wants, true)]];
}

function ask<W extends Wanted>({ has }: Supervisor<W>, to: W, failing: boolean): SupervisorEffect<W> {
  return { type: 'ask', from: has, to, failing };
}

function load<W extends Wanted>(state: Supervisor<W>, starts: boolean, nowMs: number, options: SupervisorOptions): Step<W> {
  const wanted = wantsOf(state, options);
  const next = { ...state, phase: 'running', has: wanted, evidence: noEvidence(nowMs), isAccepted: false, settling: null } as const;
  const environment = starts ? wanted.environment : (state.environment ?? wanted.environment);
  const isEnvironmentOnTrial = starts ? wanted.candidate !== undefined : state.isEnvironmentOnTrial;
  const loading = {
    ...next,
    environment,
    isEnvironmentOnTrial,
    isBlamed: false,
    killAtMs: null,
    origin: originAfter(state, wanted, options),
  };
  return [loading, [{ type: starts ? 'start' : 'reload', wanted, isNew: isNew(loading), fallback: fallbackCause(loading) }]];
}

/** The values of the program do not work: rejects a candidate, or falls back from published ones. */
function fail<W extends Wanted>(before: Supervisor<W>, failure: Failure, options: SupervisorOptions): Step<W> {
  const { has, latest, good, bad, evidence } = before;
  if (evidence.failed !== null) return [before, []];
  const state = { ...before, evidence: { ...evidence, failed: failure }, origin: null, outage: { status: 'failing', failure } as Outage };
  if (has.candidate !== undefined) {
    const origin = before.origin === null ? null : { ...before.origin, isReturning: true };
    const isSameRollout = latest.candidate?.ids.some((id) => has.candidate?.ids.includes(id)) === true;
    const rejected = {
      ...state,
      origin,
      outage: unready(before, failure),
      latest: (isSameRollout ? latest.candidate?.published : undefined) ?? latest,
      settling: null,
    };
    return [rejected, [{ type: 'reject', wanted: has, failure }]];
  }
  // If the last known good values fail too, the published ones may not be to blame. They are retried once the program has recovered.
  if (bad !== null && has === good) return [{ ...state, bad: { ...bad, isInDoubt: !evidence.isProven } }, []];
  const fallsBack = options.fallback && isNew(state);
  const effects = [{ type: 'failed', values: has, failure, isNew: isNew(state), fallsBack }] as const;
  const failed = { ...state, isBlamed: true, permit: null, settling: null };
  if (!fallsBack) return [failed, effects];
  return [{ ...failed, bad: { wanted: running(state), failure, isInDoubt: false }, isEnvironmentOnTrial: true }, effects];
}

/** A supervisor's SIGTERM may be its reaction to a failure. If the values are on trial, the health check decides. */
function onToldToEnd<W extends Wanted>(before: Supervisor<W>, nowMs: number, options: SupervisorOptions): Step<W> {
  const state = { ...before, leaving: true };
  const { phase, has, evidence, permit } = state;
  const isOnTrial = has.candidate !== undefined || isNew(state) || permit?.state === 'used';
  if (before.leaving || phase !== 'running' || !isOnTrial || evidence.uptimeAtMs === null || !options.checked)
    return leave(state, evidence.failed, nowMs, options);
  return evidence.failing === null ? [state, [{ type: 'last-check' }]] : leave(state, evidence.failing, nowMs, options);
}

function leave<W extends Wanted>(state: Supervisor<W>, failure: Failure | null, nowMs: number, options: SupervisorOptions): Step<W> {
  const { has, good, evidence } = state;
  const left = { type: 'leave', failure } as const;
  if (failure === null || evidence.failed !== null) return [state, [left]];
  // A deployment stops a starting program just as a liveness probe stops a broken one.
  const isStarting = !evidence.hasPassed && nowMs < evidence.sinceMs + options.startupMs;
  if (has.candidate !== undefined && (isStarting || isExcused(state)))
    return [
      state,
      [
        { type: 'abandon', wanted: has, failure },
        { type: 'leave', failure: null },
      ],
    ];
  if (isStarting && good !== null && !isNew(state)) return [state, [{ type: 'leave', failure: null }]];
  const verdict: SupervisorEffect<W> =
    has.candidate === undefined
      ? { type: 'failed', values: has, failure, isNew: isNew(state), fallsBack: false }
      : { type: 'reject', wanted: has, failure };
  return [{ ...state, evidence: { ...evidence, failing: failure, failed: failure } }, [verdict, left]];
}

/** The program has ended without a restart. After a shutdown signal, the processes that it has started get the grace period. */
function onEnded<W extends Wanted>(
  before: Supervisor<W>,
  { status, failure }: Extract<SupervisorEvent<W>, { type: 'ended' }>,
  nowMs: number,
  options: SupervisorOptions,
): Step<W> {
  const { has, evidence, isAccepted } = before;
  const stopping = { phase: 'stopping', settling: null, status, killAtMs: nowMs + options.graceMs } as const;
  const hasWorked = status === 0 && evidence.uptimeAtMs !== null && (!options.checked || (evidence.hasPassed && evidence.failing === null));
  const isDone = hasWorked && has.candidate === undefined;
  const accept = isDone && !isAccepted ? [{ type: 'accept', wanted: has, fallback: fallbackCause(before) } as const] : [];
  if (before.leaving) return [{ ...before, ...stopping }, [...accept, { type: 'drain' }]];
  if (isDone) return then([before, accept], (state) => end(state, status));
  return then(fail({ ...before, evidence: { ...evidence, failed: null } }, failure, options), (state) => {
    // A program without a health check that exits with 0 may be a job, which must not run twice.
    const isFinished = status === 0 && !options.checked;
    const recovers = has.candidate !== undefined || (state.bad !== before.bad && has !== state.good);
    return recovers && !isFinished ? [{ ...state, ...stopping }, [{ type: 'stop' }]] : end(state, status);
  });
}

/** Why the program has older values than the published ones; null if it does not. */
function fallbackCause<W extends Wanted>({ has, good, bad }: Supervisor<W>): Failure | null {
  return bad !== null && has === good ? bad.failure : (has.replaces ?? null);
}

/** Whether the program has published values that differ from the last known good ones. */
function isNew<W extends Wanted>(state: Supervisor<W>): boolean {
  return state.has.candidate === undefined && state.good !== null && !same(running(state), state.good);
}

/** What the program really has: a reload does not change its environment. */
function running<W extends Wanted>({ has, environment }: Supervisor<W>): W {
  return environment === null || environment === has.environment ? has : { ...has, environment };
}

export function same(one: Wanted, other: Wanted): boolean {
  return one.files === other.files && one.environment === other.environment;
}

function differs<W extends Wanted>(state: Supervisor<W>, wants: W, options: SupervisorOptions): boolean {
  return state.has.files !== wants.files || (state.environment !== wants.environment && needsStart(state, wants, options));
}

/** A program that can be reloaded is restarted only to try the variables of a candidate, and to get rid of them. */
function needsStart<W extends Wanted>(state: Supervisor<W>, wants: W, { starts, reloads }: SupervisorOptions): boolean {
  if (!starts || !reloads) return starts;
  return state.environment !== wants.environment && (state.isEnvironmentOnTrial || wants.candidate?.needsStart === true);
}

function end<W extends Wanted>(state: Supervisor<W>, status: number): Step<W> {
  return [{ ...state, phase: 'ended', settling: null, killAtMs: null, status }, [{ type: 'exit', status }]];
}
