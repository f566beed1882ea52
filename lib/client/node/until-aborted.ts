/** Aborts a request that has no connection yet. The HTTP clients of Node.js react to a signal only once a request has a connection. */
import { onAbort } from '../../kernel/on-abort.ts';
import { abortError } from '../environment.ts';

/**
 * Resolves as `pending` does, or rejects as soon as the signal aborts.
 *
 * @param dispose releases the value of `pending` if it arrives after the abort
 */
export async function untilAborted<T>(signal: AbortSignal, pending: Promise<T>, dispose: (value: T) => void): Promise<T> {
  let release = (): void => undefined;
  const aborted = new Promise<never>((_, reject) => {
    release = onAbort(signal, () => reject(abortError(signal)));
  });
  try {
    return await Promise.race([pending, aborted]);
  } catch (error) {
    // If `pending` fails after the abort, there is nothing to release.
    pending.then(dispose).catch(() => undefined);
    throw error;
  } finally {
    release();
  }
}
