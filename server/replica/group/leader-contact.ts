/**
 * What a follower knows of its leader, and a leader of its quorum. A heartbeat names no commit index beyond the follower's own log, so it
 * hides a backlog or a pending snapshot, and a process that was frozen reads old messages. After a start or a silence, contact therefore
 * resumes only once a read index has shown how far the group is.
 */
import type { MonotonicMs } from '../../clock/clock.ts';
import type { PendingRead } from '../../node/read-index-queue.ts';

export class LeaderContact {
  readonly #timeoutMs: number;
  readonly #monotonicMs: () => MonotonicMs;
  #contactMs: number | null = null;
  #commitIndex = 0;
  /** The first read index after the last start, silence or snapshot; null until it is known. */
  #catchUpIndex: number | null = null;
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

  get isInContact(): boolean {
    return (this.ageMs() ?? Infinity) <= this.#timeoutMs;
  }

  /** Time since the last contact; null if there was none. */
  ageMs(): number | null {
    return this.#contactMs === null ? null : this.#monotonicMs() - this.#contactMs;
  }

  /** Whether the replica has applied what it missed before its last start, silence or snapshot. */
  hasCaughtUp(appliedIndex: number): boolean {
    return appliedIndex >= (this.#catchUpIndex ?? Infinity);
  }

  /** Records that a snapshot begins to arrive, or was installed. */
  onSnapshot(index: number): void {
    this.#commitIndex = Math.max(this.#commitIndex, index);
    this.#catchUpIndex = null;
  }

  /** Records a message of the leader, or the responses of a quorum. @returns the read index request to send, if one is due */
  onMessage(commitIndex: number, atMs: MonotonicMs = this.#monotonicMs()): PendingRead | null {
    if (!this.isInContact) return this.#request();
    this.confirm(commitIndex, atMs);
    return null;
  }

  /** The read index request to send at this tick, if one is due. A replica whose log lacks committed entries may get only heartbeats. */
  poll(loggedCommitIndex: number): PendingRead | null {
    return (this.#catchUpIndex === null || loggedCommitIndex < this.#commitIndex) && this.isInContact ? this.#request() : null;
  }

  #request(): PendingRead | null {
    if (this.#isRequesting) return null;
    this.#isRequesting = true;
    const deadlineMs = this.#monotonicMs() + this.#timeoutMs;
    return {
      deadlineMs,
      settle: (outcome) => {
        this.#isRequesting = false;
        // A process that was frozen can read the response before it expires the request.
        if (outcome.kind !== 'ok' || this.#monotonicMs() > deadlineMs) return;
        if (this.#catchUpIndex === null || !this.isInContact) this.#catchUpIndex = outcome.index;
        this.confirm(outcome.index);
      },
    };
  }

  confirm(commitIndex: number, atMs: MonotonicMs = this.#monotonicMs()): void {
    this.#contactMs = Math.max(this.#contactMs ?? atMs, atMs);
    this.#commitIndex = Math.max(this.#commitIndex, commitIndex);
  }
}
