/** `Fetch` with node:http, which loads quickly. For commands that make a few requests and end. */
import { Agent as HttpAgent, type IncomingMessage, request as requestHttp } from 'node:http';
import { Agent as HttpsAgent, request as requestHttps } from 'node:https';
import { toFetchAnswer } from './response.ts';
import { type Authorities, secureContextFor } from './certificate-authorities.ts';
import { untilAborted } from './until-aborted.ts';
import type { SecureContext } from 'node:tls';
import type { Fetch } from '../transport/fetch.ts';

export interface NodeFetch {
  readonly fetch: Fetch;
  /** Closes idle connections, so that the process can end. */
  readonly close: () => Promise<void>;
}

export interface NodeFetchOptions {
  /** Maximum number of connections for requests. Streams have their own, of which `undiciFetch` opens as many at a time. */
  readonly connectionsMax?: number | undefined;
  /** Certificate authorities (PEM) to trust instead of the system's. A function is called before each request. */
  readonly ca?: Authorities | undefined;
}

export function httpFetch(options: NodeFetchOptions = {}): NodeFetch {
  const settings = { keepAlive: true, maxSockets: options.connectionsMax ?? 64 };
  /** By the certificate authorities that they trust; null is plain HTTP. Each is made at its first request. */
  const agents = new Map<SecureContext | null, HttpAgent>();
  /** Agents that were replaced, and finish their requests. */
  const retired = new Set<HttpAgent>();
  const agentFor = (secure: boolean): HttpAgent => {
    const secureContext = secure ? secureContextFor(options.ca) : null;
    const agent =
      agents.get(secureContext) ?? (secureContext === null ? new HttpAgent(settings) : new HttpsAgent({ ...settings, secureContext }));
    agents.set(secureContext, agent);
    return agent;
  };
  const retireAgents = (): void => {
    for (const agent of agents.values()) retired.add(agent);
    agents.clear();
    for (const agent of retired) {
      agent.maxFreeSockets = 0;
      for (const socket of Object.values(agent.freeSockets).flat()) socket?.destroy();
      if (Object.keys(agent.sockets).length === 0) retired.delete(agent);
    }
  };
  const fetch: Fetch = async (url, init) => {
    const secure = url.startsWith('https:');
    const { method, headers, body, signal, lasting } = init;
    if (init.reconnect === true) retireAgents();
    const length = body === undefined ? {} : { 'content-length': String(Buffer.byteLength(body)) };
    const responded = new Promise<IncomingMessage>((resolve, reject) => {
      const outgoing = (secure ? requestHttps : requestHttp)(url, {
        method,
        headers: { ...headers, ...length },
        ...(lasting === true
          ? { agent: false, ...(secure ? { secureContext: secureContextFor(options.ca) } : {}) }
          : { agent: agentFor(secure) }),
        signal,
      });
      outgoing.once('socket', (socket) => {
        if (!socket.connecting) return;
        init.onConnecting?.(true);
        socket.prependOnceListener(secure ? 'secureConnect' : 'connect', () => init.onConnecting?.(false));
      });
      outgoing.on('error', reject);
      outgoing.on('response', resolve);
      outgoing.end(body);
    });
    const incoming = await untilAborted(signal, responded, (late) => late.destroy());
    return toFetchAnswer(incoming.statusCode ?? 0, incoming.headers, incoming);
  };
  return {
    fetch,
    close: () => {
      for (const agent of [...agents.values(), ...retired]) agent.destroy();
      return Promise.resolve();
    },
  };
}
