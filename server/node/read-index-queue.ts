/**
 * Reads that need the leader's commit index (ReadIndex; Raft dissertation, 6.4). All reads of one turn share a round. If a round is lost,
 * its reads are retried until their deadline, always under a new number (rule C2).
 */
import type { MonotonicMs } from '../clock/clock.ts';
import type { ReadIndexOutcome } from '../engine/types.ts';

export interface PendingRead {
  readonly deadlineMs: number;
  settle(outcome: ReadIndexOutcome): void;
}

interface Round {
  readonly sentMs: number;
  readonly reads: readonly PendingRead[];
}

export const PENDING_READS_MAX = 50_000;

export class ReadIndexQueue {
  /** Reads that wait for the next round. */
  #waitingReads: PendingRead[] = [];
  /** Running rounds by their request number. */
  readonly #rounds = new Map<number, Round>();
  #lastRequest = 0;

  get size(): number {
    let inFlight = 0;
    for (const round of this.#rounds.values()) inFlight += round.reads.length;
    return this.#waitingReads.length + inFlight;
  }

  /** Number of reads that are in no round yet. */
  get waiting(): number {
    return this.#waitingReads.length;
  }

  /** Number of rounds so far, repeated ones included. */
  get rounds(): number {
    return this.#lastRequest;
  }

  push(read: PendingRead): void {
    if (this.#waitingReads.length >= PENDING_READS_MAX) read.settle({ kind: 'too-busy' });
    else this.#waitingReads.push(read);
  }

  /**
   * Starts a round for all waiting reads.
   *
   * @returns its request number; null if no read waits
   */
  startRound(nowMs: MonotonicMs): number | null {
    if (this.#waitingReads.length === 0) return null;
    this.#lastRequest += 1;
    this.#rounds.set(this.#lastRequest, { sentMs: nowMs, reads: this.#waitingReads });
    this.#waitingReads = [];
    return this.#lastRequest;
  }

  confirmRound(request: number, index: number, term: number): void {
    const round = this.#rounds.get(request);
    this.#rounds.delete(request);
    for (const read of round?.reads ?? []) read.settle({ kind: 'ok', index, term });
  }

  /** Moves the reads of a lost round to the next one. */
  retryRound(request: number): void {
    const round = this.#rounds.get(request);
    if (round === undefined) return;
    this.#rounds.delete(request);
    this.#waitingReads = [...round.reads, ...this.#waitingReads];
  }

  /**
   * Ends reads whose deadline has passed; `leaderKnown` decides on their outcome. A round older than `roundTimeoutMs` counts as lost, because
   * messages can be dropped.
   */
  expire(nowMs: MonotonicMs, roundTimeoutMs: number, leaderKnown: boolean): void {
    for (const [request, round] of this.#rounds) if (nowMs - round.sentMs >= roundTimeoutMs) this.retryRound(request);
    const kind = leaderKnown ? 'timeout' : 'no-leader';
    const expired = this.#waitingReads.filter((read) => read.deadlineMs <= nowMs);
    if (expired.length > 0) this.#waitingReads = this.#waitingReads.filter((read) => read.deadlineMs > nowMs);
    for (const read of expired) read.settle({ kind });
    for (const [request, round] of this.#rounds) {
      if (!round.reads.some((read) => read.deadlineMs <= nowMs)) continue;
      for (const read of round.reads) if (read.deadlineMs <= nowMs) read.settle({ kind: 'timeout' });
      this.#rounds.set(request, { ...round, reads: round.reads.filter((read) => read.deadlineMs > nowMs) });
    }
  }

  endAll(outcome: ReadIndexOutcome): void {
    const all = [...this.#waitingReads, ...[...this.#rounds.values()].flatMap((round) => round.reads)];
    this.#waitingReads = [];
    this.#rounds.clear();
    for (const read of all) read.settle(outcome);
  }
}
