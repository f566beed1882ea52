import type { Runtime } from './runtime.ts';

export interface TickLoopOptions {
  readonly runtime: Pick<Runtime, 'monotonicMs' | 'after'>;
  readonly tickIntervalMs: number;
  /** Ends the loop when it aborts. */
  readonly signal: AbortSignal;
}

/**
 * Calls `tick` at even intervals. After a stall it is called once, with the number of ticks that were due (duty 3 in the core's README) and
 * the delay of the first of them in milliseconds.
 */
export function runTicks({ runtime, tickIntervalMs, signal }: TickLoopOptions, tick: (ticks: number, lateMs: number) => void): void {
  const next = (dueMs: number): void => {
    runtime.after(Math.max(0, dueMs - runtime.monotonicMs()), () => {
      if (signal.aborted) return;
      const lateMs = runtime.monotonicMs() - dueMs;
      const ticks = 1 + Math.max(0, Math.floor(lateMs / tickIntervalMs));
      tick(ticks, lateMs);
      next(dueMs + ticks * tickIntervalMs);
    });
  };
  next(runtime.monotonicMs() + tickIntervalMs);
}
