/** What credentials may create, backup-only keys, and sign-in limits behind proxies. */
import { expect, test } from 'vitest';
import { routeTable } from '../route-table.ts';
import { IdentityFixture, HOUR_MS, bearer } from './testing/identity-fixture.ts';

const inHours = (hours: number): string => new Date(Date.now() + hours * HOUR_MS).toISOString();
const ADMIN = { name: 'k', role: 'admin' };

test('no credential creates a stronger or longer-lived one', async () => {
  const fixture = await IdentityFixture.start();
  await fixture.rule('admin');
  const user = await fixture.signIn();
  const personal = await fixture.ok('POST /session/keys', ADMIN, user);
  const expiring = await fixture.ok('POST /keys', { ...ADMIN, expiresAt: inHours(5) });
  const sessionOf = async (key: unknown) => (await fixture.send({}, 'POST /session', { key })).session;
  const attempts = [
    ['token', 'POST /session/keys', { name: 'x' }],
    ['short key', 'POST /keys', { ...ADMIN, expiresAt: inHours(0.5) }],
    ['longer key', 'POST /keys', { ...ADMIN, expiresAt: inHours(4) }],
    ['permanent key', 'POST /keys', ADMIN],
    ['user', 'POST /users', null],
  ] as const;
  let invited = 0;
  const all = attempts.map(([name]) => name);
  for (const [who, credential, allowed] of [
    ['user session', user, all],
    ['permanent key', fixture.admin, all.slice(1)],
    ['its session', await sessionOf(fixture.apis.adminKey), all.slice(1)],
    ['expiring key', bearer(expiring['secret']), ['short key', 'longer key']],
    ['its session', await sessionOf(expiring['secret']), ['short key', 'longer key']],
    ['scoped key', bearer((await fixture.ok('POST /keys', { ...ADMIN, scope: ['shop'] }))['secret']), []],
    ['personal token', bearer(personal['secret']), []],
    ['its session', await sessionOf(personal['secret']), []],
    ['workload', bearer(await fixture.token()), ['short key']],
  ] as const) {
    for (const [what, request, body] of attempts) {
      const expected = (allowed as readonly string[]).includes(what) ? 201 : 403;
      expect([who, what, (await fixture.send(credential, request, body ?? { username: `u${(invited += 1)}` })).status]).toEqual([
        who,
        what,
        expected,
      ]);
    }
  }
  expect((await fixture.send(bearer(personal['secret']), `DELETE /session/keys/${String(personal['id'])}`)).status).toBe(403);
});

test('a personal token is shown with its owner and effective permissions', async () => {
  const fixture = await IdentityFixture.start();
  await fixture.rule('viewer', ['shop']);
  const shown = { role: 'viewer', scope: ['shop'], owner: expect.objectContaining({ name: 'ann' }) as unknown };
  expect(await fixture.ok('POST /session/keys', { name: 'laptop' }, await fixture.signIn())).toMatchObject(shown);
  expect((await fixture.ok('GET /keys'))['items']).toContainEqual(expect.objectContaining(shown));
  expect((await fixture.ok('GET /audit?limit=1'))['items']).toMatchObject([{ message: 'laptop (personal access token of ann)' }]);
});

test('a backup-only key downloads backups and does nothing else', async () => {
  const fixture = await IdentityFixture.start();
  expect((await fixture.send(fixture.admin, 'POST /keys', { ...ADMIN, backupOnly: true })).json).toMatchObject({ code: 'invalid-body' });
  const { secret, backupOnly } = await fixture.ok('POST /keys', { name: 'nightly', role: 'viewer', backupOnly: true });
  expect([backupOnly, String(secret).startsWith('confman_')]).toEqual([true, false]);
  const allowed: string[] = [];
  for (const { method, path, right } of [...routeTable(false), { method: 'GET', path: '/v1/kv/?recurse', right: 'read' }]) {
    if (right === 'open') continue;
    const response = await fetch(`${fixture.urls[0]}${path.replaceAll(':', '')}`, { method, headers: bearer(secret) });
    await response.arrayBuffer();
    if (response.status !== 403) allowed.push(`${path} ${response.status}`);
  }
  expect(allowed).toEqual(['/api/v1/backup 200', '/api/v1/backup/saved 200']);
  expect((await fixture.send({}, 'POST /session', { key: secret })).status).toBe(403);
});

test.each([
  [['127.0.0.0/8'], 200],
  [['10.0.0.1'], 429],
  [[], 429],
])('with the trusted proxies %j, failed sign-ins of one client give another %i', async (trustedProxies, status) => {
  const fixture = await IdentityFixture.start({ trustedProxies });
  const from = async (chain: string, key: string): Promise<number> =>
    (await fixture.send({ 'x-forwarded-for': chain }, 'POST /session', { key })).status;
  // The client chooses the first address; the proxy appends the real one.
  for (let at = 0; at < 10; at += 1) await from(`198.51.100.${at}, 192.0.2.1:${4000 + at}`, 'confman_wrong');
  expect([await from('192.0.2.1', fixture.apis.adminKey), await from('192.0.2.2', fixture.apis.adminKey)]).toEqual([429, status]);
});

test('a revoked admin key creates no key at a node that has not applied the revocation', async () => {
  const fixture = await IdentityFixture.start();
  const { id, secret } = await fixture.ok('POST /keys', ADMIN);
  fixture.apis.cluster.engine('n2').pauseApply(true);
  await fixture.ok(`DELETE /keys/${String(id)}`);
  const { json } = await fixture.send({ ...bearer(secret), 'x-confman-max-wait': '200ms' }, 'POST /keys', ADMIN, 1);
  expect(json).toMatchObject({ code: 'unauthenticated' });
  expect((await fixture.ok('GET /keys'))['items']).toHaveLength(2);
});

test('a revoked admin key removes no member at a node that has not applied the revocation', async () => {
  const fixture = await IdentityFixture.start();
  const { id, secret } = await fixture.ok('POST /keys', ADMIN);
  fixture.apis.cluster.engine('n2').pauseApply(true);
  await fixture.ok(`DELETE /keys/${String(id)}`);
  const { status } = await fixture.send({ ...bearer(secret), 'x-confman-max-wait': '200ms' }, 'DELETE /cluster/members/n1', undefined, 1);
  expect(status).toBe(401);
});

test('a sign-in link works once, on its node, until it expires or its key is revoked', async () => {
  const fixture = await IdentityFixture.start();
  const { id, secret } = await fixture.ok('POST /keys', ADMIN);
  const link = async () => ({
    key: String((await fixture.ok('POST /session/links', undefined, bearer(secret)))['url']).split('#link=')[1],
  });
  const status = async (body: object, node = 0): Promise<number> => (await fixture.send({}, 'POST /session', body, node)).status;
  const [first, old] = [await link(), await link()];
  const { session } = await fixture.send({}, 'POST /session', first);
  expect(await fixture.ok('GET /session', undefined, session)).toMatchObject({ key: { id } });
  expect((await fixture.send(session, 'POST /session/links')).status).toBe(403);
  expect([await status(first), await status(first, 1)]).toEqual([401, 401]);
  fixture.laterMs = HOUR_MS / 4;
  expect(await status(old)).toBe(401);
  const last = await link();
  await fixture.ok(`DELETE /keys/${String(id)}`);
  expect(await status(last)).toBe(401);
});
