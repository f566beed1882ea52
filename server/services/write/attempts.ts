import type { WriteCall } from '../call.ts';

/**
 * The call with an idempotency key for one attempt. A refusal is stored as a result too, so an attempt after it needs a key of its own,
 * which must be the same when the request is repeated.
 */
export function callForAttempt(call: WriteCall, attempt: number): WriteCall {
  const { idempotencyKey } = call.write;
  if (idempotencyKey === null || attempt === 1) return call;
  return { ...call, write: { ...call.write, idempotencyKey: `${idempotencyKey}~${attempt}` } };
}
