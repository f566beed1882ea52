/** Joins the caller's signal and the time limits of a call into one signal. */
import { ConfmanError } from '../errors.ts';
import { onAbort } from '../../kernel/on-abort.ts';
import { type Environment, pause } from '../environment.ts';
import { latencyText } from '../../kernel/duration-text.ts';

export interface Deadline {
  readonly signal: AbortSignal;
  readonly remainingMs: () => number;
  /** Returns the error to throw: `aborted` if the caller has ended the call, or `deadline` if its time is over. */
  readonly error: (cause: unknown) => ConfmanError;
  /** Records progress, so that the limit on silence starts anew. */
  readonly renew: () => void;
  /** Releases the timer and the listener. Must always be called. */
  readonly close: () => void;
}

/** The time for a whole call, and the longest time without progress. Each is `Infinity` if there is none. */
export type Limits = number | { readonly totalMs: number; readonly silenceMs: number };

/** @param limits a number is the time for the whole call @param closed the lifetime of the client */
export function startDeadline(
  environment: Environment,
  limits: Limits,
  callerSignal: AbortSignal | undefined,
  closed?: AbortSignal,
): Deadline {
  const { totalMs, silenceMs } = typeof limits === 'number' ? { totalMs: limits, silenceMs: Infinity } : limits;
  const controller = new AbortController();
  const startedMs = environment.now();
  let endsAtMs = Infinity;
  let expiredMs: number | null = null;
  let cancelTimer: (() => void) | null = null;
  const expiry = (limitMs: number, cause?: unknown): ConfmanError =>
    new ConfmanError('deadline', `no response within ${latencyText(limitMs)}`, { retryable: true, cause });
  const startTimer = (nowMs: number): void => {
    const leftMs = totalMs - (nowMs - startedMs);
    const ms = Math.min(leftMs, silenceMs);
    endsAtMs = nowMs + ms;
    if (!Number.isFinite(ms)) return;
    cancelTimer = environment.after(Math.max(0, ms), () => {
      expiredMs = silenceMs < leftMs ? silenceMs : totalMs;
      controller.abort(expiry(expiredMs));
    });
  };
  startTimer(startedMs);
  const release = callerSignal === undefined ? null : onAbort(callerSignal, () => controller.abort(callerSignal.reason));
  const releaseClient = closed === undefined ? null : onAbort(closed, () => controller.abort(closed.reason));
  return {
    signal: controller.signal,
    remainingMs: () => endsAtMs - environment.now(),
    error: (cause) =>
      expiredMs === null
        ? new ConfmanError('aborted', closed?.aborted === true ? 'the client is closed' : 'the caller ended the call', { cause })
        : expiry(expiredMs, cause),
    renew: () => {
      if (silenceMs === Infinity || cancelTimer === null) return;
      cancelTimer();
      startTimer(environment.now());
    },
    close: () => {
      cancelTimer?.();
      cancelTimer = null;
      release?.();
      releaseClient?.();
    },
  };
}

/** Resolves after `ms`, or rejects with the error of the deadline when that ends first. */
export function pauseWithin(environment: Environment, ms: number, deadline: Deadline): Promise<void> {
  return pause(environment, ms, deadline.signal).catch((cause: unknown) => {
    throw deadline.error(cause);
  });
}
