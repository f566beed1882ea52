/** Tests, with a real provider, that no claim stands in for an absent one. */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { Claims } from '../../auth/access-rules.ts';
import { ProviderProcess, TestBrowser } from '../../auth/testing/provider-process.ts';
import { freePorts } from '../../../testing/harness/ports.ts';
import { startTestApis } from '../testing/test-api.ts';

const RULES = {
  viewer: { claim: 'groups', is: 'viewer' },
  editor: { claim: 'email', is: 'ann@example.com' },
  admin: { claim: 'groups', is: 'admin' },
};

let provider: ProviderProcess;
/** One for each test, so that none reuses a connection to a stopped node. */
let ports: number[];
let origin: string;

beforeAll(async () => {
  ports = [...(await freePorts(5))];
  provider = new ProviderProcess(ports.map((port) => `http://127.0.0.1:${port}/api/v1/session/callback`));
  await provider.start();
});
afterAll(async () => provider.close());

/** Sends a request with a browser's session, or with a key. */
async function send(caller: TestBrowser | string, method: string, path: string, body?: object): Promise<Record<string, string>> {
  const [browser, key] = typeof caller === 'string' ? [new TestBrowser(), { authorization: `Bearer ${caller}` }] : [caller, {}];
  const headers = { origin, 'content-type': 'application/json', ...key };
  const response = await browser.send(`${origin}/api/v1${path}`, {
    method,
    headers,
    body: body === undefined ? null : JSON.stringify(body),
  });
  return (await response.json()) as Record<string, string>;
}

async function startNode(groupsClaim: string): Promise<void> {
  const port = ports.pop()!;
  origin = `http://127.0.0.1:${port}`;
  const { clientId, clientSecret } = ProviderProcess;
  const { issuer } = provider;
  const oidc = { issuer, clientId, clientSecret, scopes: 'openid profile email', groupsClaim, label: '', caFile: null };
  const apis = startTestApis({ nodes: ['n1'], settings: { oidc, allowedOrigins: [origin] } });
  onTestFinished(async () => apis.close());
  await apis.listen([port]);
  for (const [role, condition] of Object.entries(RULES))
    expect(await send(apis.adminKey, 'PUT', `/access-rules/${role}`, { issuer, when: [condition], role })).toMatchObject({ revision: 1 });
}

async function signIn(claims: Claims): Promise<TestBrowser> {
  provider.setClaims({ ann: claims });
  const browser = new TestBrowser();
  const started = await browser.send(`${origin}/api/v1/session/start`);
  await browser.send(await browser.passProvider(started.headers.get('location') ?? '', 'ann'));
  return browser;
}

/** The caller's role, or the error code. */
async function accessOf(caller: TestBrowser | string): Promise<string | undefined> {
  const { role, code } = await send(caller, 'GET', '/session');
  return role ?? code;
}

describe.each([
  ['UserInfo', (claims: Claims): Claims => claims],
  ['the ID token', (claims: Claims): Claims => ({ id_token: claims })],
])('with claims in %s', (_, place) => {
  test.each([
    ['roles', (roles: unknown): Claims => ({ roles })],
    ['/realm_access/roles', (roles: unknown): Claims => ({ realm_access: { roles } })],
  ])('a user without %s has no groups, in any session or token', async (groupsClaim, claimsWith) => {
    await startNode(groupsClaim);
    for (const none of [{}, ...[undefined, null, []].map(claimsWith)]) {
      const session = await signIn(place({ groups: ['admin'], ...claimsWith(['viewer']) }));
      const { secret = '' } = await send(session, 'POST', '/session/keys', { name: 'laptop' });
      expect(await Promise.all([session, secret].map(accessOf))).toEqual(['viewer', 'viewer']);
      const next = await signIn(place({ groups: ['admin'], ...none }));
      expect(await Promise.all([session, secret, next].map(accessOf))).toEqual(['no-access', 'no-access', 'unauthenticated']);
    }
  });
});

test('email_verified counts only for the address that it came with', async () => {
  await startNode('groups');
  const email = 'ann@example.com';
  const roleWith = async (idToken: Claims, userInfo: Claims): Promise<string | undefined> =>
    accessOf(await signIn({ groups: ['viewer'], ...userInfo, id_token: idToken }));
  expect(await roleWith({}, { email, email_verified: true })).toBe('editor');
  expect(await roleWith({ email }, { email, email_verified: true })).toBe('editor');
  expect(await roleWith({ email, email_verified: true }, { email: 'other@example.com' })).toBe('editor');
  expect(await roleWith({ email, email_verified: false }, { email, email_verified: true })).toBe('viewer');
  expect(await roleWith({ email }, { email: 'other@example.com', email_verified: true })).toBe('viewer');
  expect(await roleWith({ email }, { email: 'Ann@Example.com', email_verified: true })).toBe('editor');
  expect(await roleWith({ email_verified: true }, { email, email_verified: false })).toBe('viewer');
});
