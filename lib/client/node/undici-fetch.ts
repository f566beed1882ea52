/** `Fetch` with undici agents. For services that make requests all the time. */
import { Agent, type Dispatcher } from 'undici';
import { RequestQueue } from './request-queue.ts';
import { toFetchAnswer } from './response.ts';
import { secureContextFor } from './certificate-authorities.ts';
import { untilAborted } from './until-aborted.ts';
import type { SecureContext } from 'node:tls';
import type { Fetch } from '../fetch.ts';
import type { NodeFetch, NodeFetchOptions } from './http-fetch.ts';

/** Time after which an attempt to open a TCP connection is given up, because some addresses drop all packets. */
const CONNECT_MS_MAX = 5_000;

export function undiciFetch(options: NodeFetchOptions = {}): NodeFetch {
  const connectionsMax = options.connectionsMax ?? 64;
  const queues = new Map<string, RequestQueue>();
  const agentWith = (connections: number | null, secureContext: SecureContext | null): Agent =>
    new Agent({
      connections,
      // The client itself limits every wait, and event streams have no time limit.
      headersTimeout: 0,
      bodyTimeout: 0,
      connect: { timeout: CONNECT_MS_MAX, ...(secureContext === null ? {} : { secureContext }) },
    });
  const agents = new Map<SecureContext | null, { readonly requests: Agent; readonly streams: Agent }>();
  /**
   * Returns the agent for a request. A stream occupies its connection for as long as it lasts, so streams have agents without a limit on
   * connections.
   */
  const agentFor = (secure: boolean, lasting: boolean): Agent => {
    const trust = secure ? secureContextFor(options.ca) : null;
    const pair = agents.get(trust) ?? { requests: agentWith(connectionsMax, trust), streams: agentWith(null, trust) };
    agents.set(trust, pair);
    return lasting ? pair.streams : pair.requests;
  };
  const fetch: Fetch = async (url, init) => {
    const { origin, pathname, search, protocol } = new URL(url);
    const { method, headers, body, signal, lasting = false } = init;
    const agent = agentFor(protocol === 'https:', lasting);
    const send = async (): Promise<Dispatcher.ResponseData> =>
      agent.request({ origin, path: `${pathname}${search}`, method, headers, body: body ?? null, signal });
    const queue = queues.get(origin) ?? new RequestQueue(connectionsMax);
    queues.set(origin, queue);
    const responded = lasting ? send() : queue.run(signal, send);
    const response = await untilAborted(signal, responded, (late) => late.body.on('error', () => undefined).destroy());
    return toFetchAnswer(response.statusCode, response.headers, response.body);
  };
  return {
    fetch,
    close: async () => {
      await Promise.all([...agents.values()].flatMap(({ requests, streams }) => [requests.destroy(), streams.destroy()]));
    },
  };
}
