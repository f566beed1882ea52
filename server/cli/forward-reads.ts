/** Keeps a command that writes from waiting for its node: the leader serves the reads that the node is too far behind for. */
import type { Fetch } from '../../lib/client/fetch.ts';

/** Time that the node gets to catch up. It includes the round trip of a linearizable read. */
const CATCH_UP = '250ms';

/** Streams cannot be forwarded, and `--node` and `--on-timeout` are the user's own choice. */
export function forwardingReads(send: Fetch): Fetch {
  let isUnavailable = false;
  return async (url, init) => {
    const { headers } = init;
    const mayWait = headers['x-confman-consistency'] === 'linearizable' || 'x-confman-min-version' in headers;
    const isChosen = 'x-confman-node' in headers || 'x-confman-on-timeout' in headers;
    // Only writes have a request id. Some reads are POST requests.
    const isRead = !('x-request-id' in headers);
    if (!isRead || !mayWait || isChosen || headers['accept'] !== 'application/json') return send(url, init);
    // Retries get the node's usual wait, so that they outlast an election.
    const wait = isUnavailable ? {} : { 'x-confman-max-wait': CATCH_UP };
    const response = await send(url, { ...init, headers: { ...wait, ...headers, 'x-confman-on-timeout': 'forward' } });
    isUnavailable = response.status === 503;
    return response;
  };
}
