/** Evaluates a program by the results of its health check since it last switched to other values. Pure: the time is an argument. */
import { HEALTH_FAILURES_MAX } from '../../contract/rollouts.ts';

export interface Health<Cause> {
  /** `starting` until the first pass, and `failing` while there are too few failures for `failed`. A pass always leads to `passing`. */
  readonly verdict: 'starting' | 'passing' | 'failing' | 'failed';
  /** Why the latest check failed; null if it passed, or none has run. */
  readonly cause: Cause | null;
  /** Consecutive failed checks. */
  readonly failures: number;
  /** Time until which failed checks are put down to the start; null after the first pass. */
  readonly startupEndMs: number | null;
}

/** @param startupMs time that the program has for its first pass */
export function beginHealth(nowMs: number, startupMs: number): Health<never> {
  return { verdict: 'starting', cause: null, failures: 0, startupEndMs: nowMs + startupMs };
}

/** @param cause null if the check has passed */
export function afterCheck<Cause>(health: Health<Cause>, cause: Cause | null, nowMs: number): Health<Cause> {
  if (cause === null) return { verdict: 'passing', cause, failures: 0, startupEndMs: null };
  const { startupEndMs } = health;
  const failures = health.failures + 1;
  const hasFailed = failures >= HEALTH_FAILURES_MAX && nowMs >= (startupEndMs ?? nowMs);
  return { verdict: hasFailed ? 'failed' : startupEndMs === null ? 'failing' : 'starting', cause, failures, startupEndMs };
}
