import { expect, test } from 'vitest';
import { until } from '../../../testing/harness/until.ts';
import { DAY_MS } from './model.ts';
import { entry, withToken } from '../shards/testing/shards-fixture.ts';
import { expectProblem } from '../../http/testing/suite-api.ts';
import { HOOK, HOOKS, webhookFixture } from './testing/webhook-fixture.ts';

const { fixture: bed, clock, subscribe, write, recorded } = webhookFixture();

test('delivers the subscribed events from its creation on, with a usable token and without values', async () => {
  const { api } = bed();
  await write('shop/prod', 'before');
  const { receiver, received } = await subscribe({ namespaces: ['*/prod'], events: ['entries', 'requests', 'policies', 'rules'] });
  await write('shop/dev');
  await write('shop/prod');
  await api.post('/api/v1/keys', { name: 'other', role: 'viewer' });
  await api.put('/api/v1/namespaces/shop/policy', { protected: true });
  const operations = [{ op: 'put', key: 'new', type: 'text', value: 'the-value', revision: 0 }];
  await api.post('/api/v1/namespaces/shop%2Fprod/change-requests', { title: 'A change', operations });
  await api.put('/api/v1/access-rules/team', { issuer: 'https://id.test', when: [{ claim: 'sub', is: 'a' }], role: 'viewer' });
  const messages = await received(4);
  expect(messages).toMatchObject([
    { type: 'config.created', data: { namespace: 'shop/prod', key: 'k', newRevision: 1 } },
    { type: 'policy.changed' },
    { type: 'request.opened', data: { request: 1 } },
    { type: 'access-rule.changed' },
  ]);
  expect((await api.get(entry('shop/prod'), withToken(String(messages[0]?.data['token'])))).status).toBe(200);
  expect(JSON.stringify(receiver.requests)).not.toContain('the-value');
  for (const path of [HOOKS, HOOK, '/api/v1/audit']) expect((await api.get(path)).text).not.toMatch(/hidden-path|whsec_/);
});

test('retries with one id and a backoff, pauses after a day, and resumes where it was', async () => {
  const { receiver, received } = await subscribe();
  receiver.status = 302;
  for (const key of ['a', 'b']) await write('shop', key);
  for (const [at, seconds] of [5, 10].entries()) {
    const { state, retryAt, deliveries } = await recorded((hook) => hook.deliveries.length > at);
    expect([state, deliveries[0]?.status]).toEqual(['failing', 302]);
    expect(Date.parse(retryAt ?? '') - Date.parse(deliveries[0]?.time ?? '')).toBeGreaterThanOrEqual(1000 * seconds);
    clock.wallAheadMs += at === 0 ? 5_000 : DAY_MS;
  }
  await until('it is paused', async () => (await bed().api.get(HOOK)).json['state'] === 'paused-after-failures');
  expect(new Set(receiver.requests.map(({ headers }) => headers['webhook-id'])).size).toBe(1);
  clock.wallAheadMs = 0;
  receiver.status = 204;
  await bed().api.put(HOOK, { paused: false });
  expect((await received(2)).map(({ data }) => data.key)).toEqual(['a', 'b']);
});

test('a receiver that hangs delays no other, and a new leader resumes from the recorded position', async () => {
  const slow = await subscribe({}, `${HOOKS}/a-slow-one`);
  slow.receiver.status = null;
  const { receiver, received } = await subscribe();
  await write('shop', 'a');
  await recorded(({ deliveries }) => deliveries.length === 1);
  expect((await bed().api.get(`${HOOKS}/a-slow-one`)).json['deliveries']).toEqual([]);
  bed().apis.cluster.leader = 'n2';
  await write('shop', 'b');
  await received(2);
  expect(receiver.requests).toHaveLength(2);
});

test('keeps the order of a namespace over several pages, two moves and the retirement of a group', async () => {
  const { api } = bed();
  const { received } = await subscribe({ paused: true, namespaces: ['shop'] });
  await bed().group('g');
  for (let batch = 0; batch < 2; batch += 1) {
    const operations = Array.from({ length: 110 }, (_, at) => ({ op: 'put', key: `k${batch}-${at}`, value: 'v' }));
    expect((await api.post('/api/v1/namespaces/other/batch', { operations })).status).toBeLessThan(300);
  }
  const registry = () => bed().apis.cluster.engine('n1').read('default', { type: 'registry' }).data;
  await write('shop');
  for (const group of ['g', 'default']) {
    await api.put('/api/v1/cluster/routes', { prefix: 'shop', group });
    await until('it has moved', () => registry().moves.length === 0);
    await write('shop', 'k', group);
  }
  await api.delete('/api/v1/cluster/groups/g');
  await until('the group has ended', () => registry().groups.at(-1)?.state === 'retired');
  await api.put(HOOK, { paused: false });
  expect((await received(3)).map(({ data }) => data['newRevision'])).toEqual([1, 2, 3]);
});

test('signs with both secrets for a day after a rotation, which a retry does not repeat', async () => {
  const { receiver, secret } = await subscribe();
  const rotate = async () =>
    String((await bed().api.post(`${HOOK}/rotate`, undefined, { headers: { 'idempotency-key': 'once' } })).json['secret']);
  const next = await rotate();
  expect([next === secret, await rotate()]).toEqual([false, next]);
  expect((await bed().api.post(`${HOOK}/test`, undefined)).json).toMatchObject({ ok: true, status: 204 });
  for (const one of [secret, next]) expect(receiver.messages(one)).toMatchObject([{ type: 'webhook.test' }]);
  clock.wallAheadMs = DAY_MS;
  await bed().api.post(`${HOOK}/test`, undefined);
  expect(receiver.requests[1]?.headers['webhook-signature']?.split(' ')).toHaveLength(1);
});

test("users' text stays text in Slack", async () => {
  const { received } = await subscribe({ format: 'slack' });
  await bed().api.put(entry('shop'), { value: 'v', message: '` <!channel> & *bold*' });
  const [message] = await received(1);
  expect(JSON.stringify(message)).toMatch(
    /^\{"text":"<http:\/\/127.0.0.1\/history\/shop\?key=k\|config.created> `shop` `k` by `.+`: `' &lt;!channel&gt; &amp; \*bold\*`"\}$/,
  );
});

test('a webhook that is deleted and created again starts anew', async () => {
  await subscribe();
  await write('shop', 'a');
  await recorded(({ deliveries }) => deliveries.length === 1);
  await bed().api.delete(HOOK);
  await write('shop', 'b');
  const { received } = await subscribe();
  await write('shop', 'c');
  expect(await received(1)).toMatchObject([{ data: { key: 'c' } }]);
});

test('refuses bad settings, stale edits, namespace administrators, and the 51st webhook', async () => {
  const { api } = bed();
  const { receiver } = await subscribe({ paused: true });
  for (const body of [{ url: 'nowhere' }, { url: 'http://127.0.0.2' }, { events: [] }, { events: ['key.created'] }])
    expectProblem(await api.put(HOOK, body), 'invalid-body');
  expectProblem(await api.put(`${HOOKS}/new`, {}), 'invalid-body');
  expectProblem(await api.put(HOOK, {}, { headers: { 'if-match': '"7"' } }), 'version-conflict');
  expectProblem(await api.delete(`${HOOKS}/new`), 'document-not-found');
  const key = String((await api.post('/api/v1/keys', { name: 'shop', role: 'admin', scope: ['shop'] })).json['secret']);
  for (const [method, path] of [
    ['GET', HOOKS],
    ['GET', HOOK],
    ['PUT', HOOK],
    ['DELETE', HOOK],
    ['POST', `${HOOK}/test`],
    ['POST', `${HOOK}/rotate`],
  ] as const)
    expectProblem(await api.send(method, path, { key, body: method === 'PUT' ? {} : undefined }), 'forbidden');
  for (let count = 2; count <= 51; count += 1)
    expect((await api.put(`${HOOKS}/h${count}`, { url: receiver.url })).status === 201).toBe(count <= 50);
});
