/** Waits for conditions. */

/** Shortest and longest time between two polls. */
const POLL_MS = { min: 25, max: 250 } as const;
/** Time until the next poll, as a fraction of the time waited so far. Polls load the nodes, and fewer barely prolong a long wait. */
const POLL_FRACTION = 0.1;
/** Maximum waiting time. It is so long that only a condition that never comes true reaches it, even on a busy machine. */
const WAIT_MS_MAX = 150_000;

interface Timing {
  readonly timeoutMs: number;
  readonly pollMs?: { readonly min: number; readonly max: number };
  /** Fixed time between two checks. By default it grows with the time waited. */
  readonly intervalMs?: number;
}

/** Timing for state in the test's own process, which is cheap to check. */
export const IN_PROCESS: Timing = { timeoutMs: 60_000, intervalMs: 5 };

/** Scripts on the simulated host rely on acting right after a change. */
const SETTLED: Timing = { timeoutMs: WAIT_MS_MAX, pollMs: process.env['SIMULATED_HOST'] === '1' ? POLL_MS : { min: 100, max: 1000 } };

/** Ends an `until` at once, because its condition can no longer come true. */
export class FatalError extends Error {}

/** Vitest and `node:assert` name their failures, and Playwright marks its own. */
function isFatal(error: unknown): boolean {
  return error instanceof FatalError || (error instanceof Error && (error.name === 'AssertionError' || 'matcherResult' in error));
}

/**
 * Calls `check` until it returns something other than null, undefined or false. An exception counts as "not yet", except for a
 * `FatalError` and a failed assertion. `expect.poll` and `vi.waitFor` are for assertions that describe the awaited state.
 *
 * @param what description of the condition for the error, which also contains the last result
 * @param timing a number is the `timeoutMs`
 * @throws Error after `timeoutMs`, which is some minutes by default
 */
export async function until<T>(
  what: string,
  check: () => Promise<T | null | undefined | false> | T | null | undefined | false,
  timing: number | Timing = WAIT_MS_MAX,
): Promise<T> {
  const { timeoutMs, intervalMs, pollMs = POLL_MS }: Timing = typeof timing === 'number' ? { timeoutMs: timing } : timing;
  const startMs = performance.now();
  let last: unknown = null;
  while (performance.now() - startMs < timeoutMs) {
    try {
      const found = await check();
      if (found !== null && found !== undefined && found !== false) return found;
      last = found;
    } catch (error) {
      if (isFatal(error)) throw error;
      last = error;
    }
    const pauseMs = intervalMs ?? Math.min(pollMs.max, Math.max(pollMs.min, POLL_FRACTION * (performance.now() - startMs)));
    await new Promise((resolve) => {
      setTimeout(resolve, pauseMs);
    });
  }
  throw new Error(`never: ${what}; last: ${last instanceof Error ? last.message : JSON.stringify(last)}`, { cause: last });
}

/** Like `until`, with fewer checks, for a state that other processes reach by themselves and then keep. */
export const untilSettled: typeof until = async (what, check, timing = SETTLED) => until(what, check, timing);
