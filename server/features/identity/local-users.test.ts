import { hash } from 'node:crypto';
import { expect, test, vi } from 'vitest';
import type { LocalUser } from '../../../lib/contract/schemas/users.ts';
import { COMMAND_LEVEL_MAX } from '../../../lib/contract/command-levels.ts';
import { Passwords } from '../../auth/passwords.ts';
import { IdentityFixture, HOUR_MS, PASSWORD, type Reply } from './testing/identity-fixture.ts';

const signIn = async (fixture: IdentityFixture, username: string, password: string, address = '192.0.2.1'): Promise<Reply> =>
  fixture.send({ 'x-forwarded-for': address }, 'POST /session/password', { username, password });

test('an invitation is used once, even on two nodes at the same time, and no hash leaves the node', async () => {
  const fixture = await IdentityFixture.start();
  const proposals = vi.spyOn(fixture.apis.cluster.engine('n1'), 'propose');
  await fixture.ok('PUT /access-rules/all', { issuer: 'local', when: [{ claim: 'groups', is: 'dev' }], role: 'viewer' });
  const { url } = await fixture.ok('POST /users', { username: 'a.b', name: 'Ana', groups: ['dev'], role: 'editor', namespaces: ['shop'] });
  expect((await fixture.accept(url, 'too short')).text).toContain('at least 15');
  expect((await fixture.accept(`${String(url)}x`, PASSWORD)).status).toBe(401);
  const both = await Promise.all([fixture.accept(url, PASSWORD, 0), fixture.accept(url, PASSWORD, 1)]);
  expect(new Set(both.map(({ status }) => status))).toEqual(new Set([200, 401]));
  const sent = { username: 'A.B', password: PASSWORD.normalize('NFD') };
  const { session } = await signIn(fixture, sent.username, sent.password);
  expect(await fixture.ok('GET /session', undefined, session)).toMatchObject({
    actor: { name: 'Ana', kind: 'person' },
    issuer: 'local',
    grants: [
      { role: 'viewer', scope: null },
      { role: 'editor', scope: ['shop'] },
    ],
  });
  expect(JSON.stringify(proposals.mock.calls)).not.toContain(hash('sha256', JSON.stringify(sent)));
  for (const path of ['/users', '/people', '/audit'])
    expect(JSON.stringify(await fixture.ok(`GET ${path}`))).not.toMatch(/scrypt|horse|[0-9a-f]{64}/);
  expect((await fixture.send(fixture.admin, 'POST /users', { username: 'a.b', role: 'admin' })).json).toMatchObject({
    code: 'user-exists',
  });
  expect(await fixture.ok('GET /session', undefined, session)).toMatchObject({ role: 'editor' });
  await fixture.ok('DELETE /users/a.b');
});

test('checking an invitation does not use it up, and guesses are limited', async () => {
  const fixture = await IdentityFixture.start();
  const { url } = await fixture.ok('POST /users', { username: 'ana', role: 'viewer' });
  const token = new URLSearchParams(String(url).split('#')[1]).get('token');
  const check = async (username: string, invitation = token): Promise<Reply> =>
    fixture.send({ 'x-forwarded-for': '192.0.2.1' }, 'POST /session/invitation', { username, invitation });
  expect([(await check('ana')).json, (await check('ben')).json]).toEqual([{ valid: true }, { valid: false }]);
  expect((await fixture.accept(url, PASSWORD)).status).toBe(200);
  expect((await check('ana')).json).toEqual({ valid: false });
  for (let guess = 0; guess < 8; guess++) await check('ana', `guess-${guess}`);
  expect((await check('ana', 'another')).json).toMatchObject({ code: 'rate-limited' });
});

test('a reset voids the password and earlier links, and an invitation expires after 24 hours', async () => {
  const fixture = await IdentityFixture.start();
  await fixture.localUser('ana');
  const [first, second] = [await fixture.ok('POST /users/ana/reset', { groups: ['leads'] }), await fixture.ok('POST /users/ana/reset', {})];
  expect([(await signIn(fixture, 'ana', PASSWORD)).status, (await fixture.accept(first['url'], PASSWORD)).status]).toEqual([401, 401]);
  fixture.laterMs = 24.1 * HOUR_MS;
  expect((await fixture.accept(second['url'], PASSWORD)).status).toBe(401);
  expect((await fixture.ok('GET /users'))['items']).toMatchObject([{ state: 'invitation-expired', groups: ['leads'] }]);
  fixture.laterMs = 23.9 * HOUR_MS;
  expect((await fixture.accept(second['url'], PASSWORD)).status).toBe(200);
});

test('a new user with the name of a removed one inherits neither rule nor sessions', async () => {
  const fixture = await IdentityFixture.start();
  const old = await fixture.localUser('ana');
  await fixture.ok('PUT /access-rules/extra', { issuer: 'local', when: [{ claim: 'sub', is: 'ana' }], role: 'viewer' });
  expect(await fixture.ok('DELETE /users/ana')).toMatchObject({ remainingRules: ['extra'] });
  await fixture.ok('DELETE /access-rules/extra');
  expect((await fixture.send(fixture.admin, 'DELETE /users/ana')).status).toBe(404);
  const { url } = await fixture.ok('POST /users', { username: 'ana' });
  expect((await fixture.accept(url, PASSWORD)).json).toMatchObject({ code: 'no-access' });
  expect((await fixture.send(old, 'GET /session')).status).toBe(401);
});

test('parallel guesses are limited per account and per address', async () => {
  const fixture = await IdentityFixture.start({ trustedProxies: ['127.0.0.1'] });
  await fixture.localUser('ana');
  const guesses = async (from: (at: number) => readonly [string, string]): Promise<number> => {
    const all = Array.from({ length: 15 }, (_, at) => from(at)).map(async ([username, address]) =>
      fixture.send({ 'x-forwarded-for': address }, 'POST /session/password', { username, password: PASSWORD, invitation: 'guess' }),
    );
    return (await Promise.all(all)).filter(({ status }) => status !== 429).length;
  };
  expect(await guesses((at) => [`user${at}`, '192.0.2.9'])).toBe(10);
  expect((await signIn(fixture, 'ana', 'wrong')).json['detail']).toBe((await signIn(fixture, 'nobody', 'wrong')).json['detail']);
  expect(await guesses((at) => ['ana', `198.51.100.${at}`])).toBe(9);
  expect((await signIn(fixture, 'ana', PASSWORD)).status).toBe(429);
  fixture.laterMs = 60_000;
  expect((await signIn(fixture, 'ana', PASSWORD)).status).toBe(200);
});

test('a password that is too common is refused without using up the invitation, and a short one from before keeps working', async () => {
  const fixture = await IdentityFixture.start();
  const { id, url } = await fixture.ok('POST /users', { username: 'ana', role: 'viewer' });
  for (const password of ['password1234', 'Password12345678!'])
    expect((await fixture.accept(url, password)).json['code']).toBe('invalid-body');
  expect((await fixture.accept(url, PASSWORD)).status).toBe(200);
  const { secretIndex } = fixture.apis.cluster.engine('n1').read('default', { type: 'localUser', person: String(id) }).data!;
  const passwordHash = await new Passwords().hash('password1234', Buffer.from('salt'));
  expect(passwordHash).toMatch(/^scrypt\$32768\$8\$3\$/);
  const body = { type: 'local-sign-in', person: String(id), secretIndex, passwordHash } as const;
  fixture.apis.cluster.append({
    level: COMMAND_LEVEL_MAX,
    actor: { keyId: String(id), name: 'ana' },
    requestId: '',
    idempotency: null,
    body,
  });
  expect((await signIn(fixture, 'ana', 'password1234')).status).toBe(200);
});

test('consecutive wrong passwords make the delay grow, until a reset', async () => {
  const fixture = await IdentityFixture.start();
  await fixture.localUser('ana');
  const verify = vi.spyOn(Passwords.prototype, 'verify').mockResolvedValue(false);
  let guesses = 0;
  for (let minutes = 0; minutes < 40; minutes += 1) {
    fixture.laterMs += 61_000;
    if ((await signIn(fixture, 'ana', 'wrong')).status === 401) guesses += 1;
  }
  verify.mockRestore();
  expect(guesses).toBe(14);
  expect((await signIn(fixture, 'ana', PASSWORD)).status).toBe(429);
  await fixture.accept((await fixture.ok('POST /users/ana/reset', {}))['url'], PASSWORD, 1);
  expect((await signIn(fixture, 'ana', PASSWORD)).status).toBe(200);
});

test('users change their own password, which ends their other sessions', async () => {
  const fixture = await IdentityFixture.start();
  const [ana, newPassword] = [await fixture.localUser('ana'), 'seven lanterns in fog'];
  const change = async (who: typeof ana, body: object): Promise<Reply> =>
    fixture.send(who, 'PUT /session/password', { password: PASSWORD, newPassword, ...body });
  expect((await change(fixture.admin, {})).status).toBe(403);
  expect((await change(ana, { password: 'wrong' })).json['errors']).toMatchObject([{ pointer: '/password' }]);
  for (const unfit of [PASSWORD, 'ana-ana-ana-2026!'])
    expect((await change(ana, { newPassword: unfit })).json['errors']).toMatchObject([{ pointer: '/newPassword' }]);
  const proposals = vi.spyOn(fixture.apis.cluster.engine('n1'), 'propose');
  const { session } = await change(ana, {});
  expect(JSON.stringify(proposals.mock.calls)).not.toContain(hash('sha256', JSON.stringify({ password: PASSWORD, newPassword })));
  expect([(await fixture.send(ana, 'GET /session')).status, (await fixture.send(session, 'GET /session')).status]).toEqual([401, 200]);
  expect([(await signIn(fixture, 'ana', PASSWORD)).status, (await signIn(fixture, 'ana', newPassword)).status]).toEqual([401, 200]);
});

test('an invitation can grant reveal, and a change of groups applies to open sessions', async () => {
  const fixture = await IdentityFixture.start();
  await fixture.ok('PUT /access-rules/leads', { issuer: 'local', when: [{ claim: 'groups', is: 'leads' }], role: 'admin' });
  const grants = [{ role: 'viewer', scope: ['shop'], reveal: true }];
  const invited = await fixture.ok('POST /users', { username: 'ana', role: 'viewer', namespaces: ['shop'], reveal: true });
  expect(invited).toMatchObject({ grants });
  const { session } = await fixture.accept(invited['url'], PASSWORD);
  expect(await fixture.ok('PUT /users/ana', { groups: ['leads'] })).toMatchObject({ name: 'ana', grants: [{ role: 'admin' }, ...grants] });
  expect(await fixture.ok('GET /session', undefined, session)).toMatchObject({ role: 'admin' });
  await fixture.ok('PUT /users/ana', { name: 'Ana', groups: [] });
  expect(await fixture.ok('GET /session', undefined, session)).toMatchObject({ actor: { name: 'Ana' }, grants });
  expect((await fixture.send(fixture.admin, 'PUT /users/nobody', { groups: [] })).status).toBe(404);
});

test('with local-users off, nobody is invited or signs in with a password', async () => {
  const fixture = await IdentityFixture.start({ localUsers: false });
  for (const { text } of [await fixture.send(fixture.admin, 'POST /users', { username: 'ana' }), await signIn(fixture, 'ana', PASSWORD)])
    expect(text).toContain('local users are disabled');
});

test('of concurrent changes of a user with the same etag, one applies, and may be repeated', async () => {
  const fixture = await IdentityFixture.start();
  await fixture.ok('POST /users', { username: 'ana' });
  const read = async (): Promise<LocalUser | undefined> => ((await fixture.ok('GET /users'))['items'] as LocalUser[])[0];
  const conditional = { ...fixture.admin, 'if-match': `"${(await read())?.etag}"` };
  const join = async (group: string): Promise<number> => (await fixture.send(conditional, 'PUT /users/ana', { groups: [group] })).status;
  const groups = ['a', 'b', 'c', 'd'];
  const statuses = await Promise.all(groups.map(join));
  expect(statuses.toSorted((a, b) => a - b)).toEqual([200, 412, 412, 412]);
  const winner = groups[statuses.indexOf(200)] ?? '';
  expect([(await read())?.groups, await join(winner)]).toEqual([[winner], 200]);
});
