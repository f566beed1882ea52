import type { LogFields, LogLevel } from '../../lib/contract/log-line.ts';
import type { Clock } from '../clock/clock.ts';

/**
 * Time, randomness and scheduling for the consensus thread: real in the product, seeded in the simulator. The thread reads no clock, draws no
 * number and sets no timer in any other way. Its monotonic clock is comparable between the threads of this process. Only stamps depend on
 * its wall clock (rule T1).
 */
export interface Runtime extends Clock {
  /** Returns a uniform random number in `[0, 1)`. */
  random(): number;
  /** Runs a task right after the current one, before any other input is taken in. */
  soon(run: () => void): void;
  /** Runs a task after the current one, and after input that has already arrived. */
  defer(run: () => void): void;
  /** Runs a task once after `delayMs`. Returns a function that cancels it. */
  after(delayMs: number, run: () => void): () => void;
}

/** Writes a structured log line: an event in stable kebab-case words, and its fields. These never contain secrets or values. */
export type Logger = (level: LogLevel, event: string, fields?: LogFields) => void;
