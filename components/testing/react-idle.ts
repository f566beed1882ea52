import { createRequire } from 'node:module';

interface Scheduler {
  readonly unstable_IdlePriority: number;
  readonly unstable_scheduleCallback: (priority: number, callback: () => void) => unknown;
}

/** The instance that React itself uses. */
const scheduler = createRequire(createRequire(import.meta.url).resolve('react-dom'))('scheduler') as Scheduler;

/**
 * Resolves when React has no render or effect left to run. A test that acts between a render and its effects, which no user is quick enough
 * to do, reaches the handlers of the render before.
 */
export async function reactIdle(): Promise<void> {
  return new Promise((resolve) => void scheduler.unstable_scheduleCallback(scheduler.unstable_IdlePriority, () => resolve()));
}
