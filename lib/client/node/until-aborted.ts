/** Aborts a request that has no connection yet. The HTTP clients of Node.js react to a signal only once a request has a connection. */
import { onAbort } from '../../kernel/on-abort.ts';

/**
 * Resolves as `pending` does, or rejects as soon as the signal aborts.
 *
 * @param dispose releases the value of `pending` if it arrives after the abort
 */
export async function untilAborted<T>(signal: AbortSignal, pending: Promise<T>, dispose: (value: T) => void): Promise<T> {
  let release = (): void => undefined;
  const aborted = new Promise<never>((_, reject) => {
    release = onAbort(signal, () =>
      reject(signal.reason instanceof Error ? signal.reason : new Error('aborted', { cause: signal.reason })),
    );
  });
  try {
    return await Promise.race([pending, aborted]);
  } catch (error) {
    void discard(pending, dispose);
    throw error;
  } finally {
    release();
  }
}

async function discard<T>(pending: Promise<T>, dispose: (value: T) => void): Promise<void> {
  try {
    dispose(await pending);
  } catch {
    // If `pending` fails after the abort, there is nothing to release.
  }
}
