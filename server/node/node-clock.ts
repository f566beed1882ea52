import type { WallMs } from '../clock/clock.ts';
import { CLOCK_LIMITS, type ClockValue, HybridClock, type MergeOutcome } from '../clock/hlc.ts';
import { CLOCK_STRETCH_MS, ClockReserve, type ClockStore } from './clock-reserve.ts';

/** The hybrid clock of this node, with its wall clock, its reserve on disk, and a count of ignored values. */
export class NodeClock {
  readonly hybrid: HybridClock;
  readonly reserve: ClockReserve;
  readonly #wallMs: () => WallMs;
  /** Time of the wall clock at which the greatest value seen was last near it. */
  #nearAtMs: number;
  #ignoredCount = 0;

  constructor(store: ClockStore, wallMs: () => WallMs) {
    this.reserve = new ClockReserve(store);
    this.hybrid = new HybridClock({ ms: this.reserve.ceilingMs, counter: 0 });
    this.#wallMs = wallMs;
    this.#nearAtMs = wallMs();
  }

  /** Number of received values that were too far ahead to be merged. */
  get ignored(): number {
    return this.#ignoredCount;
  }

  /**
   * Distance by which a clock of the cluster is ahead of this node's; 0 if it is near, or has been ahead for less than a stretch of the
   * reserve. A node that was restarted goes on from the end of that stretch, and the wall clocks catch up with it.
   */
  get aheadMs(): number {
    const wallMs = this.#readWallClock();
    return wallMs - this.#nearAtMs > CLOCK_STRETCH_MS ? this.hybrid.last.ms - wallMs : 0;
  }

  /** Notes whether the greatest value seen is near the wall clock. A wall clock that was set back begins anew. */
  #readWallClock(): number {
    const wallMs = this.#wallMs();
    if (this.hybrid.last.ms - wallMs <= CLOCK_LIMITS.warnMs || wallMs < this.#nearAtMs) this.#nearAtMs = wallMs;
    return wallMs;
  }

  /** The clock value that is sent with every message. */
  observe(): ClockValue {
    return this.hybrid.observe(this.#wallMs());
  }

  /** Merges the clock value of a peer or client. */
  merge(value: ClockValue): MergeOutcome {
    const outcome = this.hybrid.merge(value, this.#readWallClock());
    if (outcome === 'ignored') this.#ignoredCount += 1;
    return outcome;
  }
}
