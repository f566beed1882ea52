/** Restrictions are in `default`. They are enforced on a node that is behind there, but has the value from another group. */
import { expect, test } from 'vitest';
import { entry, shardsFixture } from '../shards/testing/shards-fixture.ts';
import { EventReader } from '../../http/testing/sse.ts';
import { expectProblem } from '../../http/testing/suite-api.ts';

const fixture = shardsFixture(() => ({ runsJobs: true }));
const SHOP = '/api/v1/namespaces/shop';

async function moveShop(group: string): Promise<void> {
  const { api, apis } = fixture();
  await fixture().group(group);
  await api.put('/api/v1/cluster/routes', { prefix: 'shop', group });
  await expect.poll(() => apis.cluster.engine('n3').read('default', { type: 'registry' }).data?.moves, { timeout: 20_000 }).toEqual([]);
}

/** Sets a policy and writes a value, while n3 applies nothing of `default`. */
async function behind(policy: object) {
  const { api, apis, urls } = fixture();
  await moveShop('g');
  const key = String((await api.post('/api/v1/keys', { name: 'viewer', role: 'viewer' })).json['secret']);
  const open = async (headers = {}) => EventReader.open(`${urls[2]}/api/v1/watch?values=true`, { 'x-api-key': key, ...headers });
  const watch = await open();
  const start = await watch.next(({ event }) => event === 'bookmark');
  const late = apis.cluster.engine('n3');
  late.pauseApply(true);
  expect((await api.put(`${SHOP}/policy`, policy)).json['pending']).toEqual([]);
  await api.put(entry('shop'), { value: 'hunter2' });
  const eventOf = async (stream: EventReader) => (await stream.next(({ event }) => event !== 'bookmark'))?.event;
  // A node ends the stream if it lacks the policy for over a second. A client then resumes it.
  const next = async (): Promise<unknown> => (await eventOf(watch)) ?? eventOf(await open({ 'last-event-id': start?.id }));
  return { api, late, next, viewer: { key, url: urls[2], headers: { 'x-confman-max-wait': '20ms' } } };
}

test('a node sends no values until it has applied the policy', async () => {
  const { api, late, next, viewer } = await behind({ restricted: ['k'] });
  const paths = [
    entry('shop'),
    entry('shop'),
    `${entry('shop')}/history`,
    `${SHOP}/config`,
    '/api/v1/configs?search=hunter',
    '/api/v1/compare?namespace=shop&previews=true',
  ];
  const search = api.get('/api/v1/configs?search=hunter', { ...viewer, headers: {} });
  for (const path of paths) expectProblem(await api.get(path, viewer), 'rules-not-reached');
  late.pauseApply(false);
  expect((await search).json['items']).toEqual([]);
  expectProblem(await api.get(entry('shop'), viewer), 'reveal-required');
  expect(await next()).toBe('compacted');
});

test('a group that is created later guards its reads too', async () => {
  const { late } = await behind({ restricted: ['k'] });
  late.pauseApply(false);
  await moveShop('h');
  expect(late.read('h', { type: 'entry', namespace: 'shop', key: 'k' }).guard).toBe(late.read('default', { type: 'guard' }).data);
});
