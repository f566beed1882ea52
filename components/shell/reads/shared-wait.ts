/**
 * Lets the reads that wait for a lagging node share one connection. Browsers allow only six per host, and give them to reads first, so
 * reads that are retried without limit would keep the scripts of dialogs from ever loading.
 */
import type { Fetch } from '../../../lib/client/fetch.ts';

/** Maximum wait of a read that has already waited in the browser. */
const BRIEF_WAIT = '10ms';

/** Returns a `fetch` that sends one read with a maximum wait of `waitMs` at a time. The others wait for its response in the browser. */
export function sharingWaits(send: Fetch, waitMs: number): Fetch {
  /** Resolves with whether the read that waits at the node has waited in vain; null if there is none. */
  let waiting: Promise<boolean> | null = null;
  return async (url, init) => {
    const { headers } = init;
    const needsOwnWait = 'x-confman-on-timeout' in headers || headers['x-confman-consistency'] === 'linearizable';
    if (headers['x-confman-max-wait'] !== `${waitMs}ms` || needsOwnWait) return send(url, init);
    if (waiting !== null) return send(url, (await waiting) ? { ...init, headers: { ...headers, 'x-confman-max-wait': BRIEF_WAIT } } : init);
    const response = send(url, init);
    waiting = response
      .then(({ status }) => status === 503)
      .catch(() => false)
      .finally(() => (waiting = null));
    return response;
  };
}
