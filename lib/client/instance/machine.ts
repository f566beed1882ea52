/**
 * The life cycle of an instance: when its program gets other values, and whether they work. This is a pure machine, which gets events and
 * the time, and returns effects. `run` starts or reloads a process, `render` and the agent reload somebody else's, and `subscribe` calls
 * `apply`. A switch is a start or a reload. The target is what the program should have (`targetOf`).
 *
 *     phase     trial     next
 *     running   loading   on-trial, once the program has the values; failed
 *               on-trial  proven, if it works at the end of the minimum uptime; failed
 *               proven    accepted, unless a check fails or it is leaving. This returns the permit
 *               accepted  proven, if the acceptance is revoked; failed
 *               failed    the status that it had, if it recovers
 *               any       loading or stopping, for another target; stopping or ended, if the program exits
 *     stopping            loading, once no process is left; ended, if it is leaving
 *     ended               none
 *
 * Invariants, which `step` asserts:
 *
 * 1. There is at most one program: after the first, one starts only when no process of the old one is left.
 * 2. A paced program is switched to other values only with a permit, or if it is failing.
 * 3. With `awaitsLoads`, no load begins during another, and the permit is kept until it has ended.
 * 4. A program that is leaving is not switched, and asks for no permit.
 * 5. Values are accepted only if they are proven, or the program itself says that they have worked.
 * 6. A candidate never becomes last known good, and a rejection never returns to one.
 * 7. Only a candidate is rejected, and only published values are reported as failed.
 */
import { assert } from '../../kernel/assert.ts';
import { debounce, settledAtMs } from './debounce.ts';
import type { Failure } from '../../contract/instances.ts';
import { originAfter, retreat, retreatBeforeStart } from './origin.ts';
import { type Program, type StoppingProgram, isLoaded, isProven, loadingProgram, provenAt, reopened, unaccepted } from './program.ts';
import { end, leave, onEnded, onKeepsRunning, onShutdown, stopping } from './shutdown.ts';
import type { Context, Instance, InstanceEvent, InstanceOptions, Running, RunningStep, Step, Values } from './types.ts';
import {
  awaitsPermit,
  fallbackCause,
  hasUsedPermit,
  haveSameCandidate,
  isFailing,
  isRunning,
  hasNewValues,
  needsStart,
  needsSwitch,
  outageWith,
  targetOf,
  andThen,
  unreadyOutage,
  withProgram,
  isPlaceholder,
  placeholderFor,
} from './values.ts';
import { confirm, fail, onAbsent, onChecked, onLoadEnded, onLoaded, onNotLoaded, onReported, onWorked } from './verdicts.ts';

/** Time for which a request that has replaced another is kept. Otherwise frequent writes would end each one before its response. */
const requestAgainMs = 1000;

/** @param failure why `offered` has failed in an earlier process */
export function begin<V extends Values>(offered: V, lastKnownGood: V | null, failure: Failure | null, nowMs: number): Instance<V> {
  return {
    program: loadingProgram(nowMs, false),
    current: placeholderFor(offered),
    started: null,
    isEnvironmentOnTrial: false,
    offered,
    lastKnownGood,
    probation: null,
    knownBad: failure === null ? null : { values: offered, failure, isInDoubt: false },
    origin: null,
    outage: null,
    downSinceMs: null,
    hasWorked: false,
    permit: null,
    leaving: false,
  };
}

/** @throws InvariantError */
export function step<V extends Values>(state: Instance<V>, event: InstanceEvent<V>, nowMs: number, options: InstanceOptions): Step<V> {
  if (state.program.phase === 'ended') return [state, []];
  const context = { ...options, nowMs };
  const reacted = andThen(react(state, event, context), (next) => (isRunning(next) && !next.leaving ? advance(next, context) : [next, []]));
  assertInvariants(state, event, reacted, context);
  const [{ outage, current, leaving, program }, effects] = reacted;
  const after = { ...reacted[0], downSinceMs: outage?.failure === undefined ? null : (state.downSinceMs ?? nowMs) };
  const hasOutageChanged =
    outage?.status !== state.outage?.status || JSON.stringify(outage?.failure) !== JSON.stringify(state.outage?.failure);
  // This comes first, so that the cluster counts the instance before it gets its permit back.
  return hasOutageChanged && !leaving && program.phase !== 'ended'
    ? [after, [{ type: 'availability', values: current, outage }, ...effects]]
    : [after, effects];
}

function assertInvariants(
  before: Instance,
  { type: event }: InstanceEvent<Values>,
  [after, effects]: Step<Values>,
  context: Context,
): void {
  const check = (number: number, holds: boolean): void =>
    assert(holds, () => `instance: invariant ${number} is broken by ${event}, with the effects ${effects.map(({ type }) => type).join()}`);
  const needsNoPermit = isPlaceholder(before.current) || ['all-exited', 'outdated', 'overwritten'].includes(event);
  const hasPermit = before.permit !== null && (!awaitsPermit(before) || event === 'permitted');
  const maySwitch = context.unpaced === true || needsNoPermit || hasPermit || after.outage?.failure !== undefined;
  effects.forEach((effect) => {
    const { type } = effect;
    if (type === 'start') check(1, before.started === null || event === 'all-exited');
    if (type === 'stop' || type === 'reload') check(2, maySwitch);
    if (type === 'reload' || type === 'release') check(3, !isRunning(before) || !before.program.awaitsLoad || event === 'load-ended');
    if (type === 'start' || type === 'reload' || type === 'ask') check(4, !after.leaving);
    if (type === 'accept')
      check(5, (isRunning(before) && isProven(before.program)) || ['checked', 'time', 'worked', 'ended'].includes(event));
    if (type === 'reject' || type === 'abandon') check(7, effect.values.candidate !== undefined);
    if (type === 'failed') check(7, effect.values.candidate === undefined);
  });
  check(6, after.lastKnownGood?.candidate === undefined && after.origin?.ran.candidate === undefined);
}

/** Time at which the next `time` event is due; null if nothing waits for it. */
export function dueAtMs({ program, leaving, permit }: Instance, options: InstanceOptions): number | null {
  if (program.phase === 'stopping') return program.killAtMs;
  if (program.phase === 'ended' || leaving) return null;
  const { trial, settling } = program;
  const provenAtMs = !options.checked && trial.status === 'on-trial' ? trial.endMs : null;
  const times = [settling && settledAtMs(settling, options), provenAtMs, permit?.keptUntilMs ?? null].filter((at) => at !== null);
  return times.length === 0 ? null : Math.min(...times);
}

function react<V extends Values>(state: Instance<V>, event: InstanceEvent<V>, context: Context): Step<V> {
  const { program, permit } = state;
  if (event.type === 'permitted' && permit !== null && awaitsPermit(state))
    return [{ ...state, permit: { ...permit, state: 'granted' } }, []];
  if (program.phase === 'stopping') return whileStopping({ ...state, program }, event, context);
  return isRunning(state) ? whileRunning(state, event, context) : [state, []];
}

function whileRunning<V extends Values>(state: Running<V>, event: InstanceEvent<V>, context: Context): Step<V> {
  switch (event.type) {
    case 'begin':
      return isPlaceholder(state.offered) ? [state, []] : load(state, targetOf(state, context), context.starts, context);
    case 'offered':
      return [settle({ ...state, offered: event.values }, event.random, event.urgent === true, context), []];
    case 'outdated':
      return [withProgram({ ...state, current: placeholderFor(state.current) }, { settling: null }), []];
    case 'overwritten':
      return state.leaving || state.program.awaitsLoad ? [state, []] : load(state, state.current, false, context);
    case 'loaded':
      return onLoaded(state, context);
    case 'not-loaded':
      return onNotLoaded(state, event.failure, context);
    case 'load-ended':
      return [onLoadEnded(state, event.overdue, context), []];
    case 'absent':
      return [onAbsent(state, event.failure, context), []];
    case 'checked':
      return onChecked(state, event.health, event.isJoining === true, context);
    case 'reported':
      return [onReported(state, event.failure), []];
    case 'worked':
      return onWorked(state, event.values, event.isCurrent, context);
    case 'declined':
      return fail(state, event.failure, context);
    case 'shutdown':
      return onShutdown(state, event.failure, context);
    case 'last-check':
      // A program that has got its stop signal may be slow to respond.
      return leave(state, event.failure?.timedOut === true ? null : event.failure, context);
    case 'stays':
      return [onKeepsRunning(state, context), []];
    case 'ended':
      return onEnded(state, event.status, event.failure, context);
    case 'time':
      return [onTime(state, context), []];
    default:
      return [state, []];
  }
}

function whileStopping<V extends Values>(state: Instance<V, StoppingProgram>, event: InstanceEvent<V>, context: Context): Step<V> {
  const { program } = state;
  const changed = (change: Partial<StoppingProgram>): Instance<V> => ({ ...state, program: { ...program, ...change } });
  if (event.type === 'offered') return [{ ...state, offered: event.values }, []];
  if (event.type === 'shutdown') return [{ ...state, leaving: true }, [{ type: 'leave', failure: program.failure }]];
  if (event.type === 'draining') return [changed({ killAtMs: event.isOver ? context.nowMs + context.graceMs : null }), []];
  if (event.type === 'time' && context.nowMs >= (program.killAtMs ?? Infinity)) return [changed({ killAtMs: null }), [{ type: 'kill' }]];
  if (event.type === 'ended') return [changed({ exitCode: event.status }), []];
  if (event.type !== 'all-exited') return [state, []];
  if (state.leaving) return end(state, program.exitCode);
  const stopped = retreatBeforeStart(state, context);
  const target = targetOf(stopped, context);
  return andThen(claimPermit(stopped, target), (next) => load(next, target, true, context));
}

/** Delays the reaction to offered values. */
function settle<V extends Values>(state: Running<V>, random: number, urgent: boolean, context: Context): Running<V> {
  const { current, permit, program } = state;
  // Permits spread a rollback already, and the cluster knows of a return only once the instance has asked for one.
  const isReturning = context.unpaced !== true && current.candidate !== undefined && !haveSameCandidate(current, state.offered);
  // A permit that lay idle during the splay would hold up other instances.
  const isUrgent = urgent || isReturning || isFailing(state) || (permit !== null && permit.state !== 'used');
  const settling = { ...debounce(program.settling, context.nowMs, context, random), ...(isUrgent && { splayMs: 0 }) };
  return withProgram(state, { settling: isPlaceholder(current) || context.settleMs + context.splayMs === 0 ? null : settling });
}

function onTime<V extends Values>(state: Running<V>, context: Context): Running<V> {
  const { nowMs, checked } = context;
  const { program, permit, outage } = state;
  const settling = program.settling !== null && nowMs < settledAtMs(program.settling, context) ? program.settling : null;
  const next = withProgram(state, { trial: checked ? program.trial : provenAt(program.trial, nowMs), settling });
  return {
    ...next,
    outage: !checked && isProven(next.program) && outage?.failure === undefined ? null : outage,
    permit: permit !== null && nowMs >= (permit.keptUntilMs ?? Infinity) ? { ...permit, keptUntilMs: undefined } : permit,
  };
}

/** Draws the consequences of the state, whichever event has led to it. */
function advance<V extends Values>(state: Running<V>, context: Context): Step<V> {
  const confirmed = andThen(adoptTarget(state, context), (next) => confirm(next, context));
  return andThen(confirmed, (next) => switchToTarget(retreat(next), context));
}

/** If the program would get what it has, it is up to date without a switch. */
function adoptTarget<V extends Values>(state: Running<V>, context: Context): RunningStep<V> {
  const target = targetOf(state, context);
  if (needsSwitch(state, target, context)) return [state, []];
  const { current, permit, program } = state;
  const trial = current === target ? program.trial : unaccepted(program);
  const isWithdrawn = permit !== null && !hasUsedPermit(state);
  const next: Running<V> = {
    ...withProgram(state, { trial, settling: null }),
    current: target,
    // Values that are on trial keep their permit, or another instance would try them meanwhile.
    permit: isWithdrawn ? null : permit?.state === 'extending' ? { values: target, state: 'used' } : permit,
    isEnvironmentOnTrial: state.isEnvironmentOnTrial && target.candidate !== undefined,
    // A return that changes nothing cures nothing, so it must not keep a fix away.
    origin: trial.status === 'failed' && target.candidate === undefined ? null : originAfter(state, target, context),
  };
  const adopted: RunningStep<V> = [next, isWithdrawn ? [{ type: 'cancel' }] : []];
  if (trial.status !== 'failed' || target.candidate === undefined) return adopted;
  // The program is failing with what the candidate would give it.
  const rejected = andThen(adopted, () => fail(withProgram(next, { trial: trial.from }), trial.failure, context));
  return andThen(rejected, (after) => adoptTarget(after, context));
}

/** Requests the permit, or begins the switch. */
function switchToTarget<V extends Values>(state: Running<V>, context: Context): Step<V> {
  const { permit, current, program } = state;
  const newest = targetOf(state, context);
  if (program.settling !== null || program.awaitsLoad || !needsSwitch(state, newest, context)) return [state, []];
  const isPaced = !isPlaceholder(current) && context.unpaced !== true;
  // A start may be cut short once, for a fix. Otherwise frequent writes would never let it end.
  const finishesStart =
    permit?.isReused === true && state.outage?.status !== 'failing' && (current.candidate ?? newest.candidate) === undefined;
  const shouldWait = isPaced && (!isFailing(state) || finishesStart);
  const target = shouldWait && permit?.keptUntilMs !== undefined && haveSameCandidate(permit.values, newest) ? permit.values : newest;
  if (shouldWait && permit?.values !== target) {
    const keptUntilMs = awaitsPermit(state) ? context.nowMs + requestAgainMs : undefined;
    const asked = { values: target, state: hasUsedPermit(state) && isLoaded(program) ? 'extending' : 'asked', keptUntilMs } as const;
    return [{ ...state, permit: { ...permit, ...asked } }, [{ type: 'ask', from: current, to: target, failing: false }]];
  }
  if (shouldWait && awaitsPermit(state)) return [state, []];
  return andThen(isPaced ? claimPermit(state, target) : [state, []], (claimed) => {
    if (!needsStart(claimed, target, context)) return load(claimed, target, false, context);
    const outage = context.checked ? unreadyOutage(claimed, undefined) : claimed.outage;
    return [{ ...stopping(claimed, 0, context), outage }, [{ type: 'stop' }]];
  });
}

/** Counts as switching from now on. A program that does not serve asks for the permit only to be counted. */
function claimPermit<V extends Values, P extends Program>(state: Instance<V, P>, target: V): Step<V, P> {
  const { permit, knownBad, lastKnownGood, current } = state;
  if (permit === null && knownBad !== null && target === lastKnownGood && current.candidate === undefined) return [state, []];
  const hasPermit = permit?.values === target && !awaitsPermit(state);
  const isReused = permit?.isReused === true || (hasUsedPermit(state) && !hasPermit && current.candidate === undefined);
  const claimed = { ...state, permit: { values: target, state: 'used', isReused } } as const;
  return [claimed, hasPermit ? [] : [{ type: 'ask', from: current, to: target, failing: true }]];
}

function load<V extends Values>(state: Instance<V>, values: V, isStart: boolean, context: Context): Step<V> {
  const { current } = state;
  const last = isRunning(state) ? state.program : null;
  const keepsChecks = context.keepsChecks === true && values.candidate !== undefined && haveSameCandidate(current, values);
  const fresh = loadingProgram(context.nowMs, !isStart && context.minUptimeMs > 0);
  const program = keepsChecks && last !== null ? { ...last, trial: reopened(last, context.checked), overdue: null, settling: null } : fresh;
  const next: Running<V> = {
    ...state,
    program: { ...program, awaitsLoad: context.awaitsLoads === true, unproven: last?.unproven ?? null },
    current: values,
    started: isStart ? (values.mix?.started ?? values) : state.started,
    isEnvironmentOnTrial: isStart ? values.candidate !== undefined : state.isEnvironmentOnTrial,
    origin: originAfter(state, values, context),
    outage: outageWith(state, values, context.nowMs),
  };
  return [next, [{ type: isStart ? 'start' : 'reload', values, isNew: hasNewValues(next), fallback: fallbackCause(next), keepsChecks }]];
}
