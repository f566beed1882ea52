/** Counts and bounds the requests that wait on this node, and ends their waits when the client leaves or the node stops. */
import { type LinkedSignal, linkedSignal } from '../../../lib/kernel/on-abort.ts';
import type { MonotonicMs } from '../../clock/clock.ts';
import { SYSTEM_TIMERS, type Timers, sleep } from '../../engine/timers.ts';
import { ClientGone, ServiceError } from '../errors.ts';
import { stoppingError } from './read-errors.ts';

export class Waits {
  readonly #waitersMax: number;
  readonly #monotonicMs: () => MonotonicMs;
  readonly #timers: Timers;
  readonly #stop = new AbortController();
  #count = 0;

  constructor(waitersMax: number, monotonicMs: () => MonotonicMs, timers = SYSTEM_TIMERS) {
    this.#waitersMax = waitersMax;
    this.#monotonicMs = monotonicMs;
    this.#timers = timers;
  }

  /** Number of requests that are waiting: gauge `confman_read_waiters`. */
  get count(): number {
    return this.#count;
  }

  /** Ends every wait with `node-stopping`. */
  stop(): void {
    this.#stop.abort();
  }

  monotonicMs(): MonotonicMs {
    return this.#monotonicMs();
  }

  /** Milliseconds until a deadline; 0 once it has passed. */
  remainingMs(deadlineMs: number): number {
    return Math.max(0, deadlineMs - this.#monotonicMs());
  }

  /**
   * Runs `work` as one of the waiting requests.
   *
   * @throws ServiceError `too-many-waiters` if there is no room
   */
  async runAsWaiter<T>(work: () => Promise<T>): Promise<T> {
    if (this.#count >= this.#waitersMax) throw this.tooManyWaitersError();
    this.#count += 1;
    try {
      return await work();
    } finally {
      this.#count -= 1;
    }
  }

  tooManyWaitersError(): ServiceError {
    return new ServiceError('too-many-waiters', `${this.#count} reads are already waiting on this node`, { retryAfterMs: 1000 });
  }

  /** A signal for one wait: aborts when the client disconnects or the node stops. */
  signal(disconnected: AbortSignal): LinkedSignal {
    return linkedSignal(disconnected, this.#stop.signal);
  }

  /**
   * Throws if the client has disconnected or the node stops.
   *
   * @throws ClientGone, or ServiceError `node-stopping`
   */
  throwIfEnded(disconnected: AbortSignal): void {
    if (disconnected.aborted) throw new ClientGone();
    if (this.#stop.signal.aborted) throw stoppingError();
  }

  /** Pauses for `ms`. Returns false at once if the deadline would pass first. */
  async pause(ms: number, deadlineMs: number, disconnected: AbortSignal): Promise<boolean> {
    if (this.remainingMs(deadlineMs) <= ms) return false;
    const wait = this.signal(disconnected);
    await sleep(this.#timers, ms, wait.signal);
    wait.release();
    this.throwIfEnded(disconnected);
    return true;
  }
}
