/**
 * Reads that need the leader's commit index (ReadIndex; Raft dissertation, 6.4). All reads of one turn share a round. If a round is lost,
 * its reads are retried until their deadline, always under a new number (rule C2).
 */
import type { MonotonicMs } from '../clock/clock.ts';
import type { ReadIndexOutcome } from '../engine/types.ts';

export interface ReadQuestion {
  readonly deadlineMs: number;
  settle(outcome: ReadIndexOutcome): void;
}

interface Round {
  readonly askedMs: number;
  readonly questions: readonly ReadQuestion[];
}

export const READ_QUESTIONS_MAX = 50_000;

export class ReadIndexQueue {
  /** Reads that wait for the next round. */
  #waiting: ReadQuestion[] = [];
  /** Running rounds by their request number. */
  readonly #rounds = new Map<number, Round>();
  #lastRequest = 0;

  get size(): number {
    let asked = 0;
    for (const round of this.#rounds.values()) asked += round.questions.length;
    return this.#waiting.length + asked;
  }

  /** Number of reads that are in no round yet. */
  get waiting(): number {
    return this.#waiting.length;
  }

  /** Number of rounds so far, repeated ones included. */
  get rounds(): number {
    return this.#lastRequest;
  }

  push(question: ReadQuestion): void {
    if (this.#waiting.length >= READ_QUESTIONS_MAX) question.settle({ kind: 'too-busy' });
    else this.#waiting.push(question);
  }

  /**
   * Starts a round for all waiting reads.
   *
   * @returns its request number; null if no read waits
   */
  startRound(nowMs: MonotonicMs): number | null {
    if (this.#waiting.length === 0) return null;
    this.#lastRequest += 1;
    this.#rounds.set(this.#lastRequest, { askedMs: nowMs, questions: this.#waiting });
    this.#waiting = [];
    return this.#lastRequest;
  }

  answered(request: number, index: number, term: number): void {
    const round = this.#rounds.get(request);
    this.#rounds.delete(request);
    for (const question of round?.questions ?? []) question.settle({ kind: 'ok', index, term });
  }

  /** Moves the reads of a lost round to the next one. */
  lost(request: number): void {
    const round = this.#rounds.get(request);
    if (round === undefined) return;
    this.#rounds.delete(request);
    this.#waiting = [...round.questions, ...this.#waiting];
  }

  /**
   * Ends reads whose deadline has passed; `leaderKnown` decides on their outcome. A round older than `patienceMs` counts as lost, because
   * messages can be dropped.
   */
  expire(nowMs: MonotonicMs, patienceMs: number, leaderKnown: boolean): void {
    for (const [request, round] of this.#rounds) if (nowMs - round.askedMs >= patienceMs) this.lost(request);
    const kind = leaderKnown ? 'timeout' : 'no-leader';
    const over = this.#waiting.filter((question) => question.deadlineMs <= nowMs);
    if (over.length > 0) this.#waiting = this.#waiting.filter((question) => question.deadlineMs > nowMs);
    for (const question of over) question.settle({ kind });
    for (const [request, round] of this.#rounds) {
      if (!round.questions.some((question) => question.deadlineMs <= nowMs)) continue;
      for (const question of round.questions) if (question.deadlineMs <= nowMs) question.settle({ kind: 'timeout' });
      this.#rounds.set(request, { ...round, questions: round.questions.filter((question) => question.deadlineMs > nowMs) });
    }
  }

  endAll(outcome: ReadIndexOutcome): void {
    const all = [...this.#waiting, ...[...this.#rounds.values()].flatMap((round) => round.questions)];
    this.#waiting = [];
    this.#rounds.clear();
    for (const question of all) question.settle(outcome);
  }
}
