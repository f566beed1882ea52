/** What streams cost and how they affect each other, by counting queries and writes. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, expect, test, vi } from 'vitest';
import { entryPath } from '../../../lib/contract/api-paths.ts';
import { ScanBusyError } from '../../engine/types.ts';
import { SYSTEM_SOURCES } from '../../services/settings.ts';
import { Subscription } from '../../services/streams/subscription.ts';
import { IdentityFixture, bearer } from '../identity/testing/identity-fixture.ts';
import { ManualMover } from '../shards/testing/manual-mover.ts';
import { apiFixture, sendRequest } from '../testing/api-fixture.ts';
import { StreamClient } from './testing/stream-client.ts';

const start = apiFixture();
const clients: StreamClient[] = [];
afterEach(() => {
  for (const client of clients.splice(0)) client.destroy();
  vi.restoreAllMocks();
});

const POLL = { timeout: 20_000, interval: 5 };

/** Two nodes whose clocks stand still until the test advances them. Writes go to the first, and streams to the second. */
async function prepared() {
  const clock = { ms: 0 };
  const sources = { ...SYSTEM_SOURCES, monotonicMs: () => clock.ms, wallMs: () => Date.now() + clock.ms };
  const { app, apis } = start({ nodes: ['n1', 'n2'], settings: { streamsMax: 1_000 }, sources });
  const [node, engine] = [apis.apps[1]!, apis.cluster.engine('n2')];
  await node.ready();
  const plainRead = engine.read.bind(engine);
  const read = vi.spyOn(engine, 'read');
  return {
    /** Lets each read of changes take that long, and return one command. */
    slowReads(ms: number): void {
      read.mockImplementation((group, query) => {
        if (query.type !== 'changes') return plainRead(group, query);
        clock.ms += ms;
        return plainRead(group, { ...query, rowsMax: 1 });
      });
    },
    app,
    apis,
    clock,
    engine,
    /** Opens streams, and waits until they have caught up. */
    async watch(queries: readonly string[], headers: Readonly<Record<string, string>> = {}): Promise<readonly StreamClient[]> {
      const opened = queries.map((query) => new StreamClient(node, `/api/v1/watch?${query}`, { 'x-api-key': apis.adminKey, ...headers }));
      clients.push(...opened);
      await expect.poll(() => opened.every((client) => client.named('bookmark').length >= 2), POLL).toBe(true);
      return opened;
    },
    put: async (namespace: string, value = 'v', key = 'k') =>
      String((await sendRequest(app, 'PUT', entryPath(namespace, key), { value })).headers['x-confman-token']),
    /** The reads of changes on the second node since the last call. */
    reads() {
      const queries = read.mock.calls.flatMap(([, query]) => ('afterIndex' in query && query.type === 'changes' ? [query] : []));
      read.mockClear();
      return queries;
    },
  };
}

const times = (count: number, query: (at: number) => string): readonly string[] => Array.from({ length: count }, (_, at) => query(at));

test('a write is read once and its values once, and streams that it does not concern only get a bookmark', async () => {
  const fixture = await prepared();
  const others = await fixture.watch([...times(10, (at) => `namespace=other${at}&values=true`), 'namespace=a&prefix=x']);
  const own = await fixture.watch(times(10, (at) => `namespace=a&values=true&subtree=${at % 2 === 0}`));
  fixture.reads();
  const before = others.map(({ writes }) => writes);
  const token = await fixture.put('a');
  await expect.poll(() => own.every((client) => client.named('change').length === 1), POLL).toBe(true);
  expect([fixture.reads().map(({ values }) => values), others.map(({ writes }) => writes)]).toEqual([[false, true], before]);

  fixture.clock.ms += 5_000;
  const next = await fixture.put('unwatched');
  await expect.poll(() => others.every((client) => client.named('bookmark').at(-1)?.id === next), POLL).toBe(true);
  expect([fixture.reads().map(({ values }) => values), own[0]?.named('change')[0]?.id]).toEqual([[false], token]);
});

test('a stream that resumes does not read what the dispatcher has found to concern others', async () => {
  const fixture = await prepared();
  await fixture.watch(['namespace=other']);
  const since = await fixture.put('a');
  await fixture.put('b');
  const last = await fixture.put('b');
  const [behind] = await fixture.watch(['namespace=b'], { 'last-event-id': since });
  fixture.reads();
  const [idle] = await fixture.watch(['namespace=a'], { 'last-event-id': since });
  expect(fixture.reads().map(({ afterIndex }) => afterIndex)).toEqual([fixture.apis.cluster.commitIndex]);
  expect([behind?.named('change').length, idle?.events.map(({ id }) => id)]).toEqual([2, [since, last]]);
});

test('a large fan-out leaves iterations of the event loop to requests', async () => {
  const fixture = await prepared();
  const streams = await fixture.watch(times(150, () => 'namespace=a'));
  fixture.engine.pauseApply(true);
  await fixture.put('a');
  await fixture.put('a');
  const before = streams.map(({ writes }) => writes + 1);
  fixture.engine.pauseApply(false);
  const reached = new Set<number>();
  for (; !reached.has(streams.length); await nextTurn())
    reached.add(streams.filter((client) => client.named('change').length === 2).length);
  expect(reached.size).toBeGreaterThan(2);
  // Both changes went out in one write.
  expect(streams.map(({ writes }) => writes)).toEqual(before);
});

test('a slow consumer holds little and delays nobody, catches up, and joins again', async () => {
  const fixture = await prepared();
  const [slow, fast] = (await fixture.watch(times(2, () => 'namespace=a&values=true'))) as [StreamClient, StreamClient];
  slow.slow(true);
  fixture.reads();
  const tokens: string[] = [];
  for (let at = 0; at < 20; at += 1) tokens.push(await fixture.put('a', 'v'.repeat(30_000)));
  await expect.poll(() => fast.named('change').length === tokens.length, POLL).toBe(true);
  expect(slow.writableLength).toBeLessThan(100_000);
  slow.slow(false);
  await expect.poll(() => slow.named('change').length === tokens.length, POLL).toBe(true);
  // Nothing was queued for it: it has read the rest from the state.
  expect(fixture.reads().find(({ namespacePrefix }) => namespacePrefix === 'a')?.afterIndex).toBe(Number(tokens[0]?.split(':').at(-1)));
  tokens.push(await fixture.put('a'));
  await expect.poll(() => slow.named('change').length === tokens.length, POLL).toBe(true);
  expect([slow.named('change').map(({ id }) => id), fixture.reads().length]).toEqual([tokens, 2]);
});

test('a group without a replica is polled once for all streams, and one that is ahead of the poll gets no duplicate', async () => {
  const fixture = await prepared();
  fixture.engine.missingGroups.add('g');
  await sendRequest(fixture.app, 'POST', '/api/v1/cluster/groups', { id: 'g' });
  await sendRequest(fixture.app, 'PUT', '/api/v1/cluster/routes', { prefix: 'a', group: 'g' });
  await new ManualMover(fixture.apis.cluster).driveAll();
  fixture.clock.ms += 1_000;
  const streams = await fixture.watch(times(10, () => 'namespace=a&values=true'));
  const since = String((await sendRequest(fixture.app, 'GET', '/api/v1/namespaces')).headers['x-confman-token']);
  await fixture.put('a');
  const [ahead] = await fixture.watch(['namespace=a&values=true'], { 'last-event-id': since });
  expect([ahead, streams[0]].map((client) => client?.named('change').length)).toEqual([1, 0]);
  await fixture.put('a');
  const relay = vi.spyOn(fixture.engine, 'relay');
  fixture.clock.ms += 250;
  await expect.poll(() => [...streams, ahead].every((client) => (client?.named('change').length ?? 0) >= 2), POLL).toBe(true);
  expect(ahead?.named('change')).toEqual(streams[0]?.named('change'));
  expect(relay.mock.calls.filter(([, { body }]) => Buffer.from(body ?? []).includes('"changes"'))).toHaveLength(2);
});

test('bookmarks are stale while the dispatcher is 5 s behind the state', async () => {
  const fixture = await prepared();
  const [idle] = await fixture.watch(['namespace=other']);
  fixture.engine.pauseApply(true);
  const tokens = [await fixture.put('a'), await fixture.put('a'), await fixture.put('a')];
  fixture.slowReads(3_000);
  fixture.engine.pauseApply(false);
  await expect.poll(() => fixture.clock.ms === 9_000, POLL).toBe(true);
  tokens.push(await fixture.put('a'));
  await expect.poll(() => idle?.named('bookmark').length === 4, POLL).toBe(true);
  const bookmarks = idle?.named('bookmark').map(({ id, data }) => [id, data['stale']]);
  expect(bookmarks?.slice(2)).toEqual([
    [tokens[1], true],
    [tokens[3], undefined],
  ]);
});

test('the idle stream of a workload ends when the replica is taken out of service', async () => {
  const fixture = await IdentityFixture.start();
  await fixture.rule('viewer');
  const engine = fixture.apis.cluster.engine('n2');
  const onApplied = vi.spyOn(engine, 'onApplied');
  const idle = new StreamClient(fixture.apis.apps[1]!, '/api/v1/watch', bearer(await fixture.token()));
  clients.push(idle);
  await expect.poll(() => idle.named('bookmark').length >= 2, POLL).toBe(true);
  const before = idle.events.length;
  engine.condition = 'quarantined';
  fixture.laterMs += 5_000;
  // In place of the timer for bookmarks.
  for (const [, wake] of onApplied.mock.calls) wake(0);
  await expect.poll(() => idle.hasEnded || idle.events.length > before, POLL).toBe(true);
  expect(idle.events.slice(before)).toEqual([]);
});

test('a backlog of large values in two groups is sent a page at a time', async () => {
  const fixture = await prepared();
  await sendRequest(fixture.app, 'POST', '/api/v1/cluster/groups', { id: 'g' });
  await sendRequest(fixture.app, 'PUT', '/api/v1/cluster/routes', { prefix: 'b', group: 'g' });
  await new ManualMover(fixture.apis.cluster).driveAll();
  fixture.clock.ms += 1_000;
  const [all] = await fixture.watch(['values=true']);
  for (const group of ['default', 'g']) fixture.engine.pauseApply(true, group);
  for (let at = 0; at < 16; at += 1) await fixture.put(at % 2 === 0 ? 'a' : 'b', 'v'.repeat(140_000));
  fixture.reads();
  const pages: number[] = [];
  vi.spyOn(Subscription.prototype, 'deliver').mockImplementation(() => pages.push(fixture.reads().filter(({ values }) => values).length));
  for (const group of ['default', 'g']) fixture.engine.pauseApply(false, group);
  await expect.poll(() => pages.reduce((sum, count) => sum + count, 0) === 16, POLL).toBe(true);
  // Only the batch in which the first group ends has a page of each.
  expect([pages.filter((count) => count > 1), all?.hasEnded]).toEqual([[2], false]);
});

test('an error in one stream ends only that stream', async () => {
  const fixture = await prepared();
  const streams = await fixture.watch(times(3, () => 'namespace=a'));
  vi.spyOn(Subscription.prototype, 'deliver').mockImplementationOnce(() => {
    throw new Error('broken');
  });
  await fixture.put('a');
  await expect.poll(() => streams.every((client) => client.hasEnded || client.named('change').length === 1), POLL).toBe(true);
  expect(streams.filter(({ hasEnded }) => hasEnded)).toHaveLength(1);
});

test('idle streams end when their key is revoked or expires, and an expired one gets no further change', async () => {
  const fixture = await prepared();
  const keyed = async (name: string, namespace: string, expiresAt?: string) => {
    const key = (await sendRequest(fixture.app, 'POST', '/api/v1/keys', { name, role: 'viewer', expiresAt })).json<{
      id: string;
      secret: string;
    }>();
    return { id: key.id, client: (await fixture.watch([`namespace=${namespace}`], { 'x-api-key': key.secret }))[0]! };
  };
  const expiresAt = new Date(Date.now() + 3_600_000).toISOString();
  const all = [await keyed('revoked', 'b'), await keyed('idle', 'b', expiresAt), await keyed('busy', 'a', expiresAt)] as const;
  await sendRequest(fixture.app, 'DELETE', `/api/v1/keys/${all[0].id}`);
  await expect.poll(() => all[0].client.hasEnded, POLL).toBe(true);
  expect(all.map(({ client }) => client.hasEnded)).toEqual([true, false, false]);
  fixture.clock.ms += 3_600_000;
  await fixture.put('a');
  await expect.poll(() => all.every(({ client }) => client.hasEnded), POLL).toBe(true);
  expect(all[2].client.named('change')).toEqual([]);
});

test('streams follow a scope that grows, and end when it shrinks', async () => {
  const fixture = await IdentityFixture.start();
  await fixture.rule('viewer', ['a']);
  const user = await fixture.signIn();
  const [watch, events] = ['watch', 'events?topics=audit'].map((path) => new StreamClient(fixture.apis.apps[0]!, `/api/v1/${path}`, user));
  clients.push(watch!, events!);
  await expect.poll(() => watch?.named('bookmark').length === 2 && events?.named('bookmark').length === 1, POLL).toBe(true);
  await fixture.rule('viewer', ['a', 'b']);
  await fixture.ok('PUT /namespaces/b/config/k', { value: 'v' });
  await expect.poll(() => watch?.named('change').length === 1 && events?.named('audit').at(-1)?.data['key'] === 'k', POLL).toBe(true);
  await fixture.rule('viewer', ['b']);
  await expect.poll(() => watch?.hasEnded === true && events?.hasEnded === true, POLL).toBe(true);
  expect(watch?.named('change')).toMatchObject([{ data: { changes: [{ namespace: 'b' }] } }]);
});

test('a write does not send the bookmarks that have become due since their last tick', async () => {
  const fixture = await prepared();
  fixture.clock.ms = 30;
  const [client] = await fixture.watch(['namespace=a']);
  const bookmarks = (): number => client!.named('bookmark').length;
  const before = bookmarks();
  fixture.clock.ms = 5_050;
  for (const count of [1, 2]) {
    await fixture.put('a', `v${count}`);
    await expect.poll(() => client!.named('change').length === count, POLL).toBe(true);
  }
  expect(bookmarks()).toBe(before);
  fixture.clock.ms = 5_100;
  await fixture.put('other');
  await expect.poll(() => bookmarks() === before + 1, POLL).toBe(true);
});

test('a fleet that outruns the reader thread is told to retry', async () => {
  const { apis, engine, put } = await prepared();
  await put('shop');
  vi.spyOn(engine, 'scan').mockRejectedValue(new ScanBusyError('256 lists and searches are already running on this node'));
  for (const path of ['/api/v1/watch?namespace=shop', '/api/v1/namespaces/shop/config']) {
    const response = await sendRequest(apis.apps[1]!, 'GET', path);
    expect([response.statusCode, response.json(), response.headers['retry-after']]).toMatchObject([503, { code: 'too-many-waiters' }, '1']);
  }
});
