import type { LogFields, LogLevel } from '../../lib/contract/log-line.ts';
import type { Log, Timers } from './types.ts';

const KEYS_MAX = 1_024;

/**
 * Limits log lines that strangers can provoke: each kind of event is logged once per source and interval, with the number of those that
 * were left out.
 */
export class LogLimiter {
  readonly #log: Log;
  readonly #timers: Pick<Timers, 'now'>;
  readonly #intervalMs: number;
  readonly #windows = new Map<string, { untilMs: number; omitted: number }>();

  constructor(log: Log, timers: Pick<Timers, 'now'>, intervalMs: number) {
    this.#log = log;
    this.#timers = timers;
    this.#intervalMs = intervalMs;
  }

  /** @param key text that equal events share */
  log(key: string, level: LogLevel, event: string, fields: LogFields): void {
    const now = this.#timers.now();
    const window = this.#windows.get(key);
    if (window !== undefined && now < window.untilMs) {
      window.omitted += 1;
      return;
    }
    this.#windows.delete(key);
    if (this.#windows.size >= KEYS_MAX) this.#makeRoom(now);
    this.#windows.set(key, { untilMs: now + this.#intervalMs, omitted: 0 });
    this.#log(level, event, window === undefined || window.omitted === 0 ? fields : { ...fields, omitted: window.omitted });
  }

  /** Removes the oldest key if there are too many. Keys are in the order in which their intervals end. */
  #makeRoom(now: number): void {
    for (const [key, { untilMs }] of this.#windows) {
      if (untilMs > now && this.#windows.size < KEYS_MAX) return;
      this.#windows.delete(key);
    }
  }
}
