/** Lets many callers wait until their conditions hold. Every condition is checked again when the gate opens. */
import type { Timers } from '../timers.ts';

interface Waiter {
  readonly condition: () => boolean;
  readonly wake: (isMet: boolean) => void;
}

export class Gate {
  readonly #waiters = new Set<Waiter>();
  readonly #timers: Timers;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Checks all conditions again, because something has changed. */
  open(): void {
    for (const waiter of this.#waiters) {
      if (waiter.condition()) waiter.wake(true);
    }
  }

  /** Waits for the condition. @returns whether it held before the time was up or the signal was aborted */
  async until(
    condition: () => boolean,
    { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal?: AbortSignal | undefined },
  ): Promise<boolean> {
    if (condition()) return true;
    if (signal?.aborted === true || timeoutMs <= 0) return false;
    return new Promise<boolean>((resolve) => {
      const cancelTimer = this.#timers.after(timeoutMs, () => waiter.wake(false));
      const onAbort = (): void => waiter.wake(false);
      const waiter: Waiter = {
        condition,
        wake: (isMet) => {
          cancelTimer();
          this.#waiters.delete(waiter);
          signal?.removeEventListener('abort', onAbort);
          resolve(isMet);
        },
      };
      this.#waiters.add(waiter);
      signal?.addEventListener('abort', onAbort);
    });
  }
}
