/** Keeps a command that writes from waiting for its node: the leader serves the reads that the node is too far behind for. */
import type { Fetch } from '../../lib/client/transport/fetch.ts';

/** Time that the node gets to catch up. It includes the round trip of a linearizable read. */
const CATCH_UP = '250ms';

/**
 * Wraps `send` so that a lagging node forwards reads to the leader. Exceptions: streams cannot be forwarded, and `--node` and
 * `--on-timeout` are the user's own choice.
 */
export function forwardingReads(send: Fetch): Fetch {
  let isUnavailable = false;
  return async (url, init) => {
    const { headers } = init;
    const mayWait = headers['x-confman-consistency'] === 'linearizable' || 'x-confman-min-version' in headers;
    const hasUserChoice = 'x-confman-node' in headers || 'x-confman-on-timeout' in headers;
    // Only writes have a request id. Some reads are POST requests.
    const isRead = !('x-request-id' in headers);
    if (!isRead || !mayWait || hasUserChoice || headers['accept'] !== 'application/json') return send(url, init);
    const forwardInit = { ...init, headers: { ...headers, 'x-confman-on-timeout': 'forward' } };
    // Retries get the node's usual wait, so that they outlast an election.
    const isShortWait = !isUnavailable && !('x-confman-max-wait' in headers);
    const response = await send(
      url,
      isShortWait ? { ...forwardInit, headers: { ...forwardInit.headers, 'x-confman-max-wait': CATCH_UP } } : forwardInit,
    );
    isUnavailable = response.status === 503;
    return response;
  };
}
