import { systemEnvironment } from '../client/environment.ts';
import { isConfmanError } from '../client/errors.ts';
import { isRecorded, withoutRefusal } from '../client/transport/write-outcome.ts';

export type Idempotent = <T>(input: unknown, send: (options: { readonly idempotencyKey: string }) => Promise<T>) => Promise<T>;

/** Returns a function that sends a write. If that is retried with the same input, it keeps its idempotency key. */
export function createIdempotent(): Idempotent {
  let lastAttempt: { readonly input: string; readonly idempotencyKey: string; unknown?: Error } | null = null;
  return async (rawInput, send) => {
    const input = JSON.stringify(rawInput);
    const attempt = lastAttempt?.input === input ? lastAttempt : { input, idempotencyKey: systemEnvironment.uniqueId() };
    lastAttempt = attempt;
    try {
      const result = await send({ idempotencyKey: attempt.idempotencyKey });
      lastAttempt = null;
      return result;
    } catch (error) {
      if (!isConfmanError(error)) throw error;
      if (error.outcomeUnknown) attempt.unknown = error;
      if (error.outcomeUnknown || error.code === 'unauthenticated') throw error;
      // Only a refusal that the log has recorded says something about an earlier attempt.
      if (error.retryable) throw attempt.unknown ?? error;
      const isInDoubt = attempt.unknown !== undefined && !isRecorded(error);
      // A recorded refusal would be replayed with the same key. After a doubt, which is reported once, the key still prevents a second effect.
      lastAttempt = isInDoubt ? { input, idempotencyKey: attempt.idempotencyKey } : null;
      throw isInDoubt ? withoutRefusal(error) : error;
    }
  };
}
