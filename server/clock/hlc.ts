/**
 * Hybrid logical clock (Kulkarni et al. 2014). Pure: the wall clock is an argument.
 *
 * A value consists of 48-bit milliseconds and a 16-bit counter. Only leaders make stamps, and every node merges the values that it
 * receives.
 */
import type { WallMs } from './clock.ts';

export interface ClockValue {
  /** Milliseconds, from 0 to 2^48-1. */
  readonly ms: number;
  /** Counter, from 0 to 65535. When it overflows, the milliseconds increase. */
  readonly counter: number;
}

const COUNTER_MAX = 0xffff;
const MS_MAX = 2 ** 48 - 1;

export const CLOCK_ZERO: ClockValue = { ms: 0, counter: 0 };

export function compareClock(a: ClockValue, b: ClockValue): number {
  return a.ms - b.ms || a.counter - b.counter;
}

function laterOf(a: ClockValue, b: ClockValue): ClockValue {
  return compareClock(a, b) >= 0 ? a : b;
}

/** Returns the smallest value above `value`. */
export function successor(value: ClockValue): ClockValue {
  return value.counter < COUNTER_MAX ? { ms: value.ms, counter: value.counter + 1 } : { ms: value.ms + 1, counter: 0 };
}

/** Formats a value as `{13 digits ms}-{4 hex counter}-{node id}`. Such texts sort by clock value, then by node. */
export function formatClock(value: ClockValue, node: string): string {
  return `${String(value.ms).padStart(13, '0')}-${value.counter.toString(16).padStart(4, '0')}-${node}`;
}

const CLOCK_PATTERN = /^(\d{13,15})-([0-9a-f]{4})-(.{1,64})$/;

/** Parses the text of a clock value. @returns null if the text is not one */
export function parseClock(text: string): (ClockValue & { readonly node: string }) | null {
  const match = CLOCK_PATTERN.exec(text);
  if (match === null) return null;
  const ms = Number(match[1]);
  if (ms > MS_MAX) return null;
  return { ms, counter: Number.parseInt(match[2] as string, 16), node: match[3] as string };
}

/** Result of merging a value that came from another node or a client. */
export type MergeOutcome = 'behind' | 'taken' | 'taken-ahead' | 'ignored';

export interface ClockLimits {
  /** How far a merged value may be ahead of the wall clock before it is reported. */
  readonly warnMs: number;
  /** How far a value may be ahead of the wall clock before it is ignored, so that one wrong clock does not affect the whole cluster. */
  readonly maxMs: number;
}

export const CLOCK_LIMITS: ClockLimits = { warnMs: 500, maxMs: 60_000 };

/** The clock of one node. Invariant: `last` never decreases. */
export class HybridClock {
  #last: ClockValue = CLOCK_ZERO;
  /**
   * Lower bound of all stamps. It is kept apart from `last`, because nobody has seen it yet and it would make the clock appear to be ahead.
   */
  readonly #start: ClockValue;
  readonly #limits: ClockLimits;

  /** @param start at least every value that this node gave out before it was restarted */
  constructor(start: ClockValue = CLOCK_ZERO, limits: ClockLimits = CLOCK_LIMITS) {
    this.#start = start;
    this.#limits = limits;
  }

  get last(): ClockValue {
    return this.#last;
  }

  /**
   * Returns a new stamp: not below the wall clock, above every value given out or merged before, and above `floor`. `floor` is the last
   * stamp in the group's log and is accepted however far ahead it is.
   */
  stamp(wallMs: WallMs, floor: ClockValue = CLOCK_ZERO): ClockValue {
    const wall = { ms: Math.max(0, Math.floor(wallMs)), counter: 0 };
    const lowerBound = laterOf(laterOf(this.#last, this.#start), floor);
    this.#last = compareClock(wall, lowerBound) > 0 ? wall : successor(lowerBound);
    return this.#last;
  }

  /** Returns the value to send along with a message: the later of the wall clock and `last`. Makes no new stamp. */
  observe(wallMs: WallMs): ClockValue {
    return laterOf(this.#last, { ms: Math.max(0, Math.floor(wallMs)), counter: 0 });
  }

  /** Merges a value from another node or a client, within the limits. */
  merge(received: ClockValue, wallMs: WallMs): MergeOutcome {
    const aheadMs = received.ms - wallMs;
    if (aheadMs > this.#limits.maxMs) return 'ignored';
    if (compareClock(received, this.#last) <= 0) return 'behind';
    this.#last = received;
    return aheadMs > this.#limits.warnMs ? 'taken-ahead' : 'taken';
  }
}
