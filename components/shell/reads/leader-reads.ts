/** Reading from the leader while a node is behind. A cookie names that node, so that all tabs and the server's render do the same. */
import type { Fetch } from '../../../lib/client/fetch.ts';
import { briefWait } from './shared-wait.ts';

export function leaderCookieName(clusterId: string): string {
  return `confman_behind_${clusterId}`;
}

/** Returns a `fetch` that has reads forwarded to the leader while `isOn`, unless they choose their node or waiting time. */
export function forwardingReads(send: Fetch, isOn: () => boolean): Fetch {
  return async (url, init) => {
    const { headers } = init;
    const isChosen = 'x-confman-node' in headers || 'x-confman-max-wait' in headers;
    if (init.method !== 'GET' || headers['accept'] !== 'application/json' || isChosen || !isOn()) return send(url, init);
    return send(url, { ...init, headers: { ...headers, 'x-confman-on-timeout': 'forward', 'x-confman-max-wait': briefWait(headers) } });
  };
}
