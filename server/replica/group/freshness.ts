/**
 * Bounds how old the state of a read replica is. Heartbeats cannot: they also arrive while a replica receives a snapshot or a long backlog,
 * and name no commit index beyond its own log. So it asks for a read index, and was current at that time once it has applied the index.
 */
import type { MonotonicMs } from '../../clock/clock.ts';
import type { PendingRead } from '../../node/read-index-queue.ts';

export class Freshness {
  readonly #intervalMs: number;
  #currentMs: number | null = null;
  /** The pending read index request. Its index is null until the leader responds. */
  #pending: { readonly atMs: number; readonly index: number | null } | null = null;
  #nextMs = Number.NEGATIVE_INFINITY;

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  /** The read index request to send now, if one is due. */
  nextRequest(nowMs: MonotonicMs, appliedIndex: number): PendingRead | null {
    this.#settle(appliedIndex);
    if (this.#pending !== null || nowMs < this.#nextMs) return null;
    this.#pending = { atMs: nowMs, index: null };
    this.#nextMs = nowMs + this.#intervalMs;
    return {
      deadlineMs: nowMs + 2 * this.#intervalMs,
      settle: (outcome) => {
        this.#pending = outcome.kind === 'ok' ? { atMs: nowMs, index: outcome.index } : null;
      },
    };
  }

  /** The state has everything that was committed this long ago; null if that is unknown since the start of the process. */
  ageMs(nowMs: MonotonicMs, appliedIndex: number): number | null {
    this.#settle(appliedIndex);
    return this.#currentMs === null ? null : nowMs - this.#currentMs;
  }

  #settle(appliedIndex: number): void {
    if (this.#pending === null || appliedIndex < (this.#pending.index ?? Infinity)) return;
    this.#currentMs = this.#pending.atMs;
    this.#pending = null;
  }
}
