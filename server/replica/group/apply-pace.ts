import type { Runtime } from '../../node/runtime.ts';

/** Shortest interval between two state transactions of a follower on which nobody waits. */
const INTERVAL_MS = 10;
/** Number of unapplied entries that ends the interval early. */
const ENTRIES_MAX = 64;
/** Time for which everything is applied at once after somebody has waited, because more reads are likely to follow. */
const PROMPT_MS = 1_000;

/**
 * Decides when a follower applies committed entries. Applying one costs nearly as much as applying five together, so a follower on which
 * nobody waits applies what has come together at intervals. The first entry after a pause is applied at once.
 */
export class ApplyPace {
  readonly #runtime: Pick<Runtime, 'monotonicMs' | 'after'>;
  readonly #wake: () => void;
  #appliedAtMs = Number.NEGATIVE_INFINITY;
  #promptUntilMs = Number.NEGATIVE_INFINITY;
  /** Cancels the timer that entries wait for; null if none do. */
  #cancelTimer: (() => void) | null = null;

  /** @param wake called when entries have waited long enough */
  constructor(runtime: Pick<Runtime, 'monotonicMs' | 'after'>, wake: () => void) {
    this.#runtime = runtime;
    this.#wake = wake;
  }

  /** Whether committed entries wait for more to come. */
  get delaying(): boolean {
    return this.#cancelTimer !== null;
  }

  /** Notes that somebody on this node waits for an entry, or is likely to. */
  noteWaiter(): void {
    this.#promptUntilMs = this.#runtime.monotonicMs() + PROMPT_MS;
  }

  /** Whether this number of committed entries is to be left for later. If not, the caller applies them now. */
  shouldDelay(entries: number): boolean {
    const now = this.#runtime.monotonicMs();
    const isPrompt = now < this.#promptUntilMs || entries >= ENTRIES_MAX;
    const delayMs = isPrompt ? 0 : this.#appliedAtMs + INTERVAL_MS - now;
    if (delayMs <= 0) {
      this.endDelay();
      this.#appliedAtMs = now;
      return false;
    }
    this.#cancelTimer ??= this.#runtime.after(delayMs, () => {
      this.#cancelTimer = null;
      this.#wake();
    });
    return true;
  }

  /** Ends the delay, because entries are applied now. */
  endDelay(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }
}
