/** Tests people who sign in at a real provider on one node, and continue on another. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { freePorts } from '../../../testing/harness/ports.ts';
import { ProviderProcess, TestBrowser } from '../../auth/testing/provider-process.ts';
import { SYSTEM_SOURCES } from '../../services/settings.ts';
import { type TestApis, startTestApis } from '../testing/test-api.ts';
import { TestClock } from '../testing/test-clock.ts';

const clock = new TestClock();
let provider: ProviderProcess;
let apis: TestApis;
let urls: readonly string[];
/** Time by which the nodes' clocks are ahead. */
let laterMs = 0;
const logged: string[] = [];

const GROUPS = { name: 'Ann', email: 'ann@example.com', email_verified: true, groups: ['shop-team'] };

beforeAll(async () => {
  // The provider has to know the nodes before they listen.
  const ports = await freePorts(2);
  const redirects = ports.map((port) => `http://127.0.0.1:${port}/api/v1/session/callback`);
  provider = new ProviderProcess(redirects);
  provider.setClaims({ ann: GROUPS });
  await provider.start();
  const oidc = {
    issuer: provider.issuer,
    clientId: ProviderProcess.clientId,
    clientSecret: ProviderProcess.clientSecret,
    scopes: 'openid profile email',
    groupsClaim: 'groups',
    label: '',
    caFile: null,
  };
  const sources = {
    ...SYSTEM_SOURCES,
    after: clock.after,
    wallMs: () => Date.now() + laterMs,
    monotonicMs: () => clock.monotonicMs() + laterMs,
  };
  const allowedOrigins = ports.map((port) => `http://127.0.0.1:${port}`);
  apis = startTestApis({ nodes: ['n1', 'n2'], settings: { oidc, allowedOrigins }, sources, logged: (line) => logged.push(line) });
  urls = await apis.listen(ports);
});
afterAll(async () => {
  await apis.close();
  await provider.close();
});
beforeEach(async () => {
  laterMs = 0;
  provider.setClaims({ ann: GROUPS });
  await putRule('shop-team');
});

const asAdmin = async (method: string, path: string, body?: unknown): Promise<Response> =>
  fetch(`${urls[0]}/api/v1${path}`, {
    method,
    headers: { authorization: `Bearer ${apis.adminKey}`, ...(body === undefined ? {} : { 'content-type': 'application/json' }) },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
const putRule = async (group: string, more = {}): Promise<void> => {
  const rule = { issuer: provider.issuer, when: [{ claim: 'groups', is: group }], role: 'editor', namespaces: ['shop'], ...more };
  expect((await asAdmin('PUT', '/access-rules/team', rule)).ok).toBe(true);
};
const location = (response: Response): string => response.headers.get('location') ?? '';
const start = async (browser: TestBrowser, query = ''): Promise<string> =>
  location(await browser.send(`${urls[0]}/api/v1/session/start${query}`));
const whoAmI = async (browser: TestBrowser, url = urls[0] ?? ''): Promise<Record<string, unknown>> =>
  (await (await browser.send(`${url}/api/v1/session`)).json()) as Record<string, unknown>;

async function signedIn(login = 'ann'): Promise<TestBrowser> {
  const browser = new TestBrowser();
  const back = await browser.passProvider(await start(browser), login);
  expect(location(await browser.send(back))).toBe('/');
  return browser;
}

test('signs in at one node, and continues at another that applies the sign-in later', async () => {
  const browser = new TestBrowser();
  const back = await browser.passProvider(await start(browser, '?return=/ns/shop%3Fq=1'), 'ann');
  const n2 = apis.cluster.engine('n2');
  n2.pauseApply(true);
  const done = await browser.send(back);
  expect([done.status, location(done)]).toEqual([303, '/ns/shop?q=1']);
  expect(await whoAmI(browser)).toMatchObject({
    actor: { kind: 'person', name: 'Ann' },
    grants: [{ role: 'editor', scope: ['shop'] }],
    role: 'editor',
    scope: ['shop'],
    via: 'cookie',
  });
  for (const [name, value] of browser.cookies(urls[0] ?? '')) browser.cookies(urls[1] ?? '').set(name, value);
  const late = whoAmI(browser, urls[1]);
  n2.pauseApply(false);
  expect(await late).toMatchObject({ actor: { name: 'Ann' } });
  const headers = { origin: urls[1] ?? '', 'content-type': 'application/json' };
  const put = await browser.send(`${urls[1]}/api/v1/namespaces/shop/config/k`, { method: 'PUT', headers, body: '{"value":"v"}' });
  expect(put.ok).toBe(true);
  const { items } = (await (await asAdmin('GET', '/audit?action=person.signed-in&limit=1')).json()) as { items: readonly unknown[] };
  expect(items).toEqual([expect.objectContaining({ actor: 'Ann', actorId: expect.stringMatching(/^person_/) as unknown })]);
});

test('two tabs do not disturb each other, and more than five begin anew', async () => {
  const browser = new TestBrowser();
  const tabs = [await start(browser, '?return=/one'), await start(browser, '?return=/two')];
  const backs = [await browser.passProvider(tabs[1] ?? '', 'ann'), await browser.passProvider(tabs[0] ?? '', 'ann')];
  expect([location(await browser.send(backs[0] ?? '')), location(await browser.send(backs[1] ?? ''))]).toEqual(['/two', '/one']);
  for (let at = 0; at < 8; at += 1) await start(browser);
  expect([...browser.cookies(urls[0] ?? '').keys()].filter((name) => name.startsWith('confman_sign_in_'))).toHaveLength(5);
});

test.each([
  'https://evil.example/x',
  '//evil.example',
  '/.//evil.example/x',
  '/a/..//evil.example',
  '/\\evil.example',
  'javascript:alert(1)',
])('never returns to %s', async (target) => {
  const browser = new TestBrowser();
  const back = await browser.passProvider(await start(browser, `?return=${encodeURIComponent(target)}`), 'ann');
  expect(location(await browser.send(back))).toBe('/');
});

test('a changed rule holds at the next request, a changed group from the next sign-in on', async () => {
  const browser = await signedIn();
  await putRule('shop-team', { role: 'viewer' });
  expect(await whoAmI(browser)).toMatchObject({ role: 'viewer' });
  await putRule('others');
  expect(await whoAmI(browser)).toMatchObject({ code: 'no-access' });
  provider.setClaims({ ann: { ...GROUPS, groups: 'others' } });
  expect(await whoAmI(browser)).toMatchObject({ code: 'no-access' });
  await signedIn();
  // The new rights apply in all browsers of the person.
  expect(await whoAmI(browser)).toMatchObject({ role: 'editor' });
});

test('no write passes by a withdrawn rule, even on a node that has not applied that', async () => {
  const browser = await signedIn();
  for (const [name, value] of browser.cookies(urls[0] ?? '')) browser.cookies(urls[1] ?? '').set(name, value);
  await whoAmI(browser, urls[1]);
  const n2 = apis.cluster.engine('n2');
  n2.pauseApply(true);
  expect((await asAdmin('DELETE', '/access-rules/team')).ok).toBe(true);
  const headers = { origin: urls[1] ?? '', 'content-type': 'application/json' };
  const path = '/api/v1/namespaces/shop/config/late';
  const write = browser.send(`${urls[1]}${path}`, { method: 'PUT', headers, body: '{"value":"v"}' });
  expect(await (await write).json()).toMatchObject({ code: 'no-access' });
  n2.pauseApply(false);
  expect((await asAdmin('GET', '/namespaces/shop/config/late')).status).toBe(404);
});

test('an open stream ends with the rule that let it in', async () => {
  const browser = await signedIn();
  const stream = await browser.send(`${urls[0]}/api/v1/watch?namespace=shop`, { headers: { accept: 'text/event-stream' } });
  expect(stream.status).toBe(200);
  expect((await asAdmin('DELETE', '/access-rules/team')).ok).toBe(true);
  await stream.text();
});

test('an outage of the provider affects only sign-ins', async () => {
  const browser = await signedIn();
  await provider.stop();
  for (laterMs = 0; laterMs <= 3_600_000; laterMs += 1_800_000) expect(await whoAmI(browser)).toMatchObject({ role: 'editor' });
  expect(await start(new TestBrowser())).toMatch(/^\/sign-in\?problem=provider-unavailable/);
  await provider.start();
  await signedIn();
  laterMs = 25 * 3_600_000;
  expect(await whoAmI(browser)).toMatchObject({ code: 'unauthenticated' });
});

test('refuses what was altered, replayed, or begun elsewhere', async () => {
  const browser = new TestBrowser();
  const back = await browser.passProvider(await start(browser), 'ann');
  const altered = new URL(back);
  altered.searchParams.set('state', 'another');
  expect(location(await browser.send(altered.href))).toMatch(/problem=unauthenticated/);
  expect(location(await new TestBrowser().send(back))).toMatch(/problem=unauthenticated/);
  const savedCookies = new Map(browser.cookies(urls[0] ?? ''));
  expect(location(await browser.send(back))).toBe('/');
  expect(location(await browser.send(back))).toMatch(/problem=unauthenticated/);
  const again = new TestBrowser();
  for (const [name, value] of savedCookies) again.cookies(urls[0] ?? '').set(name, value);
  expect(location(await again.send(back))).toMatch(/problem=sign-in-refused/);
  expect(logged.join('\n')).not.toContain(new URL(back).searchParams.get('code') ?? 'a code');
});

test('shows a person without access the claims that a rule could use, and stores nothing about them', async () => {
  provider.setClaims({ bob: { name: 'Bob', hasgroups: true, preferred_username: `"><b>${'long'.repeat(2000)}` } });
  const browser = new TestBrowser();
  const response = await browser.send(await browser.passProvider(await start(browser, '?return=/audit'), 'bob'));
  expect(JSON.stringify([...response.headers]).length).toBeLessThan(1000);
  const page = /content="0;url=([^"<>]+)">/.exec(await response.text())?.[1] ?? '';
  expect(page).toMatch(/^\/sign-in\?problem=groups-left-out&amp;next=%2Faudit#/);
  expect(page).not.toContain('idToken');
  const shown = JSON.parse(decodeURIComponent(page.split('#')[1] ?? '')) as { issuer: string; claims: unknown };
  expect(shown).toMatchObject({ issuer: provider.issuer, subject: 'bob', claims: { name: 'Bob' } });
  const tried = (await (await asAdmin('POST', '/access-rules/try', { issuer: shown.issuer, claims: shown.claims })).json()) as {
    rules: unknown;
  };
  expect(tried.rules).toEqual([]);
  expect(await (await asAdmin('GET', '/people')).text()).not.toContain('Bob');
});

test('names the claim that is too large', async () => {
  const groups = ['shop-team', ...Array.from({ length: 1000 }, (_, at) => `a-group-with-a-name-of-some-length-${at}`)];
  provider.setClaims({ cid: { name: 'Cid', groups } });
  const browser = new TestBrowser();
  const response = await browser.send(await browser.passProvider(await start(browser), 'cid'));
  expect(location(response)).toBe('/sign-in?problem=claims-too-large');
  expect(logged.at(-1)).toContain('most of it in groups');
});

test('an administrator ends all sessions of a person, who ends one', async () => {
  const [one, two] = [await signedIn(), await signedIn()];
  const { items } = (await (await asAdmin('GET', '/people')).json()) as { items: readonly { id: string; grants: unknown }[] };
  expect(items).toEqual([
    expect.objectContaining({ name: 'Ann', email: 'ann@example.com', grants: [{ role: 'editor', scope: ['shop'] }] }),
  ]);
  const out = await one.send(`${urls[0]}/api/v1/session`, { method: 'DELETE', headers: { origin: urls[0] ?? '' } });
  expect(await out.json()).toEqual({ signedOut: true, provider: expect.stringMatching(/\/session\/end\?.*id_token_hint=ey/) as unknown });
  expect([await whoAmI(one), await whoAmI(two)]).toEqual([
    expect.objectContaining({ code: 'unauthenticated' }),
    expect.objectContaining({ role: 'editor' }),
  ]);
  expect((await asAdmin('DELETE', `/people/${items[0]?.id}/sessions`)).ok).toBe(true);
  expect(await whoAmI(two)).toMatchObject({ code: 'unauthenticated' });
});

test('a personal token never has more rights than its owner, and is suspended when they stop signing in', async () => {
  const browser = await signedIn();
  const headers = { origin: urls[0] ?? '', 'content-type': 'application/json' };
  const made = (await (
    await browser.send(`${urls[0]}/api/v1/session/keys`, { method: 'POST', headers, body: '{"name":"laptop"}' })
  ).json()) as { id: string; secret: string };
  const asKey = async (): Promise<unknown> =>
    (await fetch(`${urls[0]}/api/v1/session`, { headers: { authorization: `Bearer ${made.secret}` } })).json();
  expect(await asKey()).toMatchObject({ actor: { kind: 'person', name: 'Ann' }, role: 'editor', scope: ['shop'] });
  await putRule('shop-team', { role: 'viewer' });
  expect(await asKey()).toMatchObject({ role: 'viewer' });
  laterMs = 31 * 24 * 3_600_000;
  expect(await asKey()).toMatchObject({ code: 'unauthenticated', detail: expect.stringContaining('has not signed in') as unknown });
  laterMs = 0;
  expect((await browser.send(`${urls[0]}/api/v1/session/keys/${made.id}`, { method: 'DELETE', headers })).ok).toBe(true);
  expect(await asKey()).toMatchObject({ code: 'unauthenticated' });
});

test('tells people of one name apart in the audit', async () => {
  await signedIn();
  const actors = async (): Promise<unknown> => {
    const { items } = (await (await asAdmin('GET', '/audit?action=person.signed-in&limit=2')).json()) as {
      items: readonly Record<string, unknown>[];
    };
    return items.map(({ actor, actorEmail, actorKind }) => [actor, actorEmail, actorKind]);
  };
  expect((await actors()) as unknown[]).toContainEqual(['Ann', 'ann@example.com', 'person']);
  provider.setClaims({ ann: GROUPS, 'another-ann': { ...GROUPS, email: 'ann@shop.example.com' } });
  await signedIn('another-ann');
  expect(await actors()).toEqual([
    ['Ann', 'ann@shop.example.com', 'person'],
    ['Ann', 'ann@example.com', 'person'],
  ]);
  expect(await (await asAdmin('GET', '/audit?actor=ann@shop.example.com')).json()).toMatchObject({
    items: [{ action: 'person.signed-in', actorEmail: 'ann@shop.example.com' }],
  });
});

test('calls somebody without a name what the provider calls them', async () => {
  const groups = ['shop-team'];
  provider.setClaims({ dan: { preferred_username: 'dan.k', groups }, eve: { groups } });
  const names = await Promise.all(['dan', 'eve'].map(async (login) => (await whoAmI(await signedIn(login)))['actor']));
  expect(names).toEqual([expect.objectContaining({ name: 'dan.k' }), expect.objectContaining({ name: 'eve' })]);
});

test('reports a sign-in that cannot be stored', async () => {
  const browser = new TestBrowser();
  const back = await browser.passProvider(await start(browser), 'ann');
  const { leader } = apis.cluster;
  apis.cluster.leader = null;
  const response = await clock.skippingWaits(async () => browser.send(back));
  apis.cluster.leader = leader;
  expect(location(response)).toBe('/sign-in?problem=no-leader');
});
