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
  #waiting: PendingRead[] = [];
  /** Running rounds by their request number. */
  readonly #rounds = new Map<number, Round>();
  #lastRequest = 0;

  get size(): number {
    let inFlight = 0;
    for (const round of this.#rounds.values()) inFlight += round.reads.length;
    return this.#waiting.length + inFlight;
  }

  /** Number of reads that are in no round yet. */
  get waiting(): number {
    return this.#waiting.length;
  }

  /** Number of rounds so far, repeated ones included. */
  get rounds(): number {
    return this.#lastRequest;
  }

  push(read: PendingRead): void {
    if (this.#waiting.length >= PENDING_READS_MAX) read.settle({ kind: 'too-busy' });
    else this.#waiting.push(read);
  }

  /**
   * Starts a round for all waiting reads.
   *
   * @returns its request number; null if no read waits
   */
  startRound(nowMs: MonotonicMs): number | null {
    if (this.#waiting.length === 0) return null;
    this.#lastRequest += 1;
    this.#rounds.set(this.#lastRequest, { sentMs: nowMs, reads: this.#waiting });
    this.#waiting = [];
    return this.#lastRequest;
  }

  confirmed(request: number, index: number, term: number): void {
    const round = this.#rounds.get(request);
    this.#rounds.delete(request);
    for (const read of round?.reads ?? []) read.settle({ kind: 'ok', index, term });
  }

  /** Moves the reads of a lost round to the next one. */
  lost(request: number): void {
    const round = this.#rounds.get(request);
    if (round === undefined) return;
    this.#rounds.delete(request);
    this.#waiting = [...round.reads, ...this.#waiting];
  }

  /**
   * Ends reads whose deadline has passed; `leaderKnown` decides on their outcome. A round older than `roundTimeoutMs` counts as lost, because
   * messages can be dropped.
   */
  expire(nowMs: MonotonicMs, roundTimeoutMs: number, leaderKnown: boolean): void {
    for (const [request, round] of this.#rounds) if (nowMs - round.sentMs >= roundTimeoutMs) this.lost(request);
    const kind = leaderKnown ? 'timeout' : 'no-leader';
    const expired = this.#waiting.filter((read) => read.deadlineMs <= nowMs);
    if (expired.length > 0) this.#waiting = this.#waiting.filter((read) => read.deadlineMs > nowMs);
    for (const read of expired) read.settle({ kind });
    for (const [request, round] of this.#rounds) {
      if (!round.reads.some((read) => read.deadlineMs <= nowMs)) continue;
      for (const read of round.reads) if (read.deadlineMs <= nowMs) read.settle({ kind: 'timeout' });
      this.#rounds.set(request, { ...round, reads: round.reads.filter((read) => read.deadlineMs > nowMs) });
    }
  }

  endAll(outcome: ReadIndexOutcome): void {
    const all = [...this.#waiting, ...[...this.#rounds.values()].flatMap((round) => round.reads)];
    this.#waiting = [];
    this.#rounds.clear();
    for (const read of all) read.settle(outcome);
  }
}
