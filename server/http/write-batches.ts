/**
 * Holds writes of entries for a few iterations of the event loop, and lets them go on together. One wait serves two purposes:
 *
 * - The event loop reads the end of a connection that lies right behind its request (`closed-connection.ts`).
 * - Writes that arrive between reads share an append, which costs each node as much as several writes (docs/internals/adr/0028).
 *
 * An iteration takes as long as its requests, so a node that has nothing else to do hardly waits.
 */
import { setImmediate } from 'node:timers/promises';

/** Immediates that every write waits for. The event loop reads its connections between two of them, but not always before the first. */
const WAITS_MIN = 2;
/** Immediates that a write waits for at most, if it is not alone. */
export const WAITS_MAX = 7;
/** Number of writes for which an append is worthwhile without more. */
export const FULL_BATCH = 32;

interface HeldWrite {
  /** Number of immediates that had passed when it came. */
  readonly since: number;
  readonly release: () => void;
}

export class WriteBatches {
  /** Oldest first. */
  readonly #held: HeldWrite[] = [];
  #immediates = 0;

  /** Resolves together with the other writes of a batch, in the order of their arrival. */
  join(): Promise<void> {
    return new Promise((release) => {
      if (this.#held.push({ since: this.#immediates, release }) === 1) void this.#run();
    });
  }

  async #run(): Promise<void> {
    while (this.#held.length > 0) {
      await setImmediate();
      this.#immediates += 1;
      const ready = this.#countWaited(WAITS_MIN);
      const isDue = this.#held.length === 1 || ready >= FULL_BATCH || this.#countWaited(WAITS_MAX) > 0;
      if (isDue) for (const { release } of this.#held.splice(0, ready)) release();
    }
  }

  #countWaited(immediates: number): number {
    return this.#held.findLastIndex(({ since }) => this.#immediates - since >= immediates) + 1;
  }
}
