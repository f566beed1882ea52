/**
 * The life cycle of an instance: when its program gets other values, and whether they work. This is a pure machine, which gets events and
 * the time, and returns effects. `run` starts or reloads a process, `render` and the agent reload somebody else's, and `subscribe` calls
 * `apply`. A switch is a start or a reload. The target is what the program should have (`targetOf`).
 *
 *     state     marked by              next
 *     accepted  isAccepted             waiting, for another target; failed
 *     waiting   permit asked           stopping or loading, with the permit, or failing and not held; accepted, if the target is taken back
 *     stopping  phase                  loading, once no process is left
 *     loading   no uptimeAtMs          on trial, once the program has the values; failed
 *     on trial  not isProven           accepted, which returns the permit; failed; waiting, for another target
 *     failed    evidence.failed        stopping or loading, for another target such as a fallback; accepted, if it recovers
 *     leaving   leaving, from any      ended; a view that stays open returns to the state that it had
 *     ended     phase                  none
 *
 * Invariants, which `step` asserts:
 *
 * 1. There is at most one program: after the first, one starts only when no process of the old one is left.
 * 2. A paced program is switched to other values only with a permit, or if it is failing and not held.
 * 3. With `awaitsLoads`, no load begins during another, and the permit is kept until it has ended.
 * 4. A program that is leaving is not switched, and asks for no permit.
 * 5. Values are accepted only if they are proven, or the program itself says that they have worked.
 * 6. A candidate never becomes last known good, and a rejection never returns to one.
 * 7. Only a candidate is rejected, and only published values are reported as failed.
 * 8. Processes are killed only while the program is stopping.
 */
import { assert } from '../../kernel/assert.ts';
import { debounce, settledAtMs } from './debounce.ts';
import { noEvidence } from './evidence.ts';
import type { Failure } from '../../contract/instances.ts';
import { onDelayed, originAfter, retreat, retreatBeforeStart } from './origin.ts';
import { end, leave, onDraining, onEnded, onKeepsRunning, onShutdownRequested } from './shutdown.ts';
import type { Step, Supervisor, SupervisorEffect, SupervisorEvent, SupervisorOptions, ProgramInput } from './types.ts';
import {
  awaitsPermit,
  fallbackCause,
  hasUsedPermit,
  haveSameCandidate,
  isFailing,
  hasNewValues,
  mustWait,
  needsStart,
  needsSwitch,
  outageWith,
  targetOf,
  andThen,
  unreadyOutage,
} from './values.ts';
import { confirm, fail, onAbsent, onChecked, onLoadEnded, onLoaded, onNotLoaded, onReported, onWorked } from './verdicts.ts';

/** Time for which a request that has replaced another is kept. Otherwise frequent writes would end each one before its response. */
const requestAgainMs = 1000;

/** @param failure why `offered` has failed in an earlier process */
export function begin<W extends ProgramInput>(offered: W, lastKnownGood: W | null, failure: Failure | null, nowMs: number): Supervisor<W> {
  return {
    phase: 'running',
    current: { ...offered, files: '' },
    environment: null,
    isEnvironmentOnTrial: false,
    isLoading: false,
    evidence: noEvidence(nowMs, false),
    unproven: null,
    isAccepted: false,
    isBlamed: false,
    offered,
    lastKnownGood,
    probation: null,
    knownBad: failure === null ? null : { wanted: offered, failure, isInDoubt: false },
    origin: null,
    outage: null,
    downSinceMs: null,
    hasWorked: false,
    permit: null,
    isHeld: false,
    settling: null,
    killAtMs: null,
    leaving: false,
    status: 0,
  };
}

/** @throws InvariantError */
export function step<W extends ProgramInput>(
  state: Supervisor<W>,
  event: SupervisorEvent<W>,
  nowMs: number,
  options: SupervisorOptions,
): Step<W> {
  if (state.phase === 'ended') return [state, []];
  const reacted = andThen(react(state, event, nowMs, options), (next) =>
    next.phase === 'running' && !next.leaving ? advance(next, nowMs, options) : [next, []],
  );
  assertInvariants(state, event, reacted, options);
  const [{ outage, current, leaving, phase }, effects] = reacted;
  const after = { ...reacted[0], downSinceMs: outage?.failure === undefined ? null : (state.downSinceMs ?? nowMs) };
  const hasOutageChanged =
    outage?.status !== state.outage?.status || JSON.stringify(outage?.failure) !== JSON.stringify(state.outage?.failure);
  // This comes first, so that the cluster counts the instance before it gets its permit back.
  return hasOutageChanged && !leaving && phase !== 'ended'
    ? [after, [{ type: 'availability', wanted: current, outage }, ...effects]]
    : [after, effects];
}

function assertInvariants<W extends ProgramInput>(
  before: Supervisor<W>,
  { type: event }: SupervisorEvent<W>,
  [after, effects]: Step<W>,
  { unpaced }: SupervisorOptions,
): void {
  const check = (number: number, holds: boolean): void =>
    assert(holds, () => `instance: invariant ${number} is broken by ${event}, with the effects ${effects.map(({ type }) => type).join()}`);
  const needsNoPermit = before.current.files === '' || ['gone', 'outdated', 'overwritten'].includes(event);
  const hasPermit = before.permit !== null && (!awaitsPermit(before) || event === 'permitted');
  const isHeld =
    before.isHeld && before.current.candidate === undefined && after.origin?.isReturning !== true && !['delayed', 'ended'].includes(event);
  const maySwitch = unpaced === true || needsNoPermit || hasPermit || (after.outage?.failure !== undefined && !isHeld);
  effects.forEach((effect) => {
    const { type } = effect;
    if (type === 'start') check(1, before.environment === null || event === 'gone');
    if (type === 'stop' || type === 'reload') check(2, maySwitch);
    if (type === 'reload' || type === 'release') check(3, !before.isLoading || event === 'load-ended');
    if (type === 'start' || type === 'reload' || type === 'ask') check(4, !after.leaving);
    if (type === 'accept') check(5, before.evidence.isProven || ['checked', 'time', 'worked', 'ended'].includes(event));
    if (type === 'reject' || type === 'abandon') check(7, effect.wanted.candidate !== undefined);
    if (type === 'failed') check(7, effect.values.candidate === undefined);
  });
  check(6, after.lastKnownGood?.candidate === undefined && after.origin?.ran.candidate === undefined);
  check(8, after.killAtMs === null || after.phase === 'stopping');
}

/** Time at which the next `time` event is due; null if nothing waits for it. */
export function dueAtMs<W extends ProgramInput>(
  { phase, settling, killAtMs, leaving, evidence, permit }: Supervisor<W>,
  options: SupervisorOptions,
): number | null {
  if (phase === 'stopping') return killAtMs;
  if (phase === 'ended' || leaving) return null;
  const provenAtMs = options.checked || evidence.isProven ? null : evidence.uptimeAtMs;
  const times = [settling && settledAtMs(settling, options), provenAtMs, permit?.keptUntilMs ?? null].filter((at) => at !== null);
  return times.length === 0 ? null : Math.min(...times);
}

function react<W extends ProgramInput>(
  state: Supervisor<W>,
  event: SupervisorEvent<W>,
  nowMs: number,
  options: SupervisorOptions,
): Step<W> {
  const { current } = state;
  switch (event.type) {
    case 'begin':
      return state.offered.files === '' ? [state, []] : load(state, targetOf(state, options), options.starts, nowMs, options);
    case 'wanted':
      return [onOffered(state, event, nowMs, options), []];
    case 'outdated':
      return [{ ...state, current: { ...current, files: '' }, settling: null }, []];
    case 'overwritten':
      return onOverwritten(state, nowMs, options);
    case 'permitted':
      return [onPermitted(state), []];
    case 'delayed':
      return [onDelayed(state, event.isHeld), []];
    case 'loaded':
      return onLoaded(state, nowMs, options);
    case 'not-loaded':
      return onNotLoaded(state, event.failure, options);
    case 'load-ended':
      return [onLoadEnded(state, event.overdue, options), []];
    case 'absent':
      return [onAbsent(state, event.failure, options), []];
    case 'checked':
      return onChecked(state, event, nowMs, options);
    case 'draining':
      return [onDraining(state, event.isOver, nowMs, options), []];
    case 'reported':
      return [onReported(state, event.failure), []];
    case 'worked':
      return onWorked(state, event, nowMs, options);
    case 'declined':
      return fail(state, event.failure, options);
    case 'told-to-end':
      return onShutdownRequested(state, event.failure, nowMs, options);
    case 'last-check':
      return leave(state, event.failure, nowMs, options);
    case 'stays':
      return [onKeepsRunning(state, options), []];
    case 'ended':
      return state.phase === 'running' ? onEnded(state, event, nowMs, options) : [{ ...state, status: event.status }, []];
    case 'gone':
      return onAllExited(state, nowMs, options);
    case 'time':
      return onTime(state, nowMs, options);
  }
}

function onPermitted<W extends ProgramInput>(state: Supervisor<W>): Supervisor<W> {
  const { permit } = state;
  return permit !== null && awaitsPermit(state) ? { ...state, permit: { ...permit, state: 'granted' }, isHeld: false } : state;
}

function onOverwritten<W extends ProgramInput>(state: Supervisor<W>, nowMs: number, options: SupervisorOptions): Step<W> {
  return state.leaving || state.isLoading ? [state, []] : load(state, state.current, false, nowMs, options);
}

function onAllExited<W extends ProgramInput>(stopped: Supervisor<W>, nowMs: number, options: SupervisorOptions): Step<W> {
  if (stopped.phase !== 'stopping') return [stopped, []];
  const state = retreatBeforeStart(stopped, options);
  const target = targetOf(state, options);
  return state.leaving ? end(state, state.status) : andThen(claimPermit(state, target), (next) => load(next, target, true, nowMs, options));
}

function onOffered<W extends ProgramInput>(
  state: Supervisor<W>,
  { wanted, random, urgent = false }: Extract<SupervisorEvent<W>, { type: 'wanted' }>,
  nowMs: number,
  options: SupervisorOptions,
): Supervisor<W> {
  const { current, permit } = state;
  // A permit that lay idle during the splay would hold up other instances.
  const isUrgent = urgent || isFailing(state) || (permit !== null && permit.state !== 'used');
  const collected = debounce(state.settling, nowMs, options, random);
  const settling = isUrgent ? { ...collected, splayMs: 0 } : collected;
  return { ...state, offered: wanted, settling: current.files === '' || options.settleMs + options.splayMs === 0 ? null : settling };
}

function onTime<W extends ProgramInput>(state: Supervisor<W>, nowMs: number, options: SupervisorOptions): Step<W> {
  const { phase, killAtMs, evidence, settling, permit } = state;
  if (phase === 'stopping') return nowMs < (killAtMs ?? Infinity) ? [state, []] : [{ ...state, killAtMs: null }, [{ type: 'kill' }]];
  const isUp = !options.checked && nowMs >= (evidence.uptimeAtMs ?? Infinity);
  const next = {
    ...state,
    evidence: isUp ? { ...evidence, isProven: true } : evidence,
    outage: isUp && state.outage?.failure === undefined ? null : state.outage,
    settling: settling !== null && nowMs >= settledAtMs(settling, options) ? null : settling,
    permit: permit !== null && nowMs >= (permit.keptUntilMs ?? Infinity) ? { ...permit, keptUntilMs: undefined } : permit,
  };
  return [next, []];
}

/** Draws the consequences of the state, whichever event has led to it. */
function advance<W extends ProgramInput>(state: Supervisor<W>, nowMs: number, options: SupervisorOptions): Step<W> {
  const confirmed = andThen(adoptTarget(state, options), (next) => confirm(next, nowMs, options));
  return andThen(confirmed, (next) => switchToTarget(retreat(next), nowMs, options));
}

/** If the program would get what it has, it is up to date without a switch. */
function adoptTarget<W extends ProgramInput>(state: Supervisor<W>, options: SupervisorOptions): Step<W> {
  const target = targetOf(state, options);
  if (needsSwitch(state, target, options)) return [state, []];
  const { current, permit, evidence } = state;
  const isWithdrawn = permit !== null && !hasUsedPermit(state);
  const next: Supervisor<W> = {
    ...state,
    current: target,
    settling: null,
    // Values that are on trial keep their permit, or their failure would cause no hold.
    permit: isWithdrawn ? null : permit?.state === 'extending' ? { wanted: target, state: 'used' } : permit,
    isHeld: state.isHeld && (target.candidate !== undefined || target === state.origin?.ran),
    isAccepted: state.isAccepted && current === target,
    isEnvironmentOnTrial: state.isEnvironmentOnTrial && target.candidate !== undefined,
    // A return that changes nothing cures nothing, so it must not keep a fix away.
    origin: evidence.failed !== null && target.candidate === undefined ? null : originAfter(state, target, options),
  };
  const adopted: Step<W> = [next, isWithdrawn ? [{ type: 'cancel' }] : []];
  const { failed } = evidence;
  if (failed === null || target.candidate === undefined) return adopted;
  // The program is failing with what the candidate would give it.
  const rejected = andThen(adopted, () => fail({ ...next, evidence: { ...evidence, failed: null } }, failed, options));
  return andThen(rejected, (after) => adoptTarget(after, options));
}

/** Requests the permit, or begins the switch. */
function switchToTarget<W extends ProgramInput>(state: Supervisor<W>, nowMs: number, options: SupervisorOptions): Step<W> {
  const { permit, settling, current, evidence } = state;
  const newest = targetOf(state, options);
  if (settling !== null || state.isLoading || !needsSwitch(state, newest, options)) return [state, []];
  const isPaced = current.files !== '' && options.unpaced !== true;
  const shouldWait = isPaced && mustWait(state);
  const target = shouldWait && permit?.keptUntilMs !== undefined && haveSameCandidate(permit.wanted, newest) ? permit.wanted : newest;
  if (shouldWait && permit?.wanted !== target) {
    const keptUntilMs = awaitsPermit(state) ? nowMs + requestAgainMs : undefined;
    const mayServe = hasUsedPermit(state) && evidence.uptimeAtMs !== null;
    return [
      { ...state, permit: { wanted: target, state: mayServe ? 'extending' : 'asked', keptUntilMs } },
      [requestPermit(state, target, false)],
    ];
  }
  if (shouldWait && awaitsPermit(state)) return [state, []];
  return andThen(isPaced ? claimPermit(state, target) : [state, []], (claimed) => {
    if (!needsStart(claimed, target, options)) return load(claimed, target, false, nowMs, options);
    const outage = options.checked ? unreadyOutage(claimed, undefined) : claimed.outage;
    return [{ ...claimed, phase: 'stopping', killAtMs: nowMs + options.graceMs, outage }, [{ type: 'stop' }]];
  });
}

/** Counts as switching from now on. A program that does not serve asks for the permit only to be counted. */
function claimPermit<W extends ProgramInput>(state: Supervisor<W>, target: W): Step<W> {
  const { permit, knownBad, lastKnownGood, current } = state;
  if (permit === null && knownBad !== null && target === lastKnownGood && current.candidate === undefined) return [state, []];
  const hasPermit = permit?.wanted === target && !awaitsPermit(state);
  return [{ ...state, permit: { wanted: target, state: 'used' } }, hasPermit ? [] : [requestPermit(state, target, true)]];
}

function requestPermit<W extends ProgramInput>({ current }: Supervisor<W>, to: W, failing: boolean): SupervisorEffect<W> {
  return { type: 'ask', from: current, to, failing };
}

function load<W extends ProgramInput>(
  state: Supervisor<W>,
  wanted: W,
  isStart: boolean,
  nowMs: number,
  options: SupervisorOptions,
): Step<W> {
  const { current, evidence } = state;
  const keepsChecks = options.keepsChecks === true && wanted.candidate !== undefined && haveSameCandidate(current, wanted);
  const carriedEvidence = { ...evidence, uptimeAtMs: options.checked ? evidence.uptimeAtMs : null, isProven: false, overdue: null };
  const next: Supervisor<W> = {
    ...state,
    phase: 'running',
    current: wanted,
    environment: isStart ? wanted.environment : (state.environment ?? wanted.environment),
    isEnvironmentOnTrial: isStart ? wanted.candidate !== undefined : state.isEnvironmentOnTrial,
    isLoading: options.awaitsLoads === true,
    evidence: keepsChecks ? carriedEvidence : noEvidence(nowMs, !isStart),
    isAccepted: false,
    isBlamed: false,
    isHeld: state.isHeld && (wanted === current || wanted === state.origin?.ran),
    origin: originAfter(state, wanted, options),
    outage: outageWith(state, wanted, nowMs),
    settling: null,
    killAtMs: null,
  };
  return [next, [{ type: isStart ? 'start' : 'reload', wanted, isNew: hasNewValues(next), fallback: fallbackCause(next), keepsChecks }]];
}
