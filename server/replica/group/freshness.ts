/**
 * Bounds how old the state of a read replica is. Heartbeats cannot: they also arrive while a replica receives a snapshot or a long backlog,
 * and name no commit index beyond its own log. So it asks for a read index, and was current at that time once it has applied the index.
 */
import type { MonotonicMs } from '../../clock/clock.ts';
import type { ReadQuestion } from '../../node/read-index-queue.ts';

export class Freshness {
  readonly #intervalMs: number;
  #currentMs: number | null = null;
  /** The pending read index request. Its index is null until the leader responds. */
  #asked: { readonly atMs: number; readonly index: number | null } | null = null;
  #nextMs = Number.NEGATIVE_INFINITY;

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  /** The read index request to send now, if one is due. */
  question(nowMs: MonotonicMs, appliedIndex: number): ReadQuestion | null {
    this.#settle(appliedIndex);
    if (this.#asked !== null || nowMs < this.#nextMs) return null;
    this.#asked = { atMs: nowMs, index: null };
    this.#nextMs = nowMs + this.#intervalMs;
    return {
      deadlineMs: nowMs + 2 * this.#intervalMs,
      settle: (outcome) => {
        this.#asked = outcome.kind === 'ok' ? { atMs: nowMs, index: outcome.index } : null;
      },
    };
  }

  /** The state has everything that was committed this long ago; null if that is unknown since the start of the process. */
  ageMs(nowMs: MonotonicMs, appliedIndex: number): number | null {
    this.#settle(appliedIndex);
    return this.#currentMs === null ? null : nowMs - this.#currentMs;
  }

  #settle(appliedIndex: number): void {
    if (this.#asked === null || appliedIndex < (this.#asked.index ?? Infinity)) return;
    this.#currentMs = this.#asked.atMs;
    this.#asked = null;
  }
}
