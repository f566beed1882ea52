/** Reads and writes on a node that is behind in some groups. `e2e/faults/lagging` calls every route on whole nodes. */
import { once } from 'node:events';
import { type IncomingMessage, request as httpRequest } from 'node:http';
import { expect, test, vi } from 'vitest';
import { EventReader } from '../http/testing/sse.ts';
import { expectProblem } from '../http/testing/suite-api.ts';
import { entry, shardsFixture, withToken } from './shards/testing/shards-fixture.ts';
import { TestClock } from './testing/test-clock.ts';

const clock = new TestClock();
const nodes = shardsFixture(() => ({ sources: clock }));
const BRIEFLY = { 'x-confman-max-wait': '20ms' };

/** Puts `shop` into the group `g`. Requests with `at` go to the node `late`. */
async function twoGroups(hasCopy = true) {
  const { api, apis, urls } = nodes();
  const late = apis.cluster.engine('n3');
  if (!hasCopy) late.missingGroups.add('g');
  await nodes().group('g');
  await nodes().routed('shop', 'g');
  await api.put(entry('shop'), { value: 'old' });
  return { api, cluster: apis.cluster, late, at: { url: urls[2] } };
}

/** A revocation polls every 50 ms for the nodes that are behind, until it gives up. */
const revoke = async (id: unknown) => clock.skippingWaits(async () => nodes().api.delete(`/api/v1/keys/${String(id)}`), 50);

async function revokedBehind(hasCopy: boolean) {
  const { api, late, at } = await twoGroups(hasCopy);
  const { id, secret } = (await api.post('/api/v1/keys', { name: 'app', role: 'viewer' })).json;
  const key = String(secret);
  const watch = await EventReader.open(`${at.url}/api/v1/watch?namespace=shop`, { 'x-api-key': key });
  late.pauseApply(true);
  await revoke(id);
  await api.put(entry('shop', 'new'), { value: 'new' });
  await api.delete(entry('shop'));
  return { api, late, watch, revoked: { ...at, key, headers: BRIEFLY } };
}

const NEWER = [entry('shop', 'new'), entry('shop'), '/api/v1/namespaces', '/api/v1/namespaces/shop/deleted'];

test('a node without a copy of a group gets nothing of it for a revoked key', async () => {
  const { api, revoked } = await revokedBehind(false);
  for (const path of NEWER) expectProblem(await api.get(path, revoked), 'unauthenticated');
});

test('a node that is behind only in default sends nothing that another group has stored after a revocation', async () => {
  const { api, late, watch, revoked } = await revokedBehind(true);
  for (const path of NEWER) expectProblem(await api.get(path, revoked), 'rules-not-reached');
  expectProblem(await api.get('/api/v1/watch?namespace=shop', revoked), 'rules-not-reached');
  const waiting = NEWER.map(async (path) => api.get(path, { ...revoked, headers: {} }));
  await expect.poll(async () => (await api.get('/metrics', { url: revoked.url })).text).toContain(`confman_read_waiters ${NEWER.length}`);
  late.pauseApply(false);
  for (const response of await Promise.all(waiting)) expectProblem(response, 'unauthenticated');
  expect(await watch.next(({ event }) => event === 'change')).toBeNull();
});

test('a read with a satisfied token, and a write by current rules, send no request to the leader', async () => {
  const { api, cluster, late, at } = await twoGroups();
  const { token } = await api.put(entry('shop'), { value: 'new' });
  for (const group of ['default', 'g']) late.pauseApply(true, group);
  await api.put(entry('other'), { value: 'unrelated' });
  const [relay, questions] = [vi.spyOn(late, 'relay'), cluster.readIndexRequests];
  expect((await api.get(entry('shop'), { ...at, ...withToken(token) })).json['value']).toBe('new');
  expect((await api.put(entry('shop'), { value: 'newer' }, at)).status).toBe(200);
  expect({ relayed: relay.mock.calls.length, questions: cluster.readIndexRequests }).toEqual({ relayed: 0, questions });
});

test('a write reads a group at its leader if only that replica is behind', async () => {
  const { api, late, at } = await twoGroups();
  late.pauseApply(true, 'g');
  await api.put(entry('shop', 'new'), { value: 'new' });
  const request = { title: 'Remove', operations: [{ op: 'delete', key: 'new' }] };
  expect((await api.post('/api/v1/namespaces/shop/change-requests', request, at)).status).toBe(201);
  const saved = await api.put('/api/v1/namespaces/shop/policy', { restricted: ['new'] }, at);
  expect(saved.json['matches']).toMatchObject({ patterns: [{ count: 1 }], complete: true });
});

test('a dry run of a policy compares with a revision that the node has not applied', async () => {
  const { api, late, at } = await twoGroups();
  late.pauseApply(true);
  await api.put('/api/v1/namespaces/shop/policy', { protected: true }, at);
  const preview = await api.put('/api/v1/namespaces/shop/policy?dryRun=true', {}, { ...at, headers: { 'if-match': '"1"' } });
  expect(preview.json).toMatchObject({ revision: 2, weaker: [expect.any(String)] });
});

test('a write follows a move that the node has not applied', async () => {
  const { api, apis, urls } = nodes();
  apis.cluster.engine('n3').pauseApply(true);
  expect((await api.put(entry('shop'), { value: 'old' }, { url: urls[2] })).status).toBe(201);
  await nodes().group('g');
  await nodes().routed('shop', 'g');
  expect((await api.put(entry('shop'), { value: 'new' }, { url: urls[2] })).json['version']).toMatch(/^g=/);
});

test('a failure says whether anything was changed, and why it failed', async () => {
  const { api, cluster, late, at } = await twoGroups();
  const hook = async (name: string) => api.put(`/api/v1/webhooks/${name}`, { url: 'https://hooks.invalid/a', paused: true }, at);
  late.pauseApply(true);
  for (const node of ['n1', 'n2']) cluster.partitioned.add(node);
  expect(expectProblem(await hook('first'), 'write-outcome-unknown')['detail']).toContain('the change was made');
  expect(expectProblem(await hook('second'), 'no-leader')['detail']).toContain('nothing was changed');
  const read = await api.get(entry('a'), { ...at, headers: { ...BRIEFLY, 'x-confman-consistency': 'linearizable' } });
  expect(read.json['detail']).toContain('n3 is behind');
  cluster.leader = null;
  const refused = await api.put('/api/v1/policy', { label: 'a' }, { ...at, headers: BRIEFLY });
  expect(expectProblem(refused, 'read-index-timeout')['detail']).toContain('nothing was changed');
});

test('a write that must not be forwarded is redirected', async () => {
  const { api, late, at } = await twoGroups();
  late.pauseApply(true);
  await api.put(entry('a'), { value: 'unapplied' });
  const { status, headers } = await api.put('/api/v1/policy', { label: 'a' }, { ...at, headers: { 'x-confman-forward': 'never' } });
  expect({ status, location: headers.get('location') }).toEqual({ status: 307, location: `${nodes().urls[0]}/api/v1/policy` });
});

test('a leader that applies nothing hands over, except for a revoked key', async () => {
  const { api, apis } = nodes();
  const { cluster } = apis;
  const { id, secret } = (await api.post('/api/v1/keys', { name: 'ops', role: 'admin' })).json;
  const transfer = async () => api.post('/api/v1/cluster/groups/default/leader', { node: 'n2' }, { key: String(secret), headers: BRIEFLY });
  cluster.engine('n1').pauseApply(true);
  cluster.newTerm();
  expect((await transfer()).json['leader']).toBe('n2');
  await revoke(id);
  cluster.leader = 'n1';
  expectProblem(await transfer(), 'no-leader');
});

test('a key that is revoked before its body arrives writes nothing through a node that is behind', async () => {
  const { api, late } = await twoGroups();
  const { id, secret } = (await api.post('/api/v1/keys', { name: 'app', role: 'editor' })).json;
  const headers = { 'x-api-key': String(secret), 'x-confman-node': 'n3', 'content-type': 'application/json', expect: '100-continue' };
  const write = httpRequest(`${nodes().urls[1]}${entry('shop')}`, { method: 'PUT', headers });
  await once(write, 'continue');
  await revoke(id);
  late.pauseApply(true);
  await api.put(entry('other'), { value: 'unapplied' });
  const [response] = (await once(write.end('{"value":"new"}'), 'response')) as [IncomingMessage];
  expect([response.resume().statusCode, (await api.get(entry('shop'))).json['value']]).toEqual([401, 'old']);
});

test('a node that is behind only in default sends a revoked key no backup with newer values', async () => {
  const { api, late, at } = await twoGroups();
  const { id, secret } = (await api.post('/api/v1/keys', { name: 'ops', role: 'admin' })).json;
  const backup = async (headers = {}) =>
    api.post('/api/v1/backup', undefined, { ...at, key: String(secret), headers: { ...headers, 'x-confman-consistency': 'eventual' } });
  late.pauseApply(true);
  expect((await backup()).status).toBe(200);
  await revoke(id);
  await api.put(entry('shop'), { value: 'new' });
  expectProblem(await backup(BRIEFLY), 'rules-not-reached');
  const waiting = backup();
  await expect.poll(() => late.waiters()).toBe(1);
  late.pauseApply(false);
  expectProblem(await waiting, 'unauthenticated');
});

test.for(['forward', 'redirect'])('a request that has written is not sent to the leader by On-Timeout: %s', async (onTimeout) => {
  const { api, cluster, late, at } = await twoGroups();
  await nodes().group('h');
  late.pauseApply(true);
  // One group does not confirm the policy, so its matches are read with the caller's own consistency.
  cluster.fates.push('commit', 'commit', 'storage-full');
  const headers = { 'x-confman-on-timeout': onTimeout };
  const { status, json } = await api.put('/api/v1/namespaces/shop/policy', { restricted: ['k'] }, { ...at, headers });
  expect({ status, json }).toMatchObject({ status: 200, json: { revision: 1, pending: ['h'] } });
});

test('a refusal of a later command does not hide an earlier one', async () => {
  const { api, cluster } = await twoGroups();
  await api.put(entry('shop/a'), { value: 'v' });
  cluster.fates.push('commit', 'too-busy');
  expect((await api.delete('/v1/kv/shop/?recurse')).text).toContain('the change was made, at least in part');
  cluster.fates.push('too-busy');
  expect((await api.delete('/v1/kv/shop/?recurse')).text).not.toContain('was made');
});

test('a node without a copy of a group says so when it is to transfer leadership there', async () => {
  const { api, at } = await twoGroups(false);
  const transfer = async (group: string) => (await api.post(`/api/v1/cluster/groups/${group}/leader`, { node: 'n2' }, at)).json['detail'];
  expect(await transfer('g')).toMatch(/^n3 has no replica of g: /);
  expect(await transfer('other')).toBe('there is no group other');
});
