import type { TestEngine } from './test-engine.ts';

/**
 * Resumes a paused replica when `count` callers wait for it, or else when `result` has settled. A write waits only for a moment before it
 * is forwarded to the leader, so a test that polls `waiters` can miss it.
 */
export async function resumeWhenWaiting<T>(engine: TestEngine, count: number, result: Promise<T>): Promise<T> {
  const waitApplied = engine.waitApplied.bind(engine);
  engine.waitApplied = async (...parameters) => {
    const waiting = waitApplied(...parameters);
    if (engine.waiters() >= count) engine.pauseApply(false);
    return waiting;
  };
  try {
    return await result;
  } finally {
    engine.waitApplied = waitApplied;
    engine.pauseApply(false);
  }
}
