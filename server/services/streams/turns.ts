/** Spreads work that many streams have at the same moment over iterations of the event loop, so that requests are served in between. */
import type { MonotonicMs } from '../../clock/clock.ts';

/** Time per iteration after which no further turn begins, and the most turns in one. */
const [ITERATION_MS, TURNS_MAX] = [2, 64];

export class Turns {
  readonly #monotonicMs: () => MonotonicMs;
  readonly #waiters = new Set<() => void>();
  #isScheduled = false;

  constructor(monotonicMs: () => MonotonicMs) {
    this.#monotonicMs = monotonicMs;
  }

  /** Resolves in the order of the calls. The turn lasts until the caller waits for anything but a promise that is settled. */
  async take(): Promise<void> {
    return new Promise((resolve) => {
      this.#waiters.add(resolve);
      this.#schedule();
    });
  }

  #schedule(): void {
    if (this.#isScheduled || this.#waiters.size === 0) return;
    this.#isScheduled = true;
    let endMs: number | null = null;
    // Promises are settled after each callback, so the next one sees how long the turn took.
    const begin = (): void => {
      const nowMs = this.#monotonicMs();
      endMs ??= nowMs + ITERATION_MS;
      const [next] = this.#waiters;
      if (next === undefined || nowMs >= endMs) return;
      this.#waiters.delete(next);
      next();
    };
    for (let left = Math.min(TURNS_MAX, this.#waiters.size); left > 0; left -= 1) setImmediate(begin);
    setImmediate(() => {
      this.#isScheduled = false;
      this.#schedule();
    });
  }
}
