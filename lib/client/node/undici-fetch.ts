/** `Fetch` with undici agents. For services that make requests all the time. */
import { Agent, Client, type Dispatcher } from 'undici';
import { RequestQueue } from './request-queue.ts';
import { toFetchAnswer } from './response.ts';
import { secureContextFor } from './certificate-authorities.ts';
import { untilAborted } from './until-aborted.ts';
import type { SecureContext } from 'node:tls';
import type { Fetch } from '../fetch.ts';
import type { NodeFetch, NodeFetchOptions } from './http-fetch.ts';

/** Time after which an attempt to open a TCP connection is given up, because some addresses drop all packets. */
const CONNECT_MS_MAX = 5_000;

const settingsFor = (secureContext: SecureContext | null): Client.Options => ({
  // The client itself limits every wait, and event streams have no time limit.
  headersTimeout: 0,
  bodyTimeout: 0,
  connect: { timeout: CONNECT_MS_MAX, ...(secureContext === null ? {} : { secureContext }) },
});

export function undiciFetch(options: NodeFetchOptions = {}): NodeFetch {
  const connectionsMax = options.connectionsMax ?? 64;
  const queues = new Map<string, RequestQueue>();
  const agents = new Map<SecureContext | null, { readonly requests: Agent; readonly longPolls: Agent }>();
  const streams = new Set<Client>();
  /** A long poll occupies its connection for as long as it lasts, so its agent has no limit on connections. */
  const agentFor = (trust: SecureContext | null, lasting: boolean): Agent => {
    const pair = agents.get(trust) ?? {
      requests: new Agent({ ...settingsFor(trust), connections: connectionsMax }),
      longPolls: new Agent(settingsFor(trust)),
    };
    agents.set(trust, pair);
    return lasting ? pair.longPolls : pair.requests;
  };
  /** A stream has its own client. An agent reconnects after each aborted request, which would double the handshakes of a failover. */
  const openStream = async (client: Client, request: Dispatcher.RequestOptions): Promise<Dispatcher.ResponseData> => {
    streams.add(client);
    const release = (): void => {
      if (streams.delete(client)) void client.destroy();
    };
    try {
      const response = await client.request(request);
      response.body.once('close', release);
      return response;
    } catch (error) {
      release();
      throw error;
    }
  };
  const fetch: Fetch = async (url, init) => {
    const { origin, pathname, search, protocol } = new URL(url);
    const { method, headers, body, signal, lasting = false } = init;
    const trust = protocol === 'https:' ? secureContextFor(options.ca) : null;
    const request = { origin, path: `${pathname}${search}`, method, headers, body: body ?? null, signal };
    const send = async (): Promise<Dispatcher.ResponseData> =>
      lasting && method === 'GET' ? openStream(new Client(origin, settingsFor(trust)), request) : agentFor(trust, lasting).request(request);
    const queue = queues.get(origin) ?? new RequestQueue(connectionsMax);
    queues.set(origin, queue);
    const responded = lasting ? send() : queue.run(signal, send);
    const response = await untilAborted(signal, responded, (late) => late.body.on('error', () => undefined).destroy());
    return toFetchAnswer(response.statusCode, response.headers, response.body);
  };
  return {
    fetch,
    close: async () => {
      const pools = [...agents.values()].flatMap(({ requests, longPolls }) => [requests, longPolls]);
      await Promise.all([...pools, ...streams].map(async (dispatcher) => dispatcher.destroy()));
    },
  };
}
