/** Decides whether a failed write may have taken effect, and gives a node the time to respond that it has not. Pure. */
import { UNKNOWN_OUTCOME } from '../../contract/problem-types.ts';
import { hasNeverConnected } from '../connection-errors.ts';
import { ConfmanError } from '../errors.ts';

/** Time that a node waits unless the request sets another. */
export const WAIT_MS_DEFAULT = 5000;
/** Minimum time for which a refused write is retried. An attempt that is cut off would turn the refusal into an unknown outcome. */
export const RETRY_MS_MIN = 250;
/** Maximum time that is left for a node's response to arrive. */
const RESPONSE_MS_MAX = 500;

/** Problems after which a write may have taken effect. All others are refusals. */
const UNKNOWN_OUTCOME_CODES = /^(?:write-outcome-unknown|transfer-timeout|internal-error)$/;

/** Returns the wait to request, so that the node responds before the call times out. Undefined stands for the node's default. */
export function waitWithin(remainingMs: number, requestedMs: number | undefined): number | undefined {
  const waitMs = Math.ceil(remainingMs - Math.min(RESPONSE_MS_MAX, remainingMs / 4));
  return waitMs > 0 && waitMs < (requestedMs ?? WAIT_MS_DEFAULT) ? waitMs : requestedMs;
}

export function mayHaveTakenEffect({ problem, code, status, cause }: ConfmanError): boolean {
  if (problem !== null) return UNKNOWN_OUTCOME_CODES.test(code);
  if (code === 'invalid-options') return false;
  // A success may be cut off, and a proxy may time out after it has passed the request on.
  if (status !== 0) return status < 300 || status === 408 || status >= 500;
  return !hasNeverConnected(cause);
}

/** Whether the log has stored a refusal under the request's idempotency key, so that every other attempt gets it too. */
export function isRecorded({ problem }: ConfmanError): boolean {
  return problem?.recorded === true;
}

/**
 * Returns the error of a write of which an attempt may take effect. It is never a refusal: that of one attempt says nothing about another,
 * which may arrive later, or may have caused it.
 *
 * @param ambiguous the error of that attempt; null if it was given up
 */
export function unknownOutcome(last: ConfmanError, ambiguous: ConfmanError | null): ConfmanError {
  const isRefusal = (last.problem !== null || !last.retryable) && !mayHaveTakenEffect(last);
  const error = isRefusal ? (last.retryable ? ambiguous : null) : last;
  if (error === null) return withoutRefusal(last);
  // The detail of the problem has advice for callers without this client.
  const problem = error.problem?.code === 'write-outcome-unknown' ? error.problem : null;
  const reason = problem === null ? error.message : (problem.reason ?? problem.detail);
  const message = problem?.partial === true ? reason : `${reason || error.message}; the change ${UNKNOWN_OUTCOME}`;
  return Object.assign(error, { message, outcomeUnknown: true });
}

/** Returns an unknown outcome in place of a refusal, which becomes its cause. */
export function withoutRefusal(refusal: ConfmanError): ConfmanError {
  const message = `the change ${UNKNOWN_OUTCOME}: one attempt has no known outcome, and another was refused (${refusal.message})`;
  const details = { retryable: true, requestId: refusal.requestId ?? undefined, cause: refusal };
  return Object.assign(new ConfmanError('write-outcome-unknown', message, details), { outcomeUnknown: true });
}
