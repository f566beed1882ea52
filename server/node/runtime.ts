/**
 * Time, chance and scheduling for the consensus thread: real in the product, seeded in the simulator. The thread reads no clock, draws no
 * number and sets no timer in any other way.
 */
export interface Runtime {
  /** Monotonic milliseconds, comparable between the threads of this process. */
  monotonicMs(): number;
  /** Wall clock in milliseconds since 1970. Only stamps depend on it (rule T1). */
  wallMs(): number;
  /** Returns a uniform random number in `[0, 1)`. */
  random(): number;
  /** Runs a task right after the current one, before any other input is taken in. */
  soon(run: () => void): void;
  /** Runs a task after the current one, and after input that has already arrived. */
  defer(run: () => void): void;
  /** Runs a task once after `delayMs`. Returns a function that cancels it. */
  after(delayMs: number, run: () => void): () => void;
}

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** Writes a structured log line: an event in stable kebab-case words, and its fields. These never contain secrets or values. */
export type Logger = (level: LogLevel, event: string, fields?: Readonly<Record<string, unknown>>) => void;
