/** A group that is down affects only the requests that need it, and those neither skip a change nor look fresh. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { createClient } from '../../../lib/client/create-client.ts';
import { entryPath } from '../../../lib/contract/api-paths.ts';
import { SYSTEM_SOURCES } from '../../services/settings.ts';
import { ManualMover } from '../shards/testing/manual-mover.ts';
import { apiFixture, sendRequest } from '../testing/api-fixture.ts';
import { outagesAt } from './testing/outages.ts';
import { StreamClient } from './testing/stream-client.ts';

const start = apiFixture();

const POLL = { interval: 5 };

const valuesOf = (client: StreamClient): readonly unknown[] =>
  client
    .named('change')
    .flatMap(({ data }) => (data['changes'] as { value?: string; key: string }[]).map(({ value, key }) => value ?? key));

/** `far` is in the group `eu`, and `near` in `default`. Writes go to n1, and everything else to n2. */
async function prepared({ hasReplica = false, runsJobs = false } = {}) {
  const clock = { laterMs: 0 };
  const sources = { ...SYSTEM_SOURCES, monotonicMs: () => performance.now() + clock.laterMs };
  const { app, apis } = start({ nodes: ['n1', 'n2'], sources, runsJobs });
  const [node, engine, mover] = [apis.apps[1]!, apis.cluster.engine('n2'), new ManualMover(apis.cluster)];
  if (!hasReplica) engine.missingGroups.add('eu');
  await sendRequest(app, 'POST', '/api/v1/cluster/groups', { id: 'eu' });
  const move = async (prefix: string, group: string): Promise<void> => {
    await sendRequest(app, 'PUT', '/api/v1/cluster/routes', { prefix, group });
    await mover.driveAll();
  };
  const put = async (namespace: string, value: string, key = 'k'): Promise<string> =>
    String((await sendRequest(app, 'PUT', entryPath(namespace, key), { value })).headers['x-confman-token']);
  await move('far', 'eu');
  await Promise.all([put('near', 'first'), put('far', 'first'), node.ready()]);
  const open = (path: string, headers: Readonly<Record<string, string>> = {}): StreamClient => {
    const client = new StreamClient(node, `/api/v1/${path}`, { 'x-api-key': apis.adminKey, ...headers });
    onTestFinished(() => void client.destroy());
    return client;
  };
  const watch = async (namespace: string, headers: Readonly<Record<string, string>> = {}): Promise<StreamClient> => {
    const client = open(`watch?namespace=${namespace}&values=true`, headers);
    await expect.poll(() => client.named('bookmark').length >= 2 || client.hasEnded, POLL).toBeTruthy();
    return client;
  };
  const get = async (url: string, headers: Readonly<Record<string, string>> = {}) =>
    node.inject({ url, headers: { authorization: `Bearer ${apis.adminKey}`, ...headers } });
  return { apis, clock, engine, move, put, open, watch, get, ...outagesAt(engine) };
}

const lastId = ({ events }: StreamClient) => ({ 'last-event-id': events.findLast(({ id }) => id !== null)?.id ?? '' });

test('streams of other groups stay open, start and resume on a node that is cut off, and the group loses no change', async () => {
  const fixture = await prepared();
  const [near, far] = [await fixture.watch('near'), await fixture.watch('far')];
  fixture.unreachable.add('eu');
  fixture.leaderless.add('default');
  await fixture.put('far', 'missed');
  await expect.poll(() => far.hasEnded, POLL).toBeTruthy();
  const [fresh, resumed] = [await fixture.watch('near'), await fixture.watch('near', lastId(near))];
  await fixture.put('near', 'second');
  for (const client of [near, fresh, resumed]) await expect.poll(() => valuesOf(client)).toEqual(['second']);
  expect([(await fixture.watch('far', lastId(far))).status, near.hasEnded]).toEqual([503, false]);
  fixture.unreachable.clear();
  expect(valuesOf(await fixture.watch('far', lastId(far)))).toEqual(['missed']);
});

test.each([1, 2, 3, 4])('a stream starts although another group fails after %i requests to it', async (count) => {
  const fixture = await prepared();
  const has = vi.spyOn(fixture.unreachable, 'has');
  has.mockImplementation(() => has.mock.calls.length > count);
  const near = await fixture.watch('near');
  await fixture.put('near', 'second');
  await expect.poll(() => near.hasEnded || valuesOf(near).length > 0, POLL).toBeTruthy();
  expect(valuesOf(near)).toEqual(['second']);
});

test.each([true, false])('a stream ends when its namespace moves to an unreachable group (down from the start: %s)', async (isEarly) => {
  const fixture = await prepared();
  if (isEarly) fixture.unreachable.add('eu');
  const [near, far] = [await fixture.watch('near'), await fixture.watch('far')];
  fixture.unreachable.add('eu');
  await expect.poll(() => far.hasEnded, POLL).toBeTruthy();
  expect(near.hasEnded).toBe(false);
  await fixture.move('near', 'eu');
  await fixture.put('near', 'there');
  await fixture.move('near', 'default');
  await fixture.put('near', 'back');
  await expect.poll(() => near.hasEnded, POLL).toBeTruthy();
  fixture.unreachable.clear();
  expect([...valuesOf(near), ...valuesOf(await fixture.watch('near', lastId(near)))]).toEqual(['there', 'back']);
});

test.each([
  ['unreachable', false],
  ['leaderless', true],
] as const)('requests that do not need a group work while it is %s', async (kind, hasReplica) => {
  const fixture = await prepared({ hasReplica });
  // The token of a write that the replica here lacks.
  if (hasReplica) fixture.engine.pauseApply(true, 'eu');
  const token = await fixture.put('far', 'second');
  fixture[kind].add('eu');
  const requests = (namespace: string): readonly string[] => [
    `/api/v1/namespaces?prefix=${namespace}`,
    `/api/v1/audit?namespace=${namespace}`,
    `/api/v1/namespaces/${namespace}/resolved`,
    `/v1/kv/${namespace}/k`,
    `/v1/kv/${namespace}/?recurse`,
    `/v1/kv/${namespace}/k?index=1&wait=1s`,
  ];
  for (const demand of [{ 'x-confman-consistency': 'linearizable' }, { 'x-confman-min-version': token }]) {
    const headers = { 'if-none-match': '"outdated"', prefer: 'wait=60', ...demand };
    await fixture.put('near', Object.keys(demand).join());
    for (const url of requests('near')) expect([url, (await fixture.get(url, headers)).statusCode]).toEqual([url, 200]);
    expect((await fixture.watch('near', demand)).status).toBe(200);
  }
  const brief = { 'x-confman-min-version': token, 'x-confman-max-wait': '10ms' };
  for (const url of requests('far').filter((one) => kind === 'unreachable' || one.startsWith('/api')))
    expect([url, (await fixture.get(url, brief)).statusCode >= 500]).toEqual([url, true]);
});

test('a waiting poll fails if it needs the group, and otherwise gets its change', async () => {
  const fixture = await prepared();
  const poll = async (namespace: string) => {
    const url = `/api/v1/namespaces/${namespace}/resolved`;
    return fixture.get(url, { 'if-none-match': String((await fixture.get(url)).headers.etag), prefer: 'wait=600' });
  };
  const [near, far] = [poll('near'), poll('far')];
  await expect.poll(async () => (await fixture.get('/metrics')).body.includes('confman_blocking_queries 2'), POLL).toBeTruthy();
  fixture.unreachable.add('eu');
  expect((await far).json()).toMatchObject({ code: 'group-unreachable' });
  await fixture.put('near', 'second');
  expect((await near).body).toContain('second');
});

test('a blocking query with ?stale needs no leader', async () => {
  const fixture = await prepared({ hasReplica: true });
  await fixture.put('far', 'second');
  const index = Number((await fixture.get('/v1/kv/far/k')).headers['x-consul-index']);
  fixture.leaderless.add('default').add('eu');
  for (const known of [index - 1, index])
    expect(await fixture.get(`/v1/kv/far/k?raw&stale&index=${known}&wait=10ms`)).toMatchObject({ statusCode: 200, body: 'second' });
});

test.each([true, false])('the console keeps getting the changes of other groups (down from the start: %s)', async (isEarly) => {
  const fixture = await prepared();
  if (isEarly) fixture.unreachable.add('eu');
  const path = 'events?topics=cluster,changes,audit';
  const [whole, far] = [fixture.open(path), await fixture.watch('far')];
  await expect.poll(() => whole.events.length > 0, POLL).toBeTruthy();
  fixture.unreachable.add('eu');
  await expect.poll(() => far.hasEnded && (isEarly || whole.hasEnded), POLL).toBeTruthy();
  const partial = isEarly ? whole : fixture.open(path, lastId(whole));
  await expect.poll(() => partial.named('compacted').length === 1, POLL).toBeTruthy();
  await fixture.put('far', 'v', 'missed');
  await fixture.put('near', 'v', 'near');
  const keysOf = (client: StreamClient): unknown => [valuesOf(client), client.named('audit').map(({ data }) => data['key'])];
  await expect.poll(() => keysOf(partial)).toEqual([['near'], ['near']]);
  // The console takes a bookmark as the sign that it gets all changes.
  expect(partial.named('bookmark')).toEqual([]);
  fixture.unreachable.clear();
  await expect.poll(() => partial.hasEnded, POLL).toBeTruthy();
  expect(partial.events.slice(-2)).toMatchObject([{ event: 'compacted' }, { event: 'bookmark' }]);
  const next = fixture.open(path, lastId(partial));
  await fixture.put('far', 'v', 'later');
  await expect.poll(() => valuesOf(next).includes('later'), POLL).toBeTruthy();
  expect(valuesOf(next)).not.toContain('k');
});

test('a stream is stale if the replica on another node is, and not because of a group that it does not need', async () => {
  const fixture = await prepared();
  const [near, far] = [await fixture.watch('near'), await fixture.watch('far')];
  const other = fixture.apis.cluster.engine('n1');
  const view = other.view.bind(other);
  vi.spyOn(other, 'view').mockImplementation((group) => ({ ...view(group), stale: group === 'eu' }));
  await expect
    .poll(() => {
      fixture.clock.laterMs += 1_000;
      return far.named('bookmark').at(-1)?.data['stale'];
    }, POLL)
    .toBeTruthy();
  expect(near.named('bookmark').filter(({ data }) => data['stale'])).toEqual([]);
});

test('a stream is stale while the dispatcher waits for a lagging group', async () => {
  const fixture = await prepared({ hasReplica: true });
  const near = await fixture.watch('near&subtree=false');
  fixture.engine.pauseApply(true, 'eu');
  await fixture.move('far', 'default');
  await fixture.put('near', 'second');
  await expect
    .poll(async () => {
      fixture.clock.laterMs += 1_000;
      await fixture.put('other', String(fixture.clock.laterMs));
      return near.named('bookmark').at(-1)?.data['stale'];
    }, POLL)
    .toBeTruthy();
  fixture.engine.pauseApply(false, 'eu');
  await expect.poll(() => valuesOf(near)).toEqual(['second']);
});

test('an instance gets its candidate while the group of another instance has no leader', async () => {
  const fixture = await prepared({ runsJobs: true });
  const [leader = ''] = await fixture.apis.listen();
  const { changeRequests } = createClient({ endpoints: [leader], key: fixture.apis.adminKey });
  const instance = (namespace: string): StreamClient =>
    fixture.open(`watch?namespace=${namespace}&subtree=false&values=true`, { 'x-confman-instance': `${namespace}-`.padEnd(22, '0') });
  const [near, far] = [instance('near'), instance('far')];
  await expect.poll(() => [near, far].every((client) => client.named('bookmark').length >= 2), POLL).toBeTruthy();
  fixture.leaderless.add('eu');
  onTestFinished(() => fixture.leaderless.clear());
  await fixture.put('far', 'second');
  await expect.poll(() => valuesOf(far).length > 0, POLL).toBeTruthy();
  const { data } = await changeRequests.create('near', { title: 'Change', operations: [{ op: 'put', key: 'k', value: 'candidate' }] });
  await changeRequests.publish(data, { iteration: 1, rollout: { bake: 'manual' } });
  await expect.poll(() => near.named('rollout').at(-1)?.data['changes']).toMatchObject([{ value: 'candidate' }]);
});
