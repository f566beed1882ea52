import { loadQuietly } from '../../ui/lazy-part.ts';

/** Time in which other tabs have to answer. They need a few milliseconds, or longer if they are busy. */
const ANSWER_MS = 250;
/** Interval at which a waiting tab checks that another one is still elected. */
const CHECK_MS = 2_000;

export interface TurnOptions {
  /** The browser's own locks. They are missing on pages that were loaded without HTTPS from another machine. */
  readonly locks?: Pick<LockManager, 'request'> | undefined;
  readonly answerMs?: number | undefined;
  readonly checkMs?: number | undefined;
}

/**
 * Does something in only one tab of a browser at a time. When this tab is closed, another one continues.
 *
 * @param name name of the election, which is the same in all tabs
 * @param hold does the work until its signal aborts
 * @returns when `signal` has aborted
 */
export async function runInElectedTab(
  name: string,
  signal: AbortSignal,
  hold: (signal: AbortSignal) => Promise<void>,
  { locks = globalThis.navigator?.locks, answerMs = ANSWER_MS, checkMs = CHECK_MS }: TurnOptions = {},
): Promise<void> {
  if (locks !== undefined) {
    try {
      await locks.request(name, { signal }, () => hold(signal));
    } catch (error) {
      if (!signal.aborted) throw error;
    }
    return;
  }
  if (typeof BroadcastChannel === 'undefined') return hold(signal);
  const { Turn } = await loadQuietly(async () => import('./tab-turn.ts'));
  await new Turn(new BroadcastChannel(`${name}-turn`), signal, answerMs, checkMs).run(hold);
}
