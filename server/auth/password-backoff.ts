/** Slows down the guessing of one account's password: the delay doubles with each consecutive failure. */
import { backoffMs } from '../../lib/kernel/backoff.ts';
import type { MonotonicMs } from '../clock/clock.ts';

const FREE_FAILURES = 10;
const FIRST_DELAY_MS = 60_000;
const DELAY_MS_MAX = 3_600_000;
const FAILURES_MAX = 100;
const ACCOUNTS_MAX = 10_000;

interface Failures {
  /** Log index at which the guessed password was set. Failures do not count against the next one. */
  readonly secretIndex: number;
  readonly count: number;
  readonly atMs: number;
}

export class PasswordBackoff {
  readonly #failures = new Map<string, Failures>();

  /**
   * Counts an attempt as failed until `recordSuccess` is called, unless it has to wait.
   *
   * @returns milliseconds to wait; 0 if the attempt may go on, Infinity if the password has to be reset
   */
  attempt(account: string, secretIndex: number, nowMs: MonotonicMs): number {
    const failures = this.#failures.get(account);
    const { count, atMs } = failures?.secretIndex === secretIndex ? failures : { count: 0, atMs: nowMs };
    if (count >= FAILURES_MAX) return Infinity;
    const waitMs = count < FREE_FAILURES ? 0 : atMs + backoffMs(count - FREE_FAILURES, FIRST_DELAY_MS, DELAY_MS_MAX) - nowMs;
    if (waitMs > 0) return waitMs;
    this.#failures.delete(account);
    this.#failures.set(account, { secretIndex, count: count + 1, atMs: nowMs });
    const [oldest] = this.#failures.keys();
    if (this.#failures.size > ACCOUNTS_MAX && oldest !== undefined) this.#failures.delete(oldest);
    return 0;
  }

  recordSuccess(account: string): void {
    this.#failures.delete(account);
  }
}
