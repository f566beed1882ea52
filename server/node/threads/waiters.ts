/** Requests of one thread that wait for one group to apply an index. Each ends exactly once. */
import type { WaitOutcome } from '../../engine/types.ts';

export interface Waiter {
  readonly index: number;
  settle(outcome: WaitOutcome): void;
}

/** Waiting requests in a binary heap by index. Adding and removing cost O(log n), and requests that are not due cost nothing. */
export class Waiters {
  readonly #heap: Waiter[] = [];
  /** Requests that have ended early, because of their deadline or their client. They are skipped when they reach the top. */
  readonly #cancelled = new Set<Waiter>();

  /** Number of requests that still wait. */
  get size(): number {
    return this.#heap.length - this.#cancelled.size;
  }

  add(waiter: Waiter): void {
    this.#heap.push(waiter);
    let at = this.#heap.length - 1;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (this.#index(parent) <= waiter.index) break;
      this.#swap(at, parent);
      at = parent;
    }
  }

  /** Removes a request that has ended by itself. */
  remove(waiter: Waiter): void {
    this.#cancelled.add(waiter);
    // The heap is rebuilt if ended requests pile up below one with a high index.
    if (this.#cancelled.size > 64 && this.#cancelled.size * 2 > this.#heap.length) this.#compact();
    this.#dropCancelled();
  }

  /** Smallest index that any request waits for; null if none waits. */
  next(): number | null {
    this.#dropCancelled();
    return this.#heap[0]?.index ?? null;
  }

  /** Removes and returns the requests whose index is applied. */
  takeUpTo(applied: number): readonly Waiter[] {
    const taken: Waiter[] = [];
    for (let next = this.next(); next !== null && next <= applied; next = this.next()) taken.push(this.#pop());
    return taken;
  }

  takeAll(): readonly Waiter[] {
    return this.takeUpTo(Number.MAX_SAFE_INTEGER);
  }

  #dropCancelled(): void {
    while (this.#heap[0] !== undefined && this.#cancelled.has(this.#heap[0])) this.#cancelled.delete(this.#pop());
  }

  #compact(): void {
    const left = this.#heap.filter((waiter) => !this.#cancelled.has(waiter));
    this.#heap.length = 0;
    this.#cancelled.clear();
    for (const waiter of left) this.add(waiter);
  }

  #index(at: number): number {
    return this.#heap[at]?.index ?? Number.POSITIVE_INFINITY;
  }

  #swap(a: number, b: number): void {
    const [x, y] = [this.#heap[a] as Waiter, this.#heap[b] as Waiter];
    this.#heap[a] = y;
    this.#heap[b] = x;
  }

  #pop(): Waiter {
    const top = this.#heap[0] as Waiter;
    const last = this.#heap.pop() as Waiter;
    if (this.#heap.length > 0) {
      this.#heap[0] = last;
      let at = 0;
      for (;;) {
        const [left, right] = [2 * at + 1, 2 * at + 2];
        const least = this.#index(right) < this.#index(left) ? right : left;
        if (this.#index(least) >= this.#index(at)) break;
        this.#swap(at, least);
        at = least;
      }
    }
    return top;
  }
}
