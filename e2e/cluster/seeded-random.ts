/** Pseudo-random numbers, which are the same for the same seed. A failed run can be repeated with them, as far as processes allow. */
export class SeededRandom {
  readonly seed: number;
  #state: number;

  /** @param seed by default the value of `CONFMAN_FAULT_SEED`, which repeats a run, or else a random number */
  constructor(seed: number = Number(process.env['CONFMAN_FAULT_SEED'] ?? Math.floor(Math.random() * 2 ** 31))) {
    this.seed = seed;
    this.#state = seed | 0;
  }

  /** Returns a number n with 0 <= n < max (mulberry32). */
  below(max: number): number {
    this.#state = (this.#state + 0x6d2b79f5) | 0;
    let bits = Math.imul(this.#state ^ (this.#state >>> 15), 1 | this.#state);
    bits = (bits + Math.imul(bits ^ (bits >>> 7), 61 | bits)) ^ bits;
    return Math.floor((((bits ^ (bits >>> 14)) >>> 0) / 2 ** 32) * max);
  }

  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T;
  }
}
