/** Starts a certified OpenID provider for a test, and signs people in there as a browser would. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

export type PeopleClaims = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

export class ProviderProcess {
  static readonly clientId = 'confman';
  static readonly clientSecret = 'a-secret-that-the-cluster-and-its-provider-share';
  readonly #folder = mkdtempSync(join(tmpdir(), 'confman-provider-'));
  readonly #redirects: readonly string[];
  #child: ChildProcess | null = null;
  issuer = '';

  /** @param redirects URLs to which the provider may send browsers back */
  constructor(redirects: readonly string[]) {
    this.#redirects = redirects;
  }

  /** Sets the claims of people, which count from their next sign-in on. */
  setClaims(people: PeopleClaims): void {
    writeFileSync(join(this.#folder, 'claims.json'), JSON.stringify(people));
  }

  async start(): Promise<void> {
    const port = this.issuer === '' ? '0' : new URL(this.issuer).port;
    const program = ['--import', 'tsx', join(import.meta.dirname, 'provider-main.ts')];
    const args = [join(this.#folder, 'claims.json'), this.#redirects.join(','), ProviderProcess.clientSecret, port];
    const child = spawn(process.execPath, [...program, ...args], { stdio: ['pipe', 'pipe', 'ignore'] });
    this.#child = child;
    const [line] = (await once(createInterface({ input: child.stdout }), 'line')) as [string];
    ({ issuer: this.issuer } = JSON.parse(line) as { readonly issuer: string });
  }

  async stop(): Promise<void> {
    const child = this.#child;
    this.#child = null;
    if (child === null) return;
    const ended = once(child, 'exit');
    child.kill();
    await ended;
  }

  async close(): Promise<void> {
    await this.stop();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/**
 * A simple browser. It keeps cookies by host and port, because all nodes run on one machine, and follows redirects and forms one at a time.
 */
export class TestBrowser {
  readonly #cookies = new Map<string, Map<string, string>>();

  cookies(origin: string): Map<string, string> {
    const known = this.#cookies.get(origin) ?? new Map<string, string>();
    this.#cookies.set(origin, known);
    return known;
  }

  async send(url: string, init: RequestInit = {}): Promise<Response> {
    const { origin } = new URL(url);
    const jar = this.cookies(origin);
    const cookie = [...jar].map(([name, value]) => `${name}=${value}`).join('; ');
    const headers = { ...(init.headers as Record<string, string>), ...(cookie === '' ? {} : { cookie }) };
    const response = await fetch(url, { ...init, headers, redirect: 'manual' });
    for (const set of response.headers.getSetCookie()) {
      const [pair = ''] = set.split(';');
      const [name, value] = [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)];
      if (value === '' || /max-age=0|expires=Thu, 01 Jan 1970/i.test(set)) jar.delete(name);
      else jar.set(name, value);
    }
    return response;
  }

  /** Signs in at the provider as `login`. Returns the URL to which the provider sends the browser back. */
  async passProvider(first: string, login: string): Promise<string> {
    const { origin } = new URL(first);
    let url = first;
    for (let step = 0; step < 20; step += 1) {
      if (new URL(url).origin !== origin) return url;
      let response = await this.send(url);
      if (response.status === 200) {
        const html = await response.text();
        const action = /<form[^>]+action="([^"]+)"/.exec(html)?.[1] ?? '';
        const prompt = /name="prompt" value="([^"]+)"/.exec(html)?.[1] ?? '';
        response = await this.send(new URL(action, url).href, {
          method: 'POST',
          body: new URLSearchParams({ prompt, login, password: 'x' }),
        });
      }
      url = new URL(response.headers.get('location') ?? '', url).href;
    }
    throw new Error(`the provider did not come to an end: ${url}`);
  }
}
