/**
 * Time in which a thread has run. The monotonic clock also advances while its process is stopped or its machine is migrated, which shows
 * as a gap between regular ticks.
 */
import type { MonotonicMs } from '../clock/clock.ts';

export const TICK_MS = 250;
/** What a longer interval between two ticks has beyond this is a pause. */
const INTERVAL_MS_MAX = 2 * TICK_MS;
/** Older pauses count as running time. The thread has run for at least 32 s since them. */
const PAUSES_MAX = 64;

export class RunningTime {
  #tickedAtMs: MonotonicMs;
  /** The latest is first. */
  readonly #pauses: { readonly fromMs: number; readonly toMs: number }[] = [];

  constructor(nowMs: MonotonicMs) {
    this.#tickedAtMs = nowMs;
  }

  /** To be called every `TICK_MS`. */
  tick(nowMs: MonotonicMs): void {
    const fromMs = this.#tickedAtMs + INTERVAL_MS_MAX;
    if (nowMs > fromMs && this.#pauses.unshift({ fromMs, toMs: nowMs }) > PAUSES_MAX) this.#pauses.pop();
    this.#tickedAtMs = nowMs;
  }

  /** Running time since `startMs`. It needs no tick after a pause, because a request may be handled before the timer. */
  since(startMs: MonotonicMs, nowMs: MonotonicMs): number {
    let ranMs = Math.min(nowMs, this.#tickedAtMs + INTERVAL_MS_MAX) - startMs;
    for (const { fromMs, toMs } of this.#pauses) {
      if (toMs <= startMs) break;
      ranMs -= toMs - Math.max(fromMs, startMs);
    }
    return Math.max(0, ranMs);
  }
}
