/** Timers on the monotonic clock. Tests supply their own, to let time pass without waiting. */
import { onAbort } from '../../lib/kernel/on-abort.ts';

export interface Timers {
  /** Calls back once after `ms`. It keeps no process alive. @returns a function that cancels the timer */
  readonly after: (ms: number, callback: () => void) => () => void;
}

export const SYSTEM_TIMERS: Timers = {
  after: (ms, callback) => {
    const timer = setTimeout(callback, ms).unref();
    return () => clearTimeout(timer);
  },
};

/** Resolves after `ms`, or as soon as the signal aborts. */
export async function sleep({ after }: Timers, ms: number, signal?: AbortSignal): Promise<void> {
  const releases: (() => void)[] = [];
  await new Promise<void>((resolve) => {
    releases.push(after(ms, resolve));
    if (signal !== undefined) releases.push(onAbort(signal, resolve));
  });
  for (const release of releases) release();
}
