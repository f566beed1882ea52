/** A change of a rule says how it widens access, and an expiring credential cannot widen it. */
import { expect, test } from 'vitest';
import { IdentityFixture, type Credential, HOUR_MS, PASSWORD, bearer } from './testing/identity-fixture.ts';

const RULE = { issuer: 'local', when: [{ claim: 'sub', is: 'bo' }], role: 'editor', namespaces: ['shop'] };
const HOOK = { url: 'https://chat.example.com/hook', namespaces: ['shop'], paused: true };
const expiring = (): object => ({ name: 'k', role: 'admin', expiresAt: new Date(Date.now() + HOUR_MS / 2).toISOString() });

const EXPIRING: Readonly<Record<string, (bed: IdentityFixture) => Promise<Credential>>> = {
  'API key': async (bed) => bearer((await bed.ok('POST /keys', expiring()))['secret']),
  'API key session': async (bed) =>
    (await bed.send({}, 'POST /session', { key: (await bed.ok('POST /keys', expiring()))['secret'] })).session,
  'personal token': async (bed) => bearer((await bed.ok('POST /session/keys', expiring(), await bed.signIn()))['secret']),
  'workload token': async (bed) => bearer(await bed.token()),
};

test('a dry run names each widening and saves nothing', async () => {
  const bed = await IdentityFixture.start();
  await bed.ok('PUT /access-rules/bo', RULE);
  const wider = { ...RULE, namespaces: undefined, reveal: true };
  const widens = ['it applies to all namespaces instead of only shop', 'it allows reading restricted values'];
  expect(await bed.ok('PUT /access-rules/bo?dryRun=true', wider)).toMatchObject({ dryRun: true, revision: 2, widens });
  expect(await bed.ok('GET /access-rules/bo')).toMatchObject({ revision: 1, rule: RULE });
  expect(await bed.ok('PUT /access-rules/bo', wider)).toMatchObject({ revision: 2, widens });
  expect(await bed.ok('PUT /access-rules/bo', RULE)).toMatchObject({ widens: [] });
});

test.each(Object.keys(EXPIRING))('an expiring %s can keep, narrow and withdraw access, but not grant any', async (kind) => {
  const bed = await IdentityFixture.start();
  await bed.rule('admin');
  await bed.ok('PUT /access-rules/bo', RULE);
  await bed.ok('POST /users', { username: 'bo', groups: ['a', 'b'] });
  await bed.ok('PUT /webhooks/chat', HOOK);
  const credential = await EXPIRING[kind]!(bed);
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
  for (const [request, body] of refused) expect((await bed.send(credential, request, body)).json['code'], request).toBe('forbidden');
  await bed.ok('PUT /access-rules/bo', RULE, credential);
  await bed.ok('PUT /access-rules/bo', { ...RULE, role: 'viewer', namespaces: ['shop/dev'] }, credential);
  await bed.ok('PUT /users/bo', { name: 'Bo', groups: ['a'] }, credential);
  await bed.ok('PUT /webhooks/chat', { ...HOOK, namespaces: ['shop/dev'] }, credential);
  await bed.ok('DELETE /access-rules/bo', undefined, credential);
});

test('sessions of users and tokens without expiry grant access', async () => {
  const bed = await IdentityFixture.start();
  const { session } = await bed.accept((await bed.ok('POST /users', { username: 'ana', role: 'admin' }))['url'], PASSWORD);
  const token = bearer((await bed.ok('POST /session/keys', { name: 'laptop' }, session))['secret']);
  for (const [at, credential] of [session, token].entries())
    expect((await bed.send(credential, `PUT /access-rules/r${at}`, RULE)).status).toBe(201);
});

test('a workload manages rules during the upgrade, and afterwards if its own rule allows that', async () => {
  const bed = await IdentityFixture.start({}, 5);
  await bed.rule('admin');
  const workload = bearer(await bed.token());
  const own = { issuer: bed.issuer.url, when: [{ claim: 'groups', is: 'team' }], role: 'admin', manageRules: true };
  await bed.ok('PUT /access-rules/first', RULE, workload);
  const early = await bed.send({ ...bed.admin, 'x-confman-max-wait': '50ms' }, 'PUT /access-rules/team', own);
  expect(early.json['code']).toBe('level-too-low');
  bed.apis.cluster.raiseLevel();
  expect((await bed.send(workload, 'PUT /access-rules/team', own)).text).toContain('manageRules');
  expect((await bed.send(bed.admin, 'PUT /access-rules/team', { ...own, role: 'editor' })).json['code']).toBe('invalid-body');
  await bed.ok('PUT /access-rules/team', own);
  await bed.ok('PUT /access-rules/second', RULE, workload);
  expect((await bed.send(workload, 'POST /users', { username: 'cy' })).status).toBe(403);
});
