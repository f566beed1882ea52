import { loadQuietly } from '../../ui/lazy-part.ts';

/** Time in which other tabs have to answer. They need a few milliseconds, or longer if they are busy. */
const RESPONSE_MS = 250;
/** Interval at which a waiting tab checks that another one is still elected. */
const CHECK_MS = 2_000;

export interface ElectionOptions {
  /** The browser's own locks. They are missing on pages that were loaded without HTTPS from another machine. */
  readonly locks?: Pick<LockManager, 'request'> | undefined;
  readonly responseMs?: number | undefined;
  readonly checkMs?: number | undefined;
}

/**
 * Does something in only one tab of a browser at a time. When this tab is closed, another one continues.
 *
 * @param name name of the election, which is the same in all tabs
 * @param work does the work until its signal aborts
 * @returns when `signal` has aborted
 */
export async function runInElectedTab(
  name: string,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<void>,
  { locks = globalThis.navigator?.locks, responseMs = RESPONSE_MS, checkMs = CHECK_MS }: ElectionOptions = {},
): Promise<void> {
  if (locks !== undefined) {
    try {
      await locks.request(name, { signal }, () => work(signal));
    } catch (error) {
      if (!signal.aborted) throw error;
    }
    return;
  }
  if (typeof BroadcastChannel === 'undefined') return work(signal);
  const { Turn } = await loadQuietly(async () => import('./tab-turn.ts'));
  await new Turn(new BroadcastChannel(`${name}-turn`), signal, responseMs, checkMs).run(work);
}
