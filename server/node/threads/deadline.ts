import { ReplicaUnavailableError, type WaitOptions } from '../../engine/types.ts';

/** Extra time for the consensus thread beyond the caller's deadline, because its response says more than a timeout here. */
const GRACE_MS = 250;

/** Ends the wait for the consensus thread at the caller's deadline, or when the caller gives up. */
export function withDeadline<T>(
  pending: Promise<T>,
  options: WaitOptions,
  ifTimedOut: T,
  ifStopping: T,
  ifAborted: T = ifTimedOut,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const finish = (value: T): void => {
      clearTimeout(timer);
      options.signal?.removeEventListener('abort', onAbort);
      resolve(value);
    };
    const onAbort = (): void => finish(ifAborted);
    const timer = setTimeout(() => finish(ifTimedOut), options.timeoutMs + GRACE_MS);
    options.signal?.addEventListener('abort', onAbort, { once: true });
    pending.then(finish, (error: unknown) => {
      if (error instanceof ReplicaUnavailableError) return finish(ifStopping);
      clearTimeout(timer);
      return reject(error instanceof Error ? error : new Error(String(error)));
    });
  });
}
