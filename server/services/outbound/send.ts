/** Sends one request under the rules of `rules.ts`. It follows no redirect, and reads only the status and `Retry-After` of the response. */
import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { singleRequest } from '../../../lib/client/node/single-request.ts';
import { causeOf, failureText, proxyStatusOf } from '../../libraries/outbound/failure.ts';
import { proxyFor } from '../../libraries/outbound/proxy.ts';
import { systemContext } from '../../libraries/outbound/trust.ts';
import { Lookups } from './lookups.ts';
import { addressErrorOf, hostOf, urlErrorOf } from './rules.ts';
import type { OutboundRequest, OutboundResponse } from './types.ts';

export type OutboundResult = OutboundResponse | { readonly error: string };

export interface Network {
  readonly resolve: (host: string, request: OutboundRequest) => Promise<readonly LookupAddress[]>;
  /** Sends the request to one of these addresses. */
  readonly connect: (request: OutboundRequest, addresses: readonly LookupAddress[]) => Promise<OutboundResponse>;
}

const lookups = new Lookups((host) => lookup(host, { all: true }));

export const SYSTEM_NETWORK: Network = {
  resolve: (host, { isQueued, signal }) => (isQueued === true ? lookups.resolveQueued(host, signal) : lookups.resolveNow(host)),
  connect: ({ url, method, headers, body, signal }, addresses) =>
    new Promise((resolve, reject) => {
      const target = new URL(url);
      const tls = target.protocol === 'https:' ? { secureContext: systemContext() } : {};
      // A second lookup could return an address that was not checked (DNS rebinding).
      const request = singleRequest(target, { method, headers, signal, tls, addresses }).on('response', (response) => {
        resolve({ status: response.statusCode ?? 0, retryAfter: response.headers['retry-after'] });
        response.destroy();
      });
      request.on('error', reject).end(body);
    }),
};

/** Never rejects. An error has no more of the URL than its host, because the rest may be a secret. */
export async function send(request: OutboundRequest, network: Network = SYSTEM_NETWORK): Promise<OutboundResult> {
  const urlError = urlErrorOf(request.url, request.allow, request.listedOnly);
  if (urlError !== null) return { error: urlError };
  const url = new URL(request.url);
  let proxy: URL | null = null;
  try {
    if (request.usesProxy === true) proxy = proxyFor(url);
    return await attemptInTime(request, proxy, network);
  } catch (error) {
    const advice = proxy === null ? '' : adviceFor(hostOf(url), request.allow, error);
    return { error: failureText(url, proxy, causeOf(error) + advice) };
  }
}

/** Behind a proxy, nodes often cannot resolve public names, and the proxy often refuses bare addresses. */
function adviceFor(host: string, allow: readonly string[], error: unknown): string {
  const needsName = proxyStatusOf(error) === 403 || (error instanceof Error && 'hostname' in error && error.hostname === host);
  return needsName && isIP(host) === 0 && !allow.includes(host)
    ? `; to let the proxy resolve the name, add ${host} to the setting webhook-allow`
    : '';
}

async function attemptInTime(request: OutboundRequest, proxy: URL | null, network: Network): Promise<OutboundResult> {
  const { url, signal, timeoutMs } = request;
  if (signal.aborted) return { error: 'cancelled' };
  const finished = new AbortController();
  return new Promise<OutboundResult>((resolve, reject) => {
    const cancel = (): void => resolve({ error: 'cancelled' });
    const expire = (): void => resolve({ error: failureText(new URL(url), proxy, `no response within ${timeoutMs / 1000} s`) });
    const timer = setTimeout(expire, timeoutMs);
    signal.addEventListener('abort', cancel);
    finished.signal.addEventListener('abort', () => {
      clearTimeout(timer);
      signal.removeEventListener('abort', cancel);
    });
    attempt({ ...request, signal: finished.signal }, proxy, network).then(resolve, reject);
  }).finally(() => finished.abort());
}

async function attempt(request: OutboundRequest, proxy: URL | null, network: Network): Promise<OutboundResult> {
  const { allow, listedOnly, signal } = request;
  const url = new URL(request.url);
  const host = hostOf(url);
  // A listed host may have any address. For any other, the proxy gets the checked addresses, because its own lookup could differ.
  if (proxy !== null && allow.includes(host)) return (await import('./tunnel.ts')).sendThrough(proxy, [host], request);
  const addresses = await network.resolve(host, request);
  signal.throwIfAborted();
  const error = addresses.map(({ address }) => addressErrorOf(url, address, allow, listedOnly)).find((reason) => reason !== null);
  if (error !== undefined) return { error };
  if (proxy === null) return network.connect(request, addresses);
  const ipv4First = addresses.toSorted((a, b) => a.family - b.family).map(({ address }) => address);
  return (await import('./tunnel.ts')).sendThrough(proxy, ipv4First, request);
}
