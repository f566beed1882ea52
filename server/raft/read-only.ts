import { quorumIndex } from './confchange.ts';
import type { ConfState, PeerId } from './types.ts';

/** Source of a read: this node's shell, or another member by a message. */
export type ReadRequester =
  | { readonly kind: 'local'; readonly requestId: number }
  | { readonly kind: 'remote'; readonly peer: PeerId; readonly session: number; readonly request: number };

/** A read whose index is known. It waits until a quorum has answered `round`. */
export interface RoundRead {
  readonly requester: ReadRequester;
  readonly round: number;
  readonly index: number;
}

/**
 * Reads that a leader has yet to answer. Rounds are numbered here, and no number is used twice within a process. A response to an earlier
 * heartbeat can therefore never count for a later read, whatever ids the clients use (C2).
 *
 * A read joins the next round. All reads of one turn share a round, so they cause no additional heartbeats.
 */
export class LeaderReads {
  readonly #pendingMax: number;
  /** Reads from before the leader's first commit in its term. Their index is not known yet (C1). */
  #earlyReads: ReadRequester[] = [];
  /** Reads with a round, in the order of `round` and `index`. */
  #reads: RoundRead[] = [];
  #startedRound = 0;
  #ackedRounds = new Map<PeerId, number>();

  constructor(pendingMax: number) {
    this.#pendingMax = pendingMax;
  }

  get count(): number {
    return this.#earlyReads.length + this.#reads.length;
  }

  full(): boolean {
    return this.count >= this.#pendingMax;
  }

  /** @param commit the leader's commit index; null until it has committed anything in its term */
  add(requester: ReadRequester, commit: number | null): void {
    if (commit === null) this.#earlyReads.push(requester);
    else this.#reads.push({ requester, round: this.#startedRound + 1, index: commit });
  }

  /** Gives early reads their index after the leader's first commit in its term. Their round starts after that. */
  releaseEarly(commit: number): void {
    const early = this.#earlyReads;
    this.#earlyReads = [];
    for (const requester of early) this.add(requester, commit);
  }

  /** Whether any reads wait for a round that has not started. */
  roundDue(): boolean {
    return (this.#reads.at(-1)?.round ?? 0) > this.#startedRound;
  }

  startRound(): void {
    this.#startedRound += 1;
  }

  /** Newest round that any read waits for, for the next heartbeat; 0 if there is none. */
  roundUnderWay(): number {
    const first = this.#reads[0];
    return first !== undefined && first.round <= this.#startedRound ? this.#startedRound : 0;
  }

  acknowledge(id: PeerId, round: number): void {
    this.#ackedRounds.set(id, Math.max(round, this.#ackedRounds.get(id) ?? 0));
  }

  /** Takes the reads whose round a quorum has answered. The leader itself answers every started round. */
  takeConfirmed(conf: ConfState, self: PeerId): readonly RoundRead[] {
    if (this.#reads.length === 0) return [];
    const quorum = quorumIndex(conf, (id) => (id === self ? this.#startedRound : (this.#ackedRounds.get(id) ?? 0)));
    const confirmed = Math.min(quorum, this.#startedRound);
    const firstUnconfirmed = this.#reads.findIndex((read) => read.round > confirmed);
    return this.#reads.splice(0, firstUnconfirmed < 0 ? this.#reads.length : firstUnconfirmed);
  }

  /** Removes all reads, because the leader steps down. Returns their sources. */
  takeAll(): readonly ReadRequester[] {
    const requesters = [...this.#reads.map((read) => read.requester), ...this.#earlyReads];
    this.#reads = [];
    this.#earlyReads = [];
    this.#ackedRounds = new Map();
    return requesters;
  }
}

/** Reads that a follower has passed on to its leader. They are numbered here, so that the shell may use an id again. */
export class ForwardedReads {
  readonly #pendingMax: number;
  readonly #ticksMax: number;
  readonly #reads = new Map<number, { readonly requestId: number; readonly tick: number }>();
  #lastRequest = 0;
  #tick = 0;

  /**
   * @param ticksMax number of ticks after which an unanswered read is given up, because messages get lost and the number of reads is
   * limited
   */
  constructor(pendingMax: number, ticksMax: number) {
    this.#pendingMax = pendingMax;
    this.#ticksMax = ticksMax;
  }

  get count(): number {
    return this.#reads.size;
  }

  full(): boolean {
    return this.#reads.size >= this.#pendingMax;
  }

  /** Adds a read, and returns the number to send. */
  add(requestId: number): number {
    this.#lastRequest += 1;
    this.#reads.set(this.#lastRequest, { requestId, tick: this.#tick });
    return this.#lastRequest;
  }

  /** Removes an answered read, and returns its id for the shell; null if it is no longer pending. */
  take(request: number): number | null {
    const read = this.#reads.get(request);
    if (read === undefined) return null;
    this.#reads.delete(request);
    return read.requestId;
  }

  /** Counts one tick. Returns the reads that have waited too long. */
  tick(): readonly number[] {
    this.#tick += 1;
    const expiredIds: number[] = [];
    for (const [request, read] of this.#reads) {
      if (this.#tick - read.tick < this.#ticksMax) break;
      this.#reads.delete(request);
      expiredIds.push(read.requestId);
    }
    return expiredIds;
  }

  takeAll(): readonly number[] {
    const lost = [...this.#reads.values()].map((read) => read.requestId);
    this.#reads.clear();
    return lost;
  }
}
