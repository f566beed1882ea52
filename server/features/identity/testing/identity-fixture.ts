/** Two nodes with SSO, a trusted issuer and a clock that tests can advance, and a way to get each kind of credential. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { TestBrowser } from '../../../auth/testing/provider-process.ts';
import { TestIssuer } from '../../../auth/testing/test-issuer.ts';
import { SYSTEM_SOURCES } from '../../../services/settings.ts';
import { COMMAND_LEVEL_MAX } from '../../../../lib/contract/command-levels.ts';
import type { ApiSettings } from '../../../http/runtime.ts';
import { type TestApis, startTestApis } from '../../testing/test-api.ts';
import { TestClock } from '../../testing/test-clock.ts';

/** Request headers that authenticate a caller. */
export type Credential = Readonly<Record<string, string>>;

export interface Reply {
  readonly status: number;
  readonly text: string;
  readonly json: Readonly<Record<string, unknown>>;
  /** The session that the response begins, if any. */
  readonly session: Credential;
}

export const PASSWORD = 'correct horse café';
export const HOUR_MS = 3_600_000;
export const bearer = (secret: unknown): Credential => ({ authorization: `Bearer ${String(secret)}` });
const cookiesOf = ({ headers }: Response): Credential => ({
  cookie: headers
    .getSetCookie()
    .map((one) => one.split(';')[0])
    .join('; '),
});

export class IdentityFixture {
  readonly issuer: TestIssuer;
  readonly apis: TestApis;
  readonly admin: Credential;
  readonly clock = new TestClock();
  readonly #folder = mkdtempSync(join(tmpdir(), 'confman-access-'));
  urls: readonly string[] = [];
  /** Time by which the nodes' clocks are ahead. It leaves the timers of waiting requests alone. */
  laterMs = 0;

  private constructor(issuer: TestIssuer, settings: Partial<ApiSettings>, level: number) {
    this.issuer = issuer;
    this.trust([{ issuer: issuer.url, audience: 'api' }]);
    const oidc = {
      issuer: issuer.url,
      clientId: 'confman',
      clientSecret: null,
      scopes: 'openid',
      groupsClaim: 'groups',
      label: '',
      caFile: null,
    };
    this.apis = startTestApis({
      nodes: ['n1', 'n2'],
      level,
      settings: { oidc, trustedIssuersFile: join(this.#folder, 'issuers.json'), sessionMs: HOUR_MS, ...settings },
      sources: {
        ...SYSTEM_SOURCES,
        after: this.clock.after,
        wallMs: () => Date.now() + this.laterMs,
        monotonicMs: () => this.clock.monotonicMs() + this.laterMs,
      },
    });
    this.admin = bearer(this.apis.adminKey);
  }

  /** Starts nodes that stop when the test ends. */
  static async start(settings: Partial<ApiSettings> = {}, level = COMMAND_LEVEL_MAX): Promise<IdentityFixture> {
    const fixture = new IdentityFixture(await TestIssuer.start('ES256'), settings, level);
    onTestFinished(async () => {
      await Promise.all([fixture.apis.close(), fixture.issuer.stop()]);
      rmSync(fixture.#folder, { recursive: true });
    });
    fixture.urls = await fixture.apis.listen();
    return fixture;
  }

  trust(issuers: readonly object[]): void {
    writeFileSync(join(this.#folder, 'issuers.json'), JSON.stringify(issuers));
  }

  /** @param request method and path below `/api/v1`, such as `GET /keys` */
  async send(credential: Credential, request: string, body?: object, node = 0): Promise<Reply> {
    const [method = '', path = ''] = request.split(' ');
    const origin = this.urls[node] ?? '';
    const headers = { origin, ...credential, ...(body === undefined ? {} : { 'content-type': 'application/json' }) };
    const response = await fetch(`${origin}/api/v1${path}`, { method, headers, body: body === undefined ? null : JSON.stringify(body) });
    const text = await response.text();
    const json = /[/+]json/.test(response.headers.get('content-type') ?? '') ? (JSON.parse(text) as Reply['json']) : {};
    return { status: response.status, text, json, session: cookiesOf(response) };
  }

  /** Sends a request that has to succeed, by default with the admin key. */
  async ok(request: string, body?: object, credential = this.admin): Promise<Reply['json']> {
    const { status, text, json } = await this.send(credential, request, body);
    if (status >= 300) throw new Error(`${request}: ${text}`);
    return json;
  }

  /** Grants a role to the group `team`. */
  async rule(role: string, namespaces?: readonly string[]): Promise<void> {
    await this.ok('PUT /access-rules/team', { issuer: this.issuer.url, when: [{ claim: 'groups', is: 'team' }], role, namespaces });
  }

  async token(claims: object = {}): Promise<string> {
    const iat = Math.floor(Date.now() / 1000);
    return this.issuer.token({ sub: 'ann', aud: 'api', iat, exp: iat + 3600, groups: ['team'], ...claims });
  }

  /** Accepts the invitation in a link. */
  async accept(url: unknown, password: string, node = 0): Promise<Reply> {
    const link = new URLSearchParams(new URL(String(url)).hash.slice(1));
    return this.send({}, 'POST /session/password', { username: link.get('user'), invitation: link.get('token'), password }, node);
  }

  /** Creates a local user who edits `shop`, and returns their session. */
  async localUser(username: string): Promise<Credential> {
    const { url } = await this.ok('POST /users', { username, role: 'editor', namespaces: ['shop'] });
    return (await this.accept(url, PASSWORD)).session;
  }

  /** Signs in as `ann` with SSO. */
  async signIn(groups = ['team'], node = 0): Promise<Credential> {
    const browser = new TestBrowser();
    const started = await browser.send(`${this.urls[node]}/api/v1/session/start`);
    const query = new URL(started.headers.get('location') ?? '').searchParams;
    this.issuer.idToken = await this.token({ aud: 'confman', nonce: query.get('nonce'), groups });
    return cookiesOf(await browser.send(`${this.urls[node]}/api/v1/session/callback?code=c&state=${query.get('state')}`));
  }
}
