/** A tab of a new browser: its cookies, its requests, and the page that it shows. There is one at a time. */
import { flushSync } from 'react-dom';
import { createRoot, type Root } from 'react-dom/client';
import { vi } from 'vitest';
import { Providers } from '../shell/providers.tsx';
import { decodeZone } from '../ui/time-zone.ts';
import { send } from './backend.ts';
import { Outlet, Router } from './next/router.tsx';

export interface SentRequest {
  readonly method: string;
  /** Path and query. */
  readonly address: string;
  readonly headers: Headers;
  readonly body: string | null;
}

/** Runs before a request reaches the API, which waits for it. If it throws, the request fails as on a broken network. */
export type Interceptor = (request: SentRequest) => unknown;

const matches = (pattern: RegExp, { method, address }: SentRequest): boolean => pattern.test(`${method} ${decodeURIComponent(address)}`);

export class Tab {
  /** What the pages have sent from the browser, in order. Reads of the server's render are not among them. */
  readonly requests: SentRequest[] = [];
  /** Errors that no component has caught. */
  readonly errors: unknown[] = [];
  readonly #interceptors = new Set<Interceptor>();
  /** Cookies of the API, which scripts cannot read. */
  readonly #cookies = new Map<string, string>();
  #document: { readonly root: Root; readonly router: Router } | null = null;

  constructor(setCookies: readonly string[]) {
    this.#keep(setCookies);
    vi.stubGlobal('fetch', async (address: string, init?: RequestInit) => this.#fetch(address, init));
    for (const method of ['assign', 'replace'] as const)
      vi.spyOn(location, method).mockImplementation((address) => void this.visit(String(address)));
  }

  /** Path and query of the page. */
  get address(): string {
    return location.pathname + location.search;
  }

  /** What the server has passed to the page and its layouts, as JSON. */
  get serverData(): string {
    return JSON.stringify(this.#document?.router.levels);
  }

  /** Loads a page with an empty query cache. Unlike in a browser, variables of modules keep their values. */
  async visit(address: string): Promise<void> {
    await this.#unload();
    const router = Router.start(() => this.#cookieHeader());
    const root = createRoot(document.body.appendChild(document.createElement('div')), {
      onUncaughtError: (error) => this.errors.push(error),
    });
    this.#document = { root, router };
    await router.navigate(address, 'pushState');
    flushSync(() =>
      root.render(
        <Providers nonce="" renderedAt={Date.now()} zone={decodeZone(undefined)}>
          <Outlet depth={0} />
        </Providers>,
      ),
    );
  }

  /** Intercepts the requests whose method and decoded address match, such as `/^PUT .*webhooks/`, until the returned function is called. */
  intercept(pattern: RegExp, interceptor: Interceptor): () => void {
    const matching: Interceptor = (request) => (matches(pattern, request) ? interceptor(request) : undefined);
    this.#interceptors.add(matching);
    return () => void this.#interceptors.delete(matching);
  }

  /** Holds back the matching requests until the returned function is called. */
  hold(pattern: RegExp): () => void {
    let release = (): void => undefined;
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    this.intercept(pattern, async () => released);
    return release;
  }

  /** Returns the requests so far whose method and decoded address match. */
  sent(pattern: RegExp): readonly SentRequest[] {
    return this.requests.filter((request) => matches(pattern, request));
  }

  async close(): Promise<void> {
    await this.#unload();
    localStorage.clear();
    sessionStorage.clear();
    for (const cookie of document.cookie.split('; ')) document.cookie = `${cookie}; Path=/; Expires=${new Date(0).toUTCString()}`;
  }

  async #unload(): Promise<void> {
    const shown = this.#document;
    this.#document = null;
    shown?.root.unmount();
    document.body.replaceChildren();
    await shown?.router.stop();
  }

  async #fetch(address: string, init: RequestInit = {}): Promise<Response> {
    const headers = new Headers(init.headers);
    const body = typeof init.body === 'string' ? init.body : null;
    const request = { method: init.method ?? 'GET', address, headers, body };
    this.requests.push(request);
    headers.set('cookie', this.#cookieHeader());
    headers.set('origin', location.origin);
    for (const interceptor of this.#interceptors) await interceptor(request);
    const response = await send(address, { ...init, headers });
    this.#keep(response.headers.getSetCookie());
    return response;
  }

  #keep(setCookies: readonly string[]): void {
    for (const [pair = ''] of setCookies.map((header) => header.split(';'))) this.#cookies.set(pair.slice(0, pair.indexOf('=')), pair);
  }

  #cookieHeader(): string {
    return [...this.#cookies.values(), document.cookie].filter((pair) => pair !== '').join('; ');
  }
}
