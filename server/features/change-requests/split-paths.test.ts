/** The policy of `shop/prod` also governs change requests and reads of the keys below `prod/` in `shop`. */
import { expect, test } from 'vitest';
import { put, reviewFixture } from './testing/review-fixture.ts';
import { entry } from '../shards/testing/shards-fixture.ts';
import { EventReader } from '../../http/testing/sse.ts';

const reviewed = reviewFixture();

test('a request needs the approvals of the policies of its keys', async () => {
  const n = await reviewed({});
  await n.below('prod').setPolicy({ review: { approvals: 1, approvers: ['leads'] }, emergency: false });
  await n.propose('ann', [put('dev/a', '1'), put('prod/a', '1')]);
  await n.propose('ann', [put('dev/b', '1')]);
  expect((await n.show('lea')).requirements).toMatchObject([{ path: `${n.name}/prod`, required: 1 }]);
  expect(await n.act('ann', '1/publish')).toBe('not-approved');
  expect(await n.act('ada', '1/publish', { emergency: 'now' })).toBe('forbidden');
  expect([await n.approve('bob'), await n.approve('lea', 2), await n.approve('lea')]).toEqual(['forbidden', 'request-not-found', 'open']);
  expect([await n.act('ann', '1/publish'), await n.act('ann', '2/publish')]).toEqual(['published', 'published']);
});

test('a request cannot avoid the required rollout plan of any of its keys', async () => {
  const n = await reviewed({});
  await n.below('eu').setPolicy({ rollout: { required: true, bake: '1m' } });
  await n.below('us').setPolicy({ rollout: { required: true, bake: '1h' } });
  await n.endFirstValues();
  await n.propose('ann', [put('eu/a', '1'), put('us/a', '1')]);
  expect(await n.act('ann', '1/publish')).toBe('rollout-required');
  const { json } = await n.fixture.api.post(`${n.path}/change-requests/1/publish`, { iteration: 1, rollout: {} });
  expect(json['detail']).toContain('prescribe different rollout plans');
});

test('an exception covers its path in the namespace above too', async () => {
  const n = await reviewed({});
  await n.setPolicy({ review: { approvals: 1 }, except: [`${n.name}/dev`] });
  const write = async (...keys: readonly string[]): Promise<unknown> =>
    (await n.fixture.api.post(`${n.path}/batch`, { operations: keys.map((key) => put(key, '1')) })).json['code'];
  expect([await write('dev/a'), await write('dev'), await write('dev/a', 'prod/a')]).toEqual([
    undefined,
    'review-required',
    'review-required',
  ]);
});

test('a namespace without keys below the policy can be deleted', async () => {
  const n = await reviewed({});
  await n.below('prod').setPolicy({ review: { approvals: 1 }, protected: true });
  await n.fixture.api.put(entry(n.name, 'production%2Fa'), { value: '1' });
  expect((await n.fixture.api.delete(n.path)).json['entriesDeleted']).toBe(1);
});

test('requests, comparisons and streams withhold a value that is restricted by its path', async () => {
  const n = await reviewed({});
  const { api, urls } = n.fixture;
  await api.put(entry(n.name, 'prod%2Fpin'), { value: 'hunter1' });
  await api.put(entry('consul-root', encodeURIComponent(`${n.name}/prod/old/pin`)), { value: 'hunter0' });
  expect((await api.get(entry(n.name, 'prod%2Fpin'), n.as('vic'))).text).toContain('hunter1');
  await n.below('prod').setPolicy({ restricted: ['pin', 'old/pin'] });
  await n.propose('ann', [put('prod/pin', 'hunter2')]);
  const namespace = encodeURIComponent(n.name);
  for (const path of [entry(n.name, 'prod%2Fpin'), `${n.path}/change-requests/1`, `/api/v1/compare?namespace=${namespace}&previews=true`]) {
    const { text } = await api.get(path, n.as('bob'));
    expect(text, path).toContain('restricted');
    expect(text, path).not.toContain('hunter');
  }
  expect((await api.get('/api/v1/namespaces/consul-root/config', { headers: { 'x-confman-restricted': 'omit' } })).text).toContain(
    '"restricted":true',
  );
  const watch = await EventReader.open(`${urls[0]}/api/v1/watch?values=true&namespace=${namespace}`, { 'x-api-key': n.as('vic').key });
  await n.act('ann', '1/publish');
  expect((await watch.next(({ event }) => event !== 'bookmark'))?.event).toBe('compacted');
});

test('a Consul write does not create a readable entry for a path that another split restricts', async () => {
  const n = await reviewed({});
  const { api, urls } = n.fixture;
  await n.setPolicy({ restricted: ['PIN', '*token*'] });
  const send = async (user: 'ann' | 'vic', path: string, body?: unknown): Promise<string> => {
    const sent = body === undefined ? {} : { method: 'PUT', body: JSON.stringify(body) };
    return (await fetch(`${urls[0]}/v1/${path}`, { ...sent, headers: { 'x-consul-token': n.as(user).key } })).text();
  };
  const write = async (path: string): Promise<string> => send('ann', `kv/${n.name}/${path}`, 7654321);
  const transact = async (Verb: string): Promise<string> =>
    send('ann', 'txn', [{ KV: { Verb, Key: `${n.name}/qa/pin`, Value: btoa('1'), Index: 0 } }]);
  for (const text of [await write('qa/pin'), await transact('set'), await transact('cas')])
    expect(text).toContain(`create the namespace ${n.name}/qa first`);
  expect(JSON.parse(await transact('check-not-exists'))).toMatchObject({ Errors: null });

  await api.put(`${n.path}%2Fqa`, {});
  await api.put(entry(n.name, 'dev%2Fpin'), { value: '1' });
  for (const path of ['qa/pin', 'dev/pin', 'dev/port', 'token-service/port']) expect(await write(path), path).toBe('true');
  expect(await send('vic', `kv/${n.name}/qa/pin?raw`)).toContain('reveal permission');
});

test('a viewer who approves for some keys sees only the requests with such a key', async () => {
  const n = await reviewed({});
  await n.below('prod').setPolicy({ review: { approvals: 1, approvers: ['leads'] } });
  for (const key of ['prod/a', 'dev/a', 'dev/b']) await n.propose('ann', [put(key, 'proposed')]);
  await n.act('ann', '3/close');
  const seen = async (): Promise<unknown> => [
    await n.listed('lea'),
    await Promise.all(
      [1, 2, 3].map(async (number) => (await n.fixture.api.get(`${n.path}/change-requests/${number}`, n.as('lea'))).status),
    ),
  ];
  expect(await seen()).toEqual([[1], [200, 404, 404]]);
  expect(await n.act('lea', '2/comments', { text: 'Seen' })).toBe('request-not-found');
  expect([await n.approve('lea'), await n.act('ann', '1/publish')]).toEqual(['open', 'published']);
  expect(await seen()).toEqual([[1], [200, 404, 404]]);
  await n.setPolicy({ review: { approvals: 1, approvers: ['leads'] } });
  expect(await seen()).toEqual([
    [3, 2, 1],
    [200, 200, 200],
  ]);
});
