/** Opens the connections of one request. */
import { isIP, type Socket } from 'node:net';
import type { SecureContext } from 'node:tls';
import { callbackify } from 'node:util';
import { Agent, type buildConnector, type Dispatcher, Pool, ProxyAgent, Socks5ProxyAgent } from 'undici';
import { secureContextFor } from '../../../lib/client/node/certificate-authorities.ts';
import { connectSocket } from '../../../lib/client/node/open-socket.ts';
import { checkServerIdentity } from '../../../lib/client/node/server-identity.ts';
import { systemContext } from './trust.ts';

const RESPONSE_BYTES_MAX = 1024 * 1024;
const CONNECT_MS = 10_000;

interface Route {
  readonly proxy: URL | null;
  /** The only certificate authorities to trust for the target, in place of the system's. They do not apply to the proxy. */
  readonly ca?: string | undefined;
  /** The host that the certificate must name, if the request goes to one of its addresses. */
  readonly host?: string;
  /** Closes the connections. The signal of an undici request has no effect while the proxy is silent. */
  readonly signal?: AbortSignal;
}

/** undici itself sends credentials only if they have both a user and a password. */
function credentialsOf({ username, password }: URL): { readonly token?: string } {
  const credentials = decodeURIComponent(`${username}:${password}`);
  return credentials === ':' ? {} : { token: `Basic ${Buffer.from(credentials).toString('base64')}` };
}

/** Connects to a target or a proxy. `secureContext` applies to `https:`. */
function connector(secureContext: SecureContext, signal: AbortSignal): buildConnector.connector {
  const connect = async ({ hostname, port, protocol }: buildConnector.Options): Promise<Socket> => {
    const isSecure = protocol === 'https:';
    const address = { host: hostname.replaceAll(/[[\]]/g, ''), port: Number(port) || (isSecure ? 443 : 80) };
    return connectSocket(
      { ...address, tls: isSecure ? { secureContext, ALPNProtocols: ['http/1.1'] } : null, limitMs: CONNECT_MS },
      signal,
    );
  };
  // The types of `callbackify` lack the null that stands for no error.
  return callbackify(connect) as unknown as buildConnector.connector;
}

function createDispatcher({ proxy, ca, host }: Route, ended: AbortSignal): Dispatcher {
  const secureContext = ca === undefined ? systemContext() : secureContextFor(ca);
  const limits = { maxResponseSize: RESPONSE_BYTES_MAX };
  if (proxy === null) return new Agent({ ...limits, connect: connector(secureContext, ended) });
  const connect = connector(systemContext(), ended);
  const requestTls = { secureContext, checkServerIdentity, ...(host === undefined || isIP(host) !== 0 ? {} : { servername: host }) };
  const options = { ...limits, requestTls };
  // `ProxyAgent` would dial a SOCKS proxy by itself.
  if (proxy.protocol.startsWith('socks')) return new Socks5ProxyAgent(proxy, { ...options, connect });
  return new ProxyAgent({ ...options, uri: proxy.href, ...credentialsOf(proxy), clientFactory: (origin) => new Pool(origin, { connect }) });
}

export async function withDispatcher<T>(route: Route, work: (dispatcher: Dispatcher) => Promise<T>): Promise<T> {
  const { signal } = route;
  signal?.throwIfAborted();
  const ended = new AbortController();
  const dispatcher = createDispatcher(route, ended.signal);
  const close = async (): Promise<void> => {
    const destroyed = dispatcher.destroy();
    ended.abort();
    await destroyed;
  };
  signal?.addEventListener('abort', () => void close(), { signal: ended.signal });
  try {
    return await work(dispatcher);
  } finally {
    await close();
  }
}
