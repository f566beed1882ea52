/**
 * What a follower knows of its leader. A heartbeat names no commit index beyond the follower's own log, so it hides a backlog or a pending
 * snapshot. After a start or a silence, contact therefore resumes only once a read index has shown how far the leader is.
 */
import type { MonotonicMs } from '../../clock/clock.ts';
import type { PendingRead } from '../../node/read-index-queue.ts';

export class LeaderContact {
  readonly #timeoutMs: number;
  readonly #monotonicMs: () => MonotonicMs;
  #contactMs: number | null = null;
  #commitIndex = 0;
  /** The leader's commit index at the first contact; null before it. */
  #startIndex: number | null = null;
  #isRequesting = false;

  constructor(timeoutMs: number, monotonicMs: () => MonotonicMs) {
    this.#timeoutMs = timeoutMs;
    this.#monotonicMs = monotonicMs;
  }

  /** The highest commit index that a leader has named. It may be beyond this replica's log. */
  get commitIndex(): number {
    return this.#commitIndex;
  }

  get isRequesting(): boolean {
    return this.#isRequesting;
  }

  /** Time since the last contact; null if there was none. */
  ageMs(): number | null {
    return this.#contactMs === null ? null : this.#monotonicMs() - this.#contactMs;
  }

  /** Whether the replica has applied what was committed before its start. */
  hasCaughtUp(appliedIndex: number): boolean {
    return appliedIndex >= (this.#startIndex ?? Infinity);
  }

  /** A leader has every committed entry in its log. */
  onElected(): void {
    this.#startIndex ??= 0;
  }

  /** Records a message of the leader. @returns the read index request to send, if one is due */
  onMessage(commitIndex: number): PendingRead | null {
    if ((this.ageMs() ?? Infinity) <= this.#timeoutMs) {
      this.confirm(commitIndex);
      return null;
    }
    if (this.#isRequesting) return null;
    this.#isRequesting = true;
    return {
      deadlineMs: this.#monotonicMs() + this.#timeoutMs,
      settle: (outcome) => {
        this.#isRequesting = false;
        if (outcome.kind === 'ok') this.confirm(outcome.index);
      },
    };
  }

  confirm(commitIndex: number): void {
    this.#contactMs = this.#monotonicMs();
    this.#commitIndex = Math.max(this.#commitIndex, commitIndex);
    this.#startIndex ??= commitIndex;
  }
}
