/** The time of a test cluster. It passes as real time does, because requests cross real sockets, but a test can skip ahead. */
import type { MonotonicMs } from '../../clock/clock.ts';
import { SYSTEM_SOURCES, type Sources } from '../../services/settings.ts';

interface Timer {
  readonly dueMs: number;
  readonly callback: () => void;
  cancel: () => void;
}

export class TestClock implements Sources {
  /** How far the wall clock is ahead. */
  wallAheadMs = 0;
  readonly randomBytes = SYSTEM_SOURCES.randomBytes;
  readonly #timers = new Set<Timer>();
  #skippedMs = 0;
  #skipsUpToMs = -1;

  readonly wallMs = (): number => Date.now() + this.wallAheadMs;
  readonly monotonicMs = (): MonotonicMs => performance.now() + this.#skippedMs;

  readonly after = (ms: number, callback: () => void): (() => void) => {
    const timer: Timer = { dueMs: this.monotonicMs() + ms, callback, cancel: () => undefined };
    this.#timers.add(timer);
    if (ms <= this.#skipsUpToMs) this.skip(ms);
    else this.#arm(timer);
    return () => {
      timer.cancel();
      this.#timers.delete(timer);
    };
  };

  /** Advances the monotonic clock. Timers that become due fire in a later turn of the event loop. */
  skip(ms: number): void {
    this.#skippedMs += ms;
    for (const timer of [...this.#timers].toSorted((a, b) => a.dueMs - b.dueMs)) this.#arm(timer);
  }

  /** Runs work that is expected to time out. Meanwhile, each new timer of up to `msMax` is skipped. */
  async skippingWaits<T>(work: () => T | Promise<T>, msMax = Infinity): Promise<T> {
    this.#skipsUpToMs = msMax;
    try {
      return await work();
    } finally {
      this.#skipsUpToMs = -1;
    }
  }

  #arm(timer: Timer): void {
    timer.cancel();
    timer.cancel = SYSTEM_SOURCES.after(Math.max(0, timer.dueMs - this.monotonicMs()), () => {
      this.#timers.delete(timer);
      timer.callback();
    });
  }
}
