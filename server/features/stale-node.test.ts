/** What a node does that knows itself to be stale. Writes go to n1, and n2 is cut off or stalled. */
import { once } from 'node:events';
import { Agent, get, type IncomingMessage } from 'node:http';
import { expect, onTestFinished, test, vi } from 'vitest';
import { BEHIND_MS_MAX } from '../engine/staleness.ts';
import { STALE_CONNECTION_MS } from '../http/stale-connections.ts';
import { SYSTEM_SOURCES } from '../services/settings.ts';
import { PathWaits } from '../services/streams/path-waits.ts';
import { apiFixture, codeOf, ENTRY, sendRequest } from './testing/api-fixture.ts';
import { StreamClient } from './watch/testing/stream-client.ts';

const start = apiFixture();
const FAULTS = ['cut off', 'stalled'] as const;
const LONG_MS = 60_000;

async function prepared(voterLimitMs = 0) {
  const clock = { laterMs: 0 };
  const sources = { ...SYSTEM_SOURCES, monotonicMs: () => performance.now() + clock.laterMs };
  const { app, apis } = start({ nodes: ['n1', 'n2'], sources, settings: { staleMsMax: { voter: voterLimitMs, readReplica: 0 } } });
  const [node, engine] = [apis.apps[1]!, apis.cluster.engine('n2')];
  await Promise.all([sendRequest(app, 'PUT', ENTRY, { value: 'old' }), node.ready()]);
  const fail = async (fault: (typeof FAULTS)[number], forMs = BEHIND_MS_MAX): Promise<void> => {
    engine.pauseApply(true);
    await sendRequest(app, 'PUT', ENTRY, { value: 'new' });
    if (fault === 'stalled') engine.behindMs = forMs;
    else {
      engine.contactMs = forMs;
      apis.cluster.partitioned.add('n2');
      apis.cluster.mute.add('n1');
    }
  };
  const newKey = async () =>
    (await sendRequest(app, 'POST', '/api/v1/keys', { name: 'app', role: 'viewer' })).json<Record<string, string>>();
  return { app, apis, node, clock, fail, newKey };
}

const bearer = (secret = '') => ({ authorization: `Bearer ${secret}`, 'x-confman-max-wait': '20ms' });

test.each([
  ['cut off', 'group=default;stale=?1;contact-ms=4000'],
  ['stalled', 'group=default;lag=1;stale=?1;contact-ms=4000'],
] as const)('a node that is %s marks its reads and refusals, also for Consul', async (fault, mark) => {
  const { node, fail } = await prepared();
  await fail(fault);
  for (const path of [ENTRY, `${ENTRY}-absent`])
    expect((await sendRequest(node, 'GET', path)).headers['x-confman-replica']).toContain(mark);
  expect((await sendRequest(node, 'GET', '/v1/kv/a/k?stale')).headers).toMatchObject({
    'x-consul-knownleader': 'false',
    'x-consul-lastcontact': String(BEHIND_MS_MAX),
  });
});

test.each(['', '&consistent'])('a blocking query%s fails at a node that is cut off, whatever its index', async (mode) => {
  const { node, fail } = await prepared();
  const index = Number((await sendRequest(node, 'GET', '/v1/kv/a/k')).headers['x-consul-index']);
  await fail('cut off', LONG_MS);
  for (const known of [index - 1, index])
    expect(
      await sendRequest(node, 'GET', `/v1/kv/a/k?index=${known}&wait=10ms${mode}`, undefined, { 'x-confman-max-wait': '20ms' }),
    ).toMatchObject({ statusCode: 500 });
});

test.each(FAULTS)('a node that has long been %s refuses the reads that it cannot satisfy, without a wait', async (fault) => {
  const { app, node, fail } = await prepared();
  const version = async (): Promise<string> => String((await sendRequest(app, 'GET', ENTRY)).headers['x-confman-version']);
  const old = await version();
  await fail(fault, LONG_MS);
  const latest = await version();
  for (const [path, code] of [
    [`${ENTRY}?minVersion=${latest}`, 'version-not-reached'],
    [`${ENTRY}?minVersion=registry=0:9`, 'version-not-reached'],
    [`${ENTRY}?consistency=linearizable`, 'read-index-timeout'],
    [`/api/v1/namespaces?minVersion=${latest}`, 'version-not-reached'],
    [`/api/v1/namespaces/a/resolved?minVersion=${latest}`, 'version-not-reached'],
    [`/api/v1/watch?namespace=a&since=${latest}`, 'version-not-reached'],
  ] as const) {
    const response = await sendRequest(node, 'GET', path);
    expect([response.statusCode, codeOf(response), response.headers['retry-after']], path).toEqual([503, code, '2']);
    expect(response.headers['x-confman-replica']).toContain('stale=?1');
  }
  expect((await sendRequest(node, 'GET', `${ENTRY}?minVersion=${old}`)).json()).toMatchObject({ value: 'old' });
});

test('a node that has long been cut off asks for no read index for Consul or an unknown key', async () => {
  const { apis, node, fail, newKey } = await prepared();
  await fail('cut off', LONG_MS);
  const authorization = `Bearer ${(await newKey())['secret']}`;
  const readIndex = vi.spyOn(apis.cluster.engine('n2'), 'readIndex');
  expect(await sendRequest(node, 'GET', '/v1/kv/a/k')).toMatchObject({ statusCode: 500, body: 'No cluster leader' });
  expect(codeOf(await sendRequest(node, 'GET', ENTRY, undefined, { authorization }))).toBe('node-not-ready');
  expect(readIndex).not.toHaveBeenCalled();
});

test.each([
  ['&maxWait=5s', LONG_MS],
  ['&onTimeout=fail', LONG_MS],
  ['&node=n2', LONG_MS],
  ['', BEHIND_MS_MAX],
])('a read with "%s" waits at a node that is %d ms behind', async (parameter, forMs) => {
  const { apis, node, fail } = await prepared();
  await fail('stalled', forMs);
  const engine = apis.cluster.engine('n2');
  const waitApplied = engine.waitApplied.bind(engine);
  vi.spyOn(engine, 'waitApplied').mockImplementation(async (...args) => {
    engine.pauseApply(false);
    return waitApplied(...args);
  });
  expect((await sendRequest(node, 'GET', `${ENTRY}?consistency=linearizable${parameter}`)).json()).toMatchObject({ value: 'new' });
});

test('a node that has long been stale forwards a write, and without a leader refuses it unproposed', async () => {
  const { apis, node, fail } = await prepared();
  await fail('stalled', LONG_MS);
  expect((await sendRequest(node, 'PUT', ENTRY, { value: 'forwarded' })).statusCode).toBe(200);
  await fail('cut off', LONG_MS);
  apis.cluster.leader = null;
  const propose = vi.spyOn(apis.cluster.engine('n2'), 'propose');
  const refused = await sendRequest(node, 'PUT', ENTRY, { value: 'refused' });
  expect([codeOf(refused), refused.headers['retry-after']]).toEqual(['no-leader', '2']);
  expect(propose).not.toHaveBeenCalled();
});

test('a node that is cut off refuses a key for good only if it knows of its revocation', async () => {
  const { app, node, fail, newKey } = await prepared();
  const revoked = await newKey();
  await sendRequest(app, 'DELETE', `/api/v1/keys/${revoked['id']}`);
  await fail('cut off');
  const { secret } = await newKey();
  expect(codeOf(await sendRequest(node, 'GET', ENTRY, undefined, bearer(secret)))).toBe('node-not-ready');
  expect(codeOf(await sendRequest(node, 'POST', '/api/v1/session', { key: secret }, bearer()))).toBe('node-not-ready');
  expect(codeOf(await sendRequest(node, 'GET', ENTRY, undefined, bearer(revoked['secret'])))).toBe('unauthenticated');
});

test('a stalled node refuses a key for good that its leader does not know', async () => {
  const { node, fail, newKey } = await prepared();
  await fail('stalled');
  expect(codeOf(await sendRequest(node, 'GET', ENTRY, undefined, bearer(`${(await newKey())['secret']}x`)))).toBe('unauthenticated');
});

test('a revocation names the nodes that lack it', async () => {
  const { app, fail, newKey } = await prepared();
  const [first, second] = [await newKey(), await newKey()];
  expect((await sendRequest(app, 'DELETE', `/api/v1/keys/${first['id']}`)).json()).toMatchObject({ pendingNodes: [] });
  await fail('cut off');
  expect((await sendRequest(app, 'DELETE', `/api/v1/keys/${second['id']}`)).json()).toMatchObject({ pendingNodes: ['n2'] });
  await sendRequest(app, 'POST', '/api/v1/users', { username: 'ann', role: 'viewer' });
  expect((await sendRequest(app, 'DELETE', '/api/v1/users/ann')).json()).toMatchObject({ pendingNodes: ['n2'] });
});

test.each(FAULTS)('a voter that is %s serves up to its limit, and then only what monitors it', async (fault) => {
  const { node, fail } = await prepared(60_000);
  const statuses = async () =>
    Promise.all([ENTRY, '/health/readable', '/api/v1/cluster'].map(async (path) => (await sendRequest(node, 'GET', path)).statusCode));
  await fail(fault, 60_000);
  expect(await statuses()).toEqual([200, 200, 200]);
  await fail(fault, 60_001);
  expect(await statuses()).toEqual([503, 503, 200]);
  expect((await sendRequest(node, 'GET', ENTRY)).body).toContain('voter-max-stale');
});

test.each(FAULTS)('a node that stays %s closes each connection after a while, and a current one does not', async (fault) => {
  const { apis, clock, fail } = await prepared();
  const [, url] = await apis.listen();
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  onTestFinished(() => agent.destroy());
  const after = async (ms: number): Promise<unknown> => {
    clock.laterMs += ms;
    const [response] = (await once(get(`${url}/health`, { agent }), 'response')) as [IncomingMessage];
    await response.toArray();
    return response.headers.connection;
  };
  expect([await after(0), await after(STALE_CONNECTION_MS)]).toEqual(['keep-alive', 'keep-alive']);
  await fail(fault);
  expect([await after(1000), await after(STALE_CONNECTION_MS), await after(0)]).toEqual(['keep-alive', 'close', 'keep-alive']);
});

test('a node that stays stale ends its watches, except those that ask for eventual consistency', async () => {
  const { app, apis, node, clock, fail } = await prepared();
  const [plain, eventual] = ['', '&consistency=eventual'].map(
    (mode) => new StreamClient(node, `/api/v1/watch?namespace=a${mode}`, { 'x-api-key': apis.adminKey }),
  ) as [StreamClient, StreamClient];
  onTestFinished(() => [plain, eventual].forEach((client) => client.destroy()));
  const staleCount = (client: StreamClient): number => client.named('bookmark').filter(({ data }) => data['stale']).length;
  await expect.poll(() => Math.min(plain.named('bookmark').length, eventual.named('bookmark').length)).toBeGreaterThan(1);
  vi.spyOn(Math, 'random').mockReturnValue(0);
  await fail('cut off');
  // Applied writes wake the dispatcher, which then looks at the clock.
  apis.cluster.engine('n2').pauseApply(false);
  await expect
    .poll(
      async () => {
        clock.laterMs += 5_000;
        await sendRequest(app, 'PUT', '/api/v1/namespaces/other/config/k', { value: String(clock.laterMs) });
        return staleCount(eventual);
      },
      { interval: 5 },
    )
    .toBeGreaterThan(10);
  expect([plain.hasEnded, staleCount(plain), eventual.hasEnded]).toEqual([true, 8, false]);
});

const WAITS = {
  'long poll': { path: '/api/v1/namespaces/a/resolved', status: 304 },
  'blocking query': { path: '/v1/kv/a/k?stale&wait=10m', status: 200 },
} as const;

test.each(['long poll', 'blocking query'] as const)(
  'a %s that has waited about a minute at a stale node ends as at its timeout, and its connection closes',
  async (kind) => {
    const { app, apis, node } = await prepared();
    // The age of a request is read from this clock too.
    const [now, clock] = [performance.now.bind(performance), { laterMs: 0 }];
    vi.spyOn(performance, 'now').mockImplementation(() => now() + clock.laterMs);
    const begin = vi.spyOn(PathWaits.prototype, 'begin');
    const [, url] = await apis.listen();
    const { path, status } = WAITS[kind];
    const { etag = '', 'x-consul-index': index } = (await sendRequest(node, 'GET', path)).headers;
    const agent = new Agent({ keepAlive: true });
    onTestFinished(() => agent.destroy());
    const headers = { authorization: `Bearer ${apis.adminKey}`, 'if-none-match': etag, prefer: 'wait=600' };
    const responses: IncomingMessage[] = [];
    const request = get(`${url}${path}${index === undefined ? '' : `&index=${String(index)}`}`, { agent, headers });
    request.on('response', (response) => responses.push(response.resume())).on('error', () => undefined);
    await expect.poll(() => begin).toHaveResolved();
    const engine = apis.cluster.engine('n2');
    /** Applied writes wake the dispatcher, which then looks at the clock. A watch shows when it has. */
    const watch = new StreamClient(node, '/api/v1/watch?namespace=other&consistency=eventual', { 'x-api-key': apis.adminKey });
    onTestFinished(() => void watch.destroy());
    await expect.poll(() => watch.named('bookmark').length).toBeGreaterThan(0);
    const pass = async (seconds: number): Promise<void> => {
      for (let passed = 0; passed < seconds; passed += 5) {
        clock.laterMs += 5_000;
        const count = watch.named('change').length;
        await sendRequest(app, 'PUT', '/api/v1/namespaces/other/config/k', { value: String(clock.laterMs) });
        await expect.poll(() => watch.named('change').length, { interval: 2 }).toBeGreaterThan(count);
      }
    };

    // Neither the time at a current node counts, nor an earlier outage.
    for (const isStale of [true, false, false, true]) {
      engine.contactMs = isStale ? BEHIND_MS_MAX : 0;
      await pass(35);
    }
    expect(responses).toEqual([]);
    await pass(40);
    await expect.poll(() => responses.length).toBe(1);
    expect(responses[0]).toMatchObject({
      statusCode: status,
      headers: { connection: 'close', 'x-confman-replica': expect.stringContaining('stale=?1') as string },
    });
    expect(responses[0]?.headers['x-consul-index']).toBe(index);
  },
);
