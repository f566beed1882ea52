/** Restricted values: who may reveal them, what would confirm a guess, and the audit. */
import { expect, test } from 'vitest';
import { COMMAND_LEVEL_MAX } from '../../../lib/contract/command-levels.ts';
import { type TestNamespace, put, reviewFixture } from '../change-requests/testing/review-fixture.ts';
import { EventReader } from '../../http/testing/sse.ts';
import { expectProblem, uniqueName } from '../../http/testing/suite-api.ts';
import { groupRule, signInUser } from '../identity/testing/test-users.ts';

const VALUE = 'correct horse battery staple';
const POLICY = { restricted: ['**password**'] };
const make = reviewFixture({ runsJobs: true });

async function start() {
  const shop = await make(POLICY);
  const { api } = shop.fixture;
  const entry = `${shop.path}/config/password`;
  await api.put(entry, { value: VALUE });
  const keyOf = async (grant: object): Promise<{ readonly key: string }> => ({
    key: String((await api.post('/api/v1/keys', { name: uniqueName('key'), role: 'viewer', ...grant })).json['secret']),
  });
  return { shop, api, entry, keyOf };
}

async function audited({ fixture, path }: TestNamespace, action = 'secret.revealed'): Promise<unknown> {
  return (await fixture.api.get(`${path}/audit?action=${action}`)).json['items'];
}

test('a key with the permission reads the value, which no cache may store', async () => {
  const { api, entry, keyOf } = await start();
  const service = await keyOf({ reveal: true, scope: ['shop'] });
  const { json, headers } = await api.get(entry, service);
  expect([json['value'], headers.get('cache-control')]).toEqual([VALUE, 'private, no-store']);
  expect((await api.get(entry, { ...service, headers: { 'x-confman-restricted': 'omit' } })).text).not.toContain(VALUE);
  expect((await api.get(entry, service)).json['value']).toBe(VALUE);
  expectProblem(await api.get(entry, { headers: { 'x-confman-restricted': 'unchecked' } }), 'invalid-parameter');
});

test('a personal access token does not inherit the permission of its owner', async () => {
  const { shop, api, entry } = await start();
  await api.put('/api/v1/access-rules/on-call', { ...groupRule('on-call', 'viewer'), reveal: true });
  expectProblem(await api.get(entry, { key: signInUser(shop.fixture.apis.cluster, 'olga', ['on-call']) }), 'reveal-required');
});

test('a new restriction covers cached reads, and cannot be undone further down', async () => {
  const shop = await make({});
  const { api } = shop.fixture;
  const below = shop.below('prod');
  await api.put(`${below.path}/config/PASSWORD`, { value: VALUE });
  expect((await api.get(`${below.path}/config`, shop.as('vic'))).text).toContain(VALUE);
  expect(String((await api.put(`${shop.path}/policy?dryRun=true`, POLICY)).json['warnings'])).toContain('access rule viewers');
  await shop.setPolicy({ ...POLICY, except: [below.name] });
  await below.setPolicy({ restricted: [], secret: ['!**'] });
  expectProblem(await api.get(`${below.path}/config`, shop.as('vic')), 'reveal-required');
  expectProblem(await api.put(`${below.path}/policy`, { restricted: ['!**'] }), 'invalid-body');
  await shop.setPolicy({});
  // One event for the unmasking below, and one for lifting the restriction.
  expect(await audited(shop, 'policy.weakened')).toHaveLength(2);
  expect((await api.get(`${below.path}/config`, shop.as('vic'))).text).toContain(VALUE);
});

test('a cached read that passed the previous restrictions is checked against new ones', async () => {
  const shop = await make({ restricted: ['OTHER'] });
  const { api } = shop.fixture;
  const urls = [`${shop.path}/config/PASSWORD`, `${shop.path}/config`];
  await api.put(`${shop.path}/config/PASSWORD`, { value: VALUE });
  for (const url of [...urls, ...urls]) expect((await api.get(url, shop.as('vic'))).text).toContain(VALUE);
  await shop.setPolicy(POLICY);
  for (const url of [...urls, ...urls]) expectProblem(await api.get(url, shop.as('vic')), 'reveal-required');
});

test('writing the same value makes a revision by every route', async () => {
  const { shop, api, entry } = await start();
  const [ann, Key] = [shop.as('ann'), `${shop.name}/password`];
  await api.put(entry, { value: VALUE, description: 'a' }, ann);
  const consul = async (path: string, body: string, who: string): Promise<void> => {
    const { status } = await fetch(`${shop.fixture.urls[0]}/v1/${path}`, {
      method: 'PUT',
      headers: { 'x-consul-token': shop.as(who).key },
      body,
    });
    expect(status).toBe(200);
  };
  await consul(`kv/${Key}`, VALUE, 'ann');
  await consul('txn', JSON.stringify([{ KV: { Verb: 'set', Key, Value: btoa(VALUE) } }]), 'ann');
  await shop.propose('ann', [put('password', VALUE, { description: 'b' })]);
  expect(await shop.act('ann', '1/publish')).toBe('published');
  expect(await shop.entries()).toEqual([`password=${VALUE}@5`]);
  await consul(`kv/${Key}`, VALUE, 'root');
  expect(await shop.entries()).toEqual([`password=${VALUE}@5`]);
});

test('comparisons and searches confirm no guess', async () => {
  const { shop, api } = await start();
  const guess = await make({});
  await api.post(`${guess.path}/batch`, { operations: [put('password', VALUE)] });
  const compare = async (who: string): Promise<unknown> =>
    (await api.get(`/api/v1/compare?namespace=${shop.name}&namespace=${guess.name}`, shop.as(who))).json['items'];
  expect([await compare('ann'), await compare('root')]).toMatchObject([[{ state: 'unknown' }], [{ state: 'same' }]]);
  await api.post(`${guess.path}/batch`, { operations: [put('other', VALUE), { op: 'delete', key: 'password' }] });
  expect(JSON.stringify(await compare('ann'))).not.toContain('"renamed":"');
  expect(JSON.stringify(await compare('root'))).toContain('"renamed":"');
  const { text } = await api.get('/api/v1/configs?search=horse');
  expect([text.includes(guess.name), text.includes(shop.name)]).toEqual([true, false]);
});

test('schemas are enforced, but describe no hidden value', async () => {
  const { shop, api } = await start();
  await shop.propose('ann', [put('password', '{"inner-secret":1}', { type: 'json' })]);
  await shop.setPolicy({ ...POLICY, schemas: [{ keys: '**', schema: { type: 'object', additionalProperties: false } }] });
  expect((await api.get(`${shop.path}/schema-mismatches`, shop.as('bob'))).json).toMatchObject({ items: [], checked: 0, skipped: 1 });
  const publish = async (who: string) => api.post(`${shop.path}/change-requests/1/publish`, { iteration: 1 }, shop.as(who));
  const refused = await publish('bob');
  expectProblem(refused, 'schema-mismatch');
  expect(refused.text).not.toContain('valuePointer');
  expect((await publish('root')).text).toContain('valuePointer');
});

test("a user's read is audited before the response, and is no change for watchers", async () => {
  const { shop, api, entry } = await start();
  const watch = await EventReader.open(`${shop.fixture.urls[0]}/api/v1/watch?namespace=${shop.name}`, { 'x-api-key': shop.as('vic').key });
  await api.put('/api/v1/access-rules/owners', { ...groupRule('owners', 'admin'), namespaces: undefined });
  const user = { key: signInUser(shop.fixture.apis.cluster, 'uma', ['owners']) };
  shop.fixture.apis.cluster.fates.push('lose');
  expectProblem(await api.get(entry, user), 'audit-unavailable');
  expect((await api.get(entry, user)).json['value']).toBe(VALUE);
  expect(await audited(shop)).toMatchObject([{ actor: 'uma', key: 'password', newRevision: 1 }]);
  const { version } = await api.put(`${shop.path}/config/host`, { value: 'db' });
  expect((await watch.next(({ event }) => event === 'change'))?.data['version']).toBe(version);
  watch.close();
});

test('many reveals do not hide the change that readers are compared with', async () => {
  const { shop, api, entry } = await start();
  await api.post(
    '/api/v1/readers',
    { namespace: shop.name, version: (await api.get(entry)).version },
    { headers: { 'x-confman-client': 'app' } },
  );
  await api.put(entry, { value: 'newer' });
  const actor = { keyId: 'k', name: 'app' };
  const read = { action: 'secret.revealed', actor, namespace: shop.name, key: 'password', revision: 1, message: '' } as const;
  const body = { type: 'audit-reads', reads: Array.from({ length: 200 }, () => read) } as const;
  shop.fixture.apis.cluster.append({ level: COMMAND_LEVEL_MAX, actor, requestId: '', idempotency: null, body });
  expect((await api.get(`/api/v1/readers?namespace=${shop.name}`)).json['counts']).toMatchObject({ has: 0, behind: 1 });
});

test('a backup is audited', async () => {
  const { api } = await start();
  await api.send('POST', '/api/v1/backup');
  await expect.poll(async () => (await api.get('/api/v1/audit?action=backup.created')).json['items']).toHaveLength(1);
});

test('only instances with the permission get a restricted candidate', async () => {
  const { shop, api, keyOf } = await start();
  const [permitted, plain] = [await keyOf({ reveal: true }), await keyOf({})];
  const connect = async (instance: string, { key }: { readonly key: string }, headers = {}): Promise<EventReader> =>
    EventReader.open(`${shop.fixture.urls[0]}/api/v1/watch?namespace=${shop.name}&subtree=false&values=true`, {
      'x-confman-instance': instance.repeat(32),
      'x-api-key': key,
      ...headers,
    });
  const streams = await Promise.all([
    connect('a', permitted),
    connect('b', plain, { 'x-confman-restricted': 'omit' }),
    connect('c', plain),
  ]);
  for (const stream of streams) expect(await stream.next(({ event }) => event === 'rollout')).not.toBeNull();
  await shop.propose('ann', [put('host', 'db'), put('password', 'candidate')]);
  expect(await shop.act('ann', '1/publish', { rollout: { stages: [100], maxUnavailable: '100%' } })).toBe('open');
  const offered = async (stream: EventReader): Promise<unknown> => (await stream.next(({ event }) => event === 'rollout'))?.data['changes'];
  expect(await offered(streams[0])).toMatchObject([{ value: 'db' }, { value: 'candidate' }]);
  expect(await offered(streams[1])).toMatchObject([{ value: 'db' }]);
  for (const rest of ['rollout', 'change-requests/1/rollout']) {
    const { status, text } = await api.get(`${shop.path}/${rest}`, shop.as('bob'));
    expect([status, text.includes('"candidate"')]).toEqual([200, false]);
  }
  await api.put(`${shop.path}/config/later`, { value: '1' });
  expect((await streams[2].next(({ event }) => event !== 'bookmark'))?.event).toBe('change');
  for (const stream of streams) stream.close();
});
