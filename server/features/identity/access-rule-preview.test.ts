/** A change of a rule says how it widens access, and an expiring credential cannot widen it. */
import { expect, test } from 'vitest';
import { IdentityFixture, type Credential, HOUR_MS, PASSWORD, bearer } from './testing/identity-fixture.ts';

const RULE = { issuer: 'local', when: [{ claim: 'sub', is: 'bo' }], role: 'editor', namespaces: ['shop'] };
const HOOK = { url: 'https://chat.example.com/hook', namespaces: ['shop'], paused: true };
const expiring = (): object => ({ name: 'k', role: 'admin', expiresAt: new Date(Date.now() + HOUR_MS / 2).toISOString() });

const EXPIRING: Readonly<Record<string, (fixture: IdentityFixture) => Promise<Credential>>> = {
  'API key': async (fixture) => bearer((await fixture.ok('POST /keys', expiring()))['secret']),
  'API key session': async (fixture) =>
    (await fixture.send({}, 'POST /session', { key: (await fixture.ok('POST /keys', expiring()))['secret'] })).session,
  'personal token': async (fixture) => bearer((await fixture.ok('POST /session/keys', expiring(), await fixture.signIn()))['secret']),
  'workload token': async (fixture) => bearer(await fixture.token()),
};

test('a dry run names each widening and saves nothing', async () => {
  const fixture = await IdentityFixture.start();
  await fixture.ok('PUT /access-rules/bo', RULE);
  const wider = { ...RULE, namespaces: undefined, reveal: true };
  const widens = ['it applies to all namespaces instead of only shop', 'it allows reading restricted values'];
  expect(await fixture.ok('PUT /access-rules/bo?dryRun=true', wider)).toMatchObject({ dryRun: true, revision: 2, widens });
  expect(await fixture.ok('GET /access-rules/bo')).toMatchObject({ revision: 1, rule: RULE });
  expect(await fixture.ok('PUT /access-rules/bo', wider)).toMatchObject({ revision: 2, widens });
  expect(await fixture.ok('PUT /access-rules/bo', RULE)).toMatchObject({ widens: [] });
});

test.each(Object.keys(EXPIRING))('an expiring %s can keep, narrow and withdraw access, but not grant any', async (kind) => {
  const fixture = await IdentityFixture.start();
  await fixture.rule('admin');
  await fixture.ok('PUT /access-rules/bo', RULE);
  await fixture.ok('POST /users', { username: 'bo', groups: ['a', 'b'] });
  await fixture.ok('PUT /webhooks/chat', HOOK);
  const credential = await EXPIRING[kind]!(fixture);
  const refused: readonly (readonly [string, object])[] = [
    ['PUT /access-rules/new', RULE],
    ['PUT /access-rules/bo', { ...RULE, role: 'admin' }],
    ['PUT /access-rules/bo?dryRun=true', { ...RULE, reveal: true }],
    ['PUT /access-rules/bo', { ...RULE, when: [{ claim: 'sub', is: 'cy' }] }],
    ['PUT /users/bo', { groups: ['a', 'leads'] }],
    ['POST /users', { username: 'cy' }],
    ['POST /users/bo/reset', {}],
    ['PUT /webhooks/new', HOOK],
    ['PUT /webhooks/chat', { url: 'https://other.example.com/hook' }],
    ['PUT /webhooks/chat', { namespaces: [] }],
    ['PUT /webhooks/chat', { paused: false }],
    ['POST /keys', { name: 'k', role: 'viewer' }],
  ];
  for (const [request, body] of refused) expect((await fixture.send(credential, request, body)).json['code'], request).toBe('forbidden');
  await fixture.ok('PUT /access-rules/bo', RULE, credential);
  await fixture.ok('PUT /access-rules/bo', { ...RULE, role: 'viewer', namespaces: ['shop/dev'] }, credential);
  await fixture.ok('PUT /users/bo', { name: 'Bo', groups: ['a'] }, credential);
  await fixture.ok('PUT /webhooks/chat', { ...HOOK, namespaces: ['shop/dev'] }, credential);
  await fixture.ok('DELETE /access-rules/bo', undefined, credential);
});

test('sessions of users and tokens without expiry grant access', async () => {
  const fixture = await IdentityFixture.start();
  const { session } = await fixture.accept((await fixture.ok('POST /users', { username: 'ana', role: 'admin' }))['url'], PASSWORD);
  const token = bearer((await fixture.ok('POST /session/keys', { name: 'laptop' }, session))['secret']);
  for (const [at, credential] of [session, token].entries())
    expect((await fixture.send(credential, `PUT /access-rules/r${at}`, RULE)).status).toBe(201);
});

test('a workload manages rules only if its own rule allows that', async () => {
  const fixture = await IdentityFixture.start();
  await fixture.rule('admin');
  const workload = bearer(await fixture.token());
  const own = { issuer: fixture.issuer.url, when: [{ claim: 'groups', is: 'team' }], role: 'admin', manageRules: true };
  expect((await fixture.send(workload, 'PUT /access-rules/team', own)).text).toContain('manageRules');
  expect((await fixture.send(fixture.admin, 'PUT /access-rules/team', { ...own, role: 'editor' })).json['code']).toBe('invalid-body');
  await fixture.ok('PUT /access-rules/team', own);
  await fixture.ok('PUT /access-rules/second', RULE, workload);
  expect((await fixture.send(workload, 'POST /users', { username: 'cy' })).status).toBe(403);
});
