/**
 * Lets the reads that wait for a lagging node share one connection. Browsers allow only six per host, and give them to reads first, so
 * reads that are retried without limit would keep the scripts of dialogs from ever loading.
 */
import type { Fetch, FetchInit } from '../../../lib/client/fetch.ts';

/** Maximum wait of a read at a node that is known to lag. A linearizable read needs more, because it asks a quorum first. */
export function briefWait(headers: FetchInit['headers']): string {
  return headers['x-confman-consistency'] === 'linearizable' ? '300ms' : '10ms';
}

/** Returns a `fetch` that sends one read with a maximum wait of `waitMs` at a time. The others wait for its response in the browser. */
export function sharingWaits(send: Fetch, waitMs: number): Fetch {
  /** Resolves with whether the read that waits at the node has waited in vain; null if there is none. */
  let waiting: Promise<boolean> | null = null;
  return async (url, init) => {
    const { headers } = init;
    if (headers['x-confman-max-wait'] !== `${waitMs}ms` || 'x-confman-on-timeout' in headers) return send(url, init);
    if (waiting !== null)
      return send(url, (await waiting) ? { ...init, headers: { ...headers, 'x-confman-max-wait': briefWait(headers) } } : init);
    const response = send(url, init);
    waiting = response
      .then(({ status }) => status === 503)
      .catch(() => false)
      .finally(() => (waiting = null));
    return response;
  };
}
