/** What a client and those derived from it have in common: the endpoints, the limits, and one lifetime. */
import { orderEndpoints } from '../endpoint-order.ts';
import { type Environment, systemEnvironment } from '../environment.ts';
import type { ClientOptions, Timeouts } from '../types.ts';
import { type Backoff, backoffOf } from './backoff.ts';
import { checkedEndpoints } from './checked-options.ts';
import { type Deadline, type Limits, startDeadline } from './deadline.ts';
import type { Cause } from './failover/endpoint.ts';
import { EndpointList } from './failover/endpoint-list.ts';
import type { Endpoints } from './failover/endpoints.ts';
import { SingleAddress } from './failover/single-address.ts';
import type { Fetch, FetchAnswer } from './fetch.ts';

const defaultTimeouts: Timeouts = { totalMs: 30_000, attemptMs: 10_000, beforeCacheMs: 3000, streamIdleMs: 16_000 };
const HEDGE_MS = 300;
const READINESS_MS = 3000;

export class Channel {
  readonly endpoints: Endpoints;
  readonly environment: Environment;
  readonly timeouts: Timeouts & { readonly hedgeMs: number };
  readonly retry: Backoff;
  readonly fetch: Fetch;
  readonly #headers: ClientOptions['headers'];
  readonly #lifetime = new AbortController();

  constructor(options: ClientOptions) {
    this.environment = options.environment ?? systemEnvironment;
    this.timeouts = { ...defaultTimeouts, ...options.timeouts, hedgeMs: options.timeouts?.hedgeMs ?? HEDGE_MS };
    this.retry = backoffOf(options.retry);
    this.fetch = options.fetch ?? (async (url, init) => globalThis.fetch(url, init));
    const urls = orderEndpoints(checkedEndpoints(options.endpoints), options.endpointOrder ?? 'listed', () => this.environment.random());
    const hedgeMs = Number.isFinite(this.timeouts.hedgeMs) ? this.timeouts.hedgeMs : HEDGE_MS;
    this.endpoints = urls.length > 1 ? new EndpointList(urls, hedgeMs) : new SingleAddress(urls[0] ?? '', hedgeMs);
    this.#headers = options.headers;
  }

  get closed(): AbortSignal {
    return this.#lifetime.signal;
  }

  /** Ends all calls and streams, and refuses later ones. */
  close(): void {
    this.#lifetime.abort();
  }

  /** Starts the deadline of a call or stream, which also ends with the client. */
  deadline(limits: Limits, signal?: AbortSignal): Deadline {
    return startDeadline(this.environment, limits, signal, this.closed);
  }

  recordFailure(url: string, cause: Cause, spreads = false): void {
    this.endpoints.recordFailure(url, cause, this.environment.now(), this.environment.random(), spreads);
  }

  recordStream(url: string, state: 'stale' | 'recovered'): void {
    this.endpoints.recordStream(url, state, this.environment.now(), this.environment.random());
  }

  /** Checks the first endpoint in the background if that is due, and returns to it if it is ready. No call waits for this. */
  checkFailback(): void {
    const url = this.endpoints.takeFailbackCheck(this.environment.now(), () => this.environment.random());
    if (url !== null) this.#failBackIfReady(url).catch(() => undefined);
  }

  /** Requests a health check, without a credential. */
  async probe(url: string, signal: AbortSignal): Promise<FetchAnswer> {
    const { fetch } = this;
    return fetch(url, {
      method: 'GET',
      headers: { ...this.#headers },
      signal,
      redirect: 'manual',
      credentials: 'same-origin',
      cache: 'no-store',
    });
  }

  async #failBackIfReady(url: string): Promise<void> {
    const { signal, close } = this.deadline(READINESS_MS);
    try {
      const response = await this.probe(`${url}/health/ready`, signal);
      // An agent that serves its saved values is ready too.
      const isReady = /"status":\s*"(?:ready|degraded)"/.test(await response.text()) && response.status === 200;
      if (isReady) this.endpoints.failBack(this.environment.now());
    } finally {
      close();
    }
  }
}
