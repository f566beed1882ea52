/**
 * Listens to signals that many calls share. One listener serves all calls, because Node.js reports many listeners as a leak. Unlike with
 * `AbortSignal.any`, a signal that outlives a call keeps no memory of it.
 */

const callbacks = new WeakMap<AbortSignal, Set<() => void>>();

/**
 * Calls back once when the signal aborts, or at once if it has been aborted already.
 *
 * @returns a function that stops listening; it must always be called
 */
export function onAbort(signal: AbortSignal, callback: () => void): () => void {
  if (signal.aborted) {
    callback();
    return () => undefined;
  }
  let waiting = callbacks.get(signal);
  if (waiting === undefined) {
    const listeners = new Set<() => void>();
    waiting = listeners;
    callbacks.set(signal, listeners);
    signal.addEventListener(
      'abort',
      () => {
        for (const waiter of listeners) waiter();
        listeners.clear();
      },
      { once: true },
    );
  }
  const wrapper = (): void => {
    callback();
  };
  const listeners = waiting;
  listeners.add(wrapper);
  return () => {
    listeners.delete(wrapper);
  };
}

/**
 * Number of calls that listen to a signal through `onAbort`.
 *
 * @internal for tests of leaks
 */
export function listenerCount(signal: AbortSignal): number {
  return callbacks.get(signal)?.size ?? 0;
}

/** A signal for one call. It also aborts when one of several other signals does. */
export interface LinkedSignal {
  readonly signal: AbortSignal;
  /** Aborts only this signal. */
  abort(): void;
  /** Stops listening to the other signals. Must be called unless this signal has aborted. */
  release(): void;
}

/** Combines signals like `AbortSignal.any`, for calls that end before the signals do. */
export function linkedSignal(...others: readonly AbortSignal[]): LinkedSignal {
  const controller = new AbortController();
  const stops: (() => void)[] = [];
  const release = (): void => {
    for (const stop of stops.splice(0)) stop();
  };
  const abort = (): void => {
    release();
    controller.abort();
  };
  for (const other of others) stops.push(onAbort(other, abort));
  if (controller.signal.aborted) release();
  return { signal: controller.signal, abort, release };
}
