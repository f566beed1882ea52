import { ConfmanError } from '../../../lib/client/errors.ts';
import type { Problem } from '../../../lib/contract/schemas/problem.ts';
import { BEHIND_CODES, isBehind } from '../queries/retry.ts';

/** Failure of a read in the server's first render, which the server passes to the browser. */
export interface FirstFailure {
  readonly code: string;
  readonly message: string;
  readonly problem: Problem | null;
}

export interface ReadState {
  /**
   * Latest response of a node that has not reached the version that this browser has seen; null if no read is waiting. The read is retried
   * without limit.
   */
  readonly waiting: Problem | null;
  /** Failure of a read that has ended, or that will not succeed by waiting; null if there is none. */
  readonly failure: FirstFailure | null;
}

/** State of a query. These fields are part of TanStack Query's result. */
export interface QueryView {
  readonly data: unknown;
  readonly error: Error | null;
  readonly failureReason: Error | null;
  readonly fetchStatus: 'fetching' | 'paused' | 'idle';
}

/**
 * Returns the state of a read, which a page shows beside its data. Until the browser has a response to its own first attempt, the server's
 * failure explains why there is no data. Therefore the first render after a refresh already shows that a node is behind.
 */
export function readState(query: QueryView, firstFailure: FirstFailure | null): ReadState {
  const { data, error, failureReason, fetchStatus } = query;
  if (fetchStatus === 'fetching' && isBehind(failureReason)) return { waiting: (failureReason as ConfmanError).problem, failure: null };
  if (error !== null) return { waiting: null, failure: failureOf(error) };
  if (data !== undefined || firstFailure === null) return { waiting: null, failure: null };
  if (BEHIND_CODES.has(firstFailure.code)) return { waiting: firstFailure.problem, failure: null };
  if (firstFailure.code === 'encryption-key-missing') return { waiting: null, failure: firstFailure };
  // If the failure may be temporary, the browser tries again first. Otherwise it is shown at once.
  return { waiting: null, failure: firstFailure.problem !== null && !firstFailure.problem.retryable ? firstFailure : null };
}

function failureOf(error: Error): FirstFailure {
  if (error instanceof ConfmanError) return { code: error.code, message: error.message, problem: error.problem };
  return { code: 'unknown', message: error.message, problem: null };
}
