/** Reading from the leader while a node is behind. If the user chooses it for values too, a cookie tells all tabs and the server's render. */
import type { Fetch } from '../../../lib/client/fetch.ts';
import { briefWait } from './shared-wait.ts';

export function leaderCookieName(clusterId: string): string {
  return `confman_behind_${clusterId}`;
}

/**
 * Returns a `fetch` that has a node that is behind forward reads to the leader, unless they choose their node or waiting time. The node
 * waits shortly first, and hardly at all while `isBehind`.
 */
export function forwardingReads(send: Fetch, isBehind: () => boolean): Fetch {
  return async (url, init) => {
    const { headers } = init;
    const isLinearizable = headers['x-confman-consistency'] === 'linearizable';
    const isChosen = 'x-confman-node' in headers || 'x-confman-max-wait' in headers;
    // Only writes have a request id. Some reads are POST requests.
    const mayWait = !('x-request-id' in headers) && (isLinearizable || 'x-confman-min-version' in headers);
    if (!mayWait || headers['accept'] !== 'application/json' || isChosen) return send(url, init);
    const wait = isBehind() ? briefWait(headers) : isLinearizable ? '500ms' : '100ms';
    return send(url, { ...init, headers: { ...headers, 'x-confman-on-timeout': 'forward', 'x-confman-max-wait': wait } });
  };
}
