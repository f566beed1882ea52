import { hash } from 'node:crypto';
import { expect, test } from 'vitest';
import { EncryptionFixture, NEW_KEY, OLD_KEY } from './testing/encryption-fixture.ts';
import { put } from '../change-requests/testing/review-fixture.ts';
import { entry, withToken } from '../shards/testing/shards-fixture.ts';
import { EventReader } from '../../http/testing/sse.ts';
import { expectProblem } from '../../http/testing/suite-api.ts';

const K = entry('shop');

test('a purge needs an administrator of the namespace, a confirmation and old revisions, but no review', async () => {
  const t = await EncryptionFixture.start();
  const { api } = t.fixture;
  expectProblem(await t.purge([1]), 'entry-not-found');
  await t.write('leaked', 'new');
  await t.setPolicy({ review: { approvals: 1 } });
  for (const { secret } of [await api.key('editor'), await api.key('admin', ['other'])])
    for (const query of ['confirm=shop', 'dryRun=true']) expectProblem(await t.purge([1], query, { key: secret }), 'forbidden');
  expectProblem(await t.purge([1], 'confirm=other'), 'confirmation-needed');
  expectProblem(await t.purge([1, 2]), 'revision-current');
  expectProblem(await t.purge([1, 3]), 'revision-not-found');
  expectProblem(await t.purge(Array.from({ length: 101 }, () => 1)), 'invalid-body');
  const [live, old] = await t.history();
  expect(old).toMatchObject({ value: 'leaked' });
  expect((await t.purge([1, 1], undefined, { key: (await api.key('admin', ['shop'])).secret })).status).toBe(200);
  expect(await t.history()).toEqual([live, { ...old, value: null, purged: true }]);
  expect((await api.get('/api/v1/audit?action=config.purged')).json['items']).toMatchObject([
    { namespace: 'shop', key: 'k', oldRevision: 1 },
  ]);
});

test('reads, rollbacks, retries, cursors and watches that need a purged value fail', async () => {
  const t = await EncryptionFixture.start();
  const { api, urls, apis } = t.fixture;
  const start = await api.put(entry('shop', 'a'), { value: 'first' });
  const once = { headers: { 'idempotency-key': 'once' } };
  const { version } = await api.put(K, { value: 'leaked' }, once);
  const lists = [`${t.path}/config?limit=1`, '/api/v1/configs?limit=1'];
  const nextPages = await Promise.all(lists.map(async (list) => `${list}&cursor=${String((await api.get(list)).json['nextCursor'])}`));
  await api.delete(K);
  await t.purge([1]);
  expectProblem(await api.get(`${K}?revision=1`), 'revision-purged');
  expectProblem(await api.post(`${K}/restore`, { revision: 1 }), 'revision-purged');
  expectProblem(await api.put(K, { value: 'leaked' }, once), 'idempotency-key-reused');
  expectProblem(await api.get(`${t.path}/config?at=${version}`), 'history-expired');
  for (const page of nextPages) expectProblem(await api.get(page), 'cursor-expired');
  const watch = await EventReader.open(`${urls[0]}/api/v1/watch?values=true`, {
    authorization: `Bearer ${apis.adminKey}`,
    'last-event-id': start.token,
  });
  expect(await watch.next(({ event }) => event === 'change' || event === 'compacted')).toMatchObject({ event: 'compacted' });
});

test('a purge reaches what moves and removed groups left behind, and a later move takes the mark along', async () => {
  const t = await EncryptionFixture.start();
  const { api, urls } = t.fixture;
  const proposal = { title: 'Change', operations: [put('k', 'leaked')] };
  await api.post(`${t.path}/change-requests`, proposal);
  await t.act('root', '1/close');
  await t.scatter('leaked', 'leaked', 'new');
  expectProblem(await api.put(K, { value: 'leaked' }, { headers: { 'if-none-match': '*' } }), 'version-conflict');
  const traces = ['leaked', hash('sha256', '{"value":"leaked"}'), hash('sha256', JSON.stringify(proposal))];
  expect(traces.map((text) => t.tablesWith(text).length)).toEqual([4, 2, 2]);
  const { json, token } = await t.purge([1, 2]);
  expect(json).toMatchObject({ pending: [], finishedRequests: [1] });
  expect(token).toContain('/b');
  expect(traces.flatMap((text) => t.tablesWith(text))).toEqual([]);
  expect(t.tablesWith(hash('sha256', '{"value":"new"}'))).toEqual(['b.idempotency']);
  await t.fixture.routed('shop', 'default');
  expectProblem(await api.get(`${K}?revision=2`, { ...withToken(token), url: urls[2] }), 'revision-purged');
  expect((await t.show('root')).changes).toMatchObject([{ purged: true, value: null }]);
  expect(await t.act('root', '1/reopen')).toBe('request-state');
});

test('a group that cannot be reached is pending, blocks moves, and is purged by the driver', async () => {
  const t = await EncryptionFixture.start();
  await t.scatter('leaked', '2', '3');
  t.fixture.apis.cluster.fates.push('commit', 'lose');
  expect((await t.purge([1])).json['pending']).toHaveLength(1);
  expect([(await t.status()).phase, t.tablesWith('leaked').length]).toEqual(['purging', 1]);
  expectProblem(await t.fixture.api.put('/api/v1/cluster/routes', { prefix: 'shop', group: 'default' }), 'rewrite-in-progress');
  await t.settle();
  expect([(await t.status()).phase, t.tablesWith('leaked')]).toEqual(['idle', []]);
});

test('the dry run names equal revisions only to those who may read them, and open requests keep their values', async () => {
  const t = await EncryptionFixture.start();
  await t.write('leaked', 'other', 'leaked');
  await t.propose('root', [put('k', 'proposed')]);
  await t.setPolicy({ restricted: ['k'] });
  expect((await t.purge([1], 'dryRun=true')).json).toEqual({
    dryRun: true,
    revisions: [1],
    sameValue: [3],
    openRequests: [1],
    finishedRequests: [],
    drafts: [],
  });
  expect((await t.purge([1], 'dryRun=true', { key: (await t.fixture.api.key('admin', ['shop'])).secret })).json['sameValue']).toBeNull();
  expect((await t.history()).at(-1)).toMatchObject({ value: 'leaked' });
  await t.purge([1]);
  expect(await t.act('root', '1/publish')).toBe('published');
  expect(await t.entries()).toEqual(['k=proposed@4']);
});

test('a rotation that has read a value before its purge does not bring it back', async () => {
  const t = await EncryptionFixture.start();
  await t.activate(OLD_KEY);
  await t.write('leaked', 'new');
  await t.activate(NEW_KEY);
  await t.settle(async (_, body) => body.type === 'reencrypt' && body.from.table === 'revisions' && body.rows.length === 2 && t.purge([1]));
  expect(await t.history()).toMatchObject([{ value: 'new' }, { value: null, purged: true }]);
});

test('the last value of a key can be purged while the deletion of its large namespace is unfinished', async () => {
  const t = await EncryptionFixture.start();
  const { api } = t.fixture;
  for (let batch = 0; batch < 5; batch += 1)
    await api.post(`${t.path}/batch`, { operations: Array.from({ length: 120 }, (_, at) => put(`a${batch}-${at}`, 'v')) });
  await t.write('leaked');
  await api.delete(t.path);
  expect((await t.purge([1])).status).toBe(200);
  expectProblem(await api.get(K), 'entry-not-found');
  expectProblem(await api.post(`${K}/restore`, { revision: 1 }), 'revision-purged');
  expect(t.tablesWith('leaked')).toEqual([]);
});
