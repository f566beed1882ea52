/**
 * Decides when `run` starts, restarts and ends its program. This is a pure machine, which gets events and the time, and returns effects.
 * There is at most one program. A new one starts only when no process of the old one is left, and gets all changes made until then.
 */
import { debounce, settledAtMs } from '../subscription/debounce.ts';
import type { DebounceOptions, Debounce } from '../subscription/debounce.ts';

export interface SupervisorOptions extends DebounceOptions {
  /** Time that the old program has to end after SIGTERM. */
  readonly graceMs: number;
  /** Time for which the program has to run with new values before they count as working. */
  readonly minUptimeMs: number;
  /** Whether the program gets a signal when its files have changed, instead of being restarted. */
  readonly signals: boolean;
}

/** Settings in the form in which a program gets them. Equal texts mean equal settings. */
export interface Wanted {
  readonly environment: string;
  readonly files: string;
  /** The published settings, if these contain the candidate of a rollout. */
  readonly fallback?: this | undefined;
}

export interface Supervisor<W extends Wanted> {
  readonly phase: 'running' | 'stopping' | 'ended';
  /** Settings that the program has now. */
  readonly has: W;
  readonly wants: W;
  readonly settling: Debounce | null;
  /** Time at which the remaining processes of the old program are killed. */
  readonly killAtMs: number | null;
  /** Time at which `has` will count as working; `accepted` once it does, and `never` if its files could not be written. */
  readonly acceptAtMs: number | 'accepted' | 'never';
  /** Whether somebody has told the program to end. It is not restarted then. */
  readonly leaving: boolean;
  /** Exit code of the program. */
  readonly status: number;
}

export type SupervisorEvent<W extends Wanted> =
  /** New settings have arrived. `random` is uniform in [0, 1). `urgent` ones are not splayed. */
  | { readonly type: 'wanted'; readonly wanted: W; readonly random: number; readonly urgent?: boolean }
  | { readonly type: 'time' }
  | { readonly type: 'told-to-end' }
  /** The program itself has ended. Processes that it has started may still run. */
  | { readonly type: 'ended'; readonly status: number }
  /** The files of `has` could not be written. */
  | { readonly type: 'not-written' }
  /** No process of the program runs any more. This comes only after `stop` or `drain`, and after `ended`. */
  | { readonly type: 'gone' };

export type SupervisorEffect<W extends Wanted> =
  | { readonly type: 'start'; readonly wanted: W }
  /** Write the files, and then signal the program. */
  | { readonly type: 'tell'; readonly wanted: W }
  /** Send SIGTERM to all processes of the program, and report `gone` once none of them runs. */
  | { readonly type: 'stop' }
  /** Report `gone` once no process of the program runs. */
  | { readonly type: 'drain' }
  /** The program works with these values. */
  | { readonly type: 'accept'; readonly wanted: W }
  /** The program has ended while it had a candidate. */
  | { readonly type: 'reject'; readonly wanted: W }
  | { readonly type: 'kill' }
  | { readonly type: 'exit'; readonly status: number };

export type Step<W extends Wanted> = readonly [Supervisor<W>, readonly SupervisorEffect<W>[]];

export function begin<W extends Wanted>(wanted: W, nowMs: number, { minUptimeMs }: SupervisorOptions): Step<W> {
  const state = { phase: 'running', has: wanted, wants: wanted, settling: null, killAtMs: null, leaving: false, status: 0 } as const;
  return [{ ...state, acceptAtMs: nowMs + minUptimeMs }, [{ type: 'start', wanted }]];
}

export function step<W extends Wanted>(
  state: Supervisor<W>,
  event: SupervisorEvent<W>,
  nowMs: number,
  options: SupervisorOptions,
): Step<W> {
  if (state.phase === 'ended') return [state, []];
  switch (event.type) {
    case 'wanted': {
      const { wanted } = event;
      const settling = event.urgent === true ? debounce(null, nowMs, options, 0) : debounce(state.settling, nowMs, options, event.random);
      if (differs(state.has, wanted, options)) return [{ ...state, wants: wanted, settling }, []];
      // The program would get what it has, so it is up to date without a restart.
      const isProven = state.phase === 'running' && state.acceptAtMs === 'accepted';
      return [{ ...state, has: wanted, wants: wanted, settling: null }, isProven ? [{ type: 'accept', wanted }] : []];
    }
    case 'told-to-end':
      return [{ ...state, leaving: true }, []];
    case 'not-written':
      return [{ ...state, has: { ...state.has, files: '' }, acceptAtMs: 'never' }, []];
    case 'ended':
      return state.phase === 'running' ? onEnded(state, event.status, nowMs, options) : [{ ...state, status: event.status }, []];
    case 'gone': {
      if (state.phase !== 'stopping') return [state, []];
      if (state.leaving) return end(state, state.status);
      return begin(state.wants, nowMs, options);
    }
    case 'time':
      return onTime(state, nowMs, options);
  }
}

/** Time at which the next `time` event is due; null if nothing waits for it. */
export function dueAtMs<W extends Wanted>(
  { phase, settling, killAtMs, leaving, acceptAtMs }: Supervisor<W>,
  options: SupervisorOptions,
): number | null {
  if (phase === 'stopping') return killAtMs;
  if (phase === 'ended' || leaving) return null;
  const times = [settling === null ? null : settledAtMs(settling, options), acceptAtMs].filter((at) => typeof at === 'number');
  return times.length === 0 ? null : Math.min(...times);
}

/** The program has ended without a restart. After a shutdown signal, the processes that it has started get the grace period. */
function onEnded<W extends Wanted>(state: Supervisor<W>, status: number, nowMs: number, { graceMs }: SupervisorOptions): Step<W> {
  const { has, wants } = state;
  if (has.fallback !== undefined && !state.leaving) {
    const recovering = { phase: 'stopping', wants: wants.fallback ?? wants, settling: null, status, killAtMs: nowMs + graceMs } as const;
    return [{ ...state, ...recovering }, [{ type: 'reject', wanted: has }, { type: 'stop' }]];
  }
  const [after, effects]: Step<W> = state.leaving
    ? [{ ...state, phase: 'stopping', status, killAtMs: nowMs + graceMs }, [{ type: 'drain' }]]
    : end(state, status);
  return [after, status === 0 && typeof state.acceptAtMs === 'number' ? [{ type: 'accept', wanted: state.has }, ...effects] : effects];
}

function onTime<W extends Wanted>(state: Supervisor<W>, nowMs: number, options: SupervisorOptions): Step<W> {
  const due = dueAtMs(state, options);
  if (due === null || nowMs < due) return [state, []];
  if (state.phase === 'stopping') return [{ ...state, killAtMs: null }, [{ type: 'kill' }]];
  if (due === state.acceptAtMs) return [{ ...state, acceptAtMs: 'accepted' }, [{ type: 'accept', wanted: state.has }]];
  const { wants } = state;
  if (options.signals)
    return [{ ...state, has: wants, settling: null, acceptAtMs: nowMs + options.minUptimeMs }, [{ type: 'tell', wanted: wants }]];
  return [{ ...state, phase: 'stopping', settling: null, killAtMs: nowMs + options.graceMs }, [{ type: 'stop' }]];
}

/**
 * Whether the program needs other settings. If it is only signalled, its environment does not count, because that cannot change while it
 * runs.
 */
function differs(has: Wanted, wants: Wanted, { signals }: SupervisorOptions): boolean {
  return has.files !== wants.files || (!signals && has.environment !== wants.environment);
}

function end<W extends Wanted>(state: Supervisor<W>, status: number): Step<W> {
  return [{ ...state, phase: 'ended', settling: null, killAtMs: null, status }, [{ type: 'exit', status }]];
}
