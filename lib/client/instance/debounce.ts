/** Decides when to react to changes that follow each other closely: once, after the last of them. */

export interface DebounceOptions {
  /** Time without a change after which the changes have settled. */
  readonly settleMs: number;
  /** Upper limit of a random delay, so that a fleet of programs does not react all at once. */
  readonly splayMs: number;
}

/** Times of changes that have not been acted on yet. */
export interface Debounce {
  readonly firstMs: number;
  readonly lastMs: number;
  readonly splayMs: number;
}

/** Maximum number of periods of `settleMs` before changes are acted on, even if they never stop. */
const settlesMax = 4;

/** Adds a change. @param random uniform in [0, 1) */
export function debounce(before: Debounce | null, nowMs: number, options: DebounceOptions, random: number): Debounce {
  return before === null ? { firstMs: nowMs, lastMs: nowMs, splayMs: options.splayMs * random } : { ...before, lastMs: nowMs };
}

export function settledAtMs({ firstMs, lastMs, splayMs }: Debounce, { settleMs }: DebounceOptions): number {
  return Math.min(lastMs + settleMs, firstMs + settlesMax * settleMs) + splayMs;
}
