/** Tests the agent against the real API, with an ordinary key, at a node that can lag and a connection that can break. */
import { once } from 'node:events';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { type RequestOptions, createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { type ConfmanClient, createClient } from '../../../../../lib/client/create-client.ts';
import { BreakableConnection } from '../../../../../lib/client/testing/breakable-connection.ts';
import type { RolloutPlan } from '../../../../../lib/contract/schemas/rollouts.ts';
import { type TestApis, startTestApis } from '../../../../features/testing/test-api.ts';
import { TestWorkspace } from '../../../testing/test-io.ts';
import { type TestAgent, startAgent } from './testing/test-agent.ts';

const ENTRY = '/api/v1/namespaces/shop%2Fprod/config/v';
const RESOLVED = '/api/v1/namespaces/shop%2Fprod/resolved?format=json&plain=true';
const KV = '/v1/kv/shop/prod/v?raw';
const agents: TestAgent[] = [];
let apis: TestApis;
let workspace: TestWorkspace;
let line: BreakableConnection;
let client: ConfmanClient;
let key: { readonly id: string; readonly secret: string | null };

beforeEach(async () => {
  apis = startTestApis({ nodes: ['n1', 'n2'], runsJobs: true });
  const [leader = '', follower = ''] = await apis.listen();
  workspace = new TestWorkspace();
  line = new BreakableConnection(() => follower);
  await line.start();
  client = createClient({ endpoints: [leader], key: apis.adminKey });
  await put('v', 'good');
  key = (await client.keys.create({ name: 'web', role: 'viewer', scope: ['shop'] })).data;
});
afterEach(async () => {
  await Promise.all(agents.splice(0).map(async (agent) => agent.stop()));
  line.stop();
  await apis.close();
  workspace.remove();
});

const put = async (name: string, value: string): Promise<string> => (await client.config.put('shop/prod', name, { value })).meta.token!;

async function start(...words: readonly string[]) {
  const agent = await startAgent(workspace.cwd, { CONFMAN_ENDPOINT: line.url, CONFMAN_KEY: key.secret! }, ['-n', 'shop/prod', ...words]);
  agents.push(agent);
  const get = async (path: string, headers: Record<string, string> = {}, options: RequestOptions = {}) =>
    new Promise<{ status: number; headers: Record<string, string>; body: string }>((resolve, reject) => {
      const socket = agent.url.startsWith('unix:') ? { socketPath: agent.url.slice(5) } : null;
      request((socket === null ? agent.url : 'http://any') + path, { headers, ...socket, ...options }, (response) => {
        void text(response).then((body) => resolve({ status: response.statusCode!, headers: response.headers as never, body }));
      })
        .on('error', reject)
        .end();
    });
  const health = async () => JSON.parse((await get('/health/ready')).body) as { status: string; namespaces: { rollout: string | null }[] };
  const waiting = async (count: number) =>
    expect.poll(async () => (await get('/metrics')).body).toContain(`confman_agent_waiters ${count}\n`);
  await expect.poll(async () => (await health()).status).not.toBe('loading');
  return { ...agent, get, health, waiting };
}

async function rollOut(changes: Record<string, string>, rollout: RolloutPlan = { bake: 'manual' }) {
  await expect.poll(async () => (await client.changeRequests.previewRollout('shop/prod')).data.instances).toBe(1);
  const operations = Object.entries(changes).map(([name, value]) => ({ op: 'put' as const, key: name, value }));
  const { data } = await client.changeRequests.create('shop/prod', { title: 'Change', operations });
  await client.changeRequests.publish(data, { iteration: 1, rollout });
  return async () => (await client.changeRequests.rollout(data)).data;
}

test('a token gets the new value or a 503 while the node lags, and never the old value', async () => {
  const { get, waiting } = await start();
  apis.cluster.engine('n2').pauseApply(true);
  const token = await put('v', 'new');
  const demand = { 'x-confman-min-version': token, accept: 'text/plain' };
  expect(await get(ENTRY, { accept: 'text/plain' })).toMatchObject({ status: 200, body: 'good' });
  for (const [headers, code] of [
    [demand, 'version-not-reached'],
    [{ 'x-confman-token': token }, 'version-not-reached'],
    [{ 'x-confman-version': token }, 'version-not-reached'],
    [{ 'x-confman-consistency': 'linearizable' }, 'read-index-timeout'],
  ] as const) {
    const refused = await get(ENTRY, { ...headers, 'x-confman-max-wait': '100ms' });
    expect([refused.status, JSON.parse(refused.body)]).toMatchObject([503, { code, retryable: true }]);
  }
  for (const path of [ENTRY, KV]) expect(await get(path, { 'x-confman-minversion': token })).toMatchObject({ status: 400 });
  const reads = [get(ENTRY, { ...demand, 'x-confman-max-wait': '30s' }), get(`${KV}&consistent`), get(KV, demand)];
  await waiting(reads.length);
  apis.cluster.engine('n2').pauseApply(false);
  expect((await Promise.all(reads)).map(({ body }) => body)).toEqual(['new', 'new', 'new']);
});

test('values that wait for their switch are marked stale, and delay no token', async () => {
  const { get, health } = await start('--settle', '1h');
  const token = await put('v', 'new');
  expect(await get(ENTRY, { 'x-confman-min-version': token, accept: 'text/plain' })).toMatchObject({ body: 'new' });
  const plain = await get(ENTRY, { accept: 'text/plain' });
  expect([plain.body, plain.headers['x-confman-replica'], plain.headers['x-confman-token'] === token]).toEqual([
    'good',
    expect.stringContaining('stale=?1'),
    false,
  ]);
  expect(await health()).toMatchObject({ status: 'degraded', namespaces: [{ state: 'behind' }] });
});

test('a client that returns its last token does not get values that wait for their switch', async () => {
  const { get, health } = await start('--settle', '1h');
  const elsewhere = (await client.config.put('shop/staging', 'v', { value: 'x' })).meta.token!;
  const { headers } = await get(ENTRY, { 'x-confman-min-version': elsewhere });
  await put('v', 'held');
  await expect.poll(health).toMatchObject({ namespaces: [{ state: 'behind' }] });
  expect(await get(ENTRY, { 'x-confman-min-version': headers['x-confman-token']!, accept: 'text/plain' })).toMatchObject({ body: 'good' });
});

test('in an outage it starts from last known good values, marks them stale, and honours only the tokens that they cover', async () => {
  const token = await put('v', 'kept');
  const first = await start();
  await expect.poll(async () => (await client.readers.list('shop/prod', { key: 'v' })).data.readers).toMatchObject([{ revision: 2 }]);
  const before = Number((await first.get('/v1/kv/shop/prod/v')).headers['x-consul-index']);
  expect(await first.stop()).toBe(0);
  line.open = false;
  const { get, health } = await start();
  const read = await get(RESOLVED);
  expect([JSON.parse(read.body), read.headers['age'], read.headers['x-confman-replica']]).toEqual([
    { v: 'kept' },
    expect.stringMatching(/^\d+$/),
    expect.stringMatching(/;stale=\?1;contact-ms=\d+/),
  ]);
  const statusAt = async (version = '') => (await get(ENTRY, { 'x-confman-min-version': version, 'x-confman-max-wait': '50ms' })).status;
  expect([await statusAt(token), await statusAt(read.headers['x-confman-token'])]).toEqual([200, 200]);
  const { headers } = await get(`/v1/kv/shop/prod/v?index=${before}`);
  expect([Number(headers['x-consul-index']) > before, headers['x-consul-knownleader']]).toEqual([true, 'false']);
  expect(await health()).toMatchObject({ status: 'degraded', namespaces: [{ state: 'unavailable' }] });
  expect(await statusAt(await put('v', 'later'))).toBe(503);
  const polling = get(RESOLVED, { 'if-none-match': read.headers['etag']!, prefer: 'wait=600' });
  line.open = true;
  expect(JSON.parse((await polling).body)).toEqual({ v: 'later' });
});

test('after a restart in an outage, it honours the token that it had returned for inherited values', async () => {
  await client.config.put('shared', 'region', { value: 'eu' });
  await client.policies.put('shared', { sharedWith: ['shop'] });
  await client.policies.put('shop/prod', { inherits: ['shared'] });
  const first = await start();
  const demand = { 'x-confman-min-version': await put('v', 'kept'), accept: 'text/plain' };
  await first.get(ENTRY, demand);
  await expect.poll(async () => (await client.readers.list('shop/prod', { key: 'v' })).data.readers).toMatchObject([{ revision: 2 }]);
  await first.stop();
  line.open = false;
  const { get } = await start();
  expect(await get(ENTRY, { ...demand, 'x-confman-max-wait': '50ms' })).toMatchObject({ status: 200, body: 'kept' });
});

test('blocking queries wake for their own paths, and their index never falls', async () => {
  const { get, waiting } = await start();
  const index = async (path: string) => (await get(`/v1/kv/${path}`)).headers['x-consul-index']!;
  const [ofKey, ofTree] = [await index('shop/prod/v'), await index('shop/?keys')];
  const [one, tree] = [get(`/v1/kv/shop/prod/v?index=${ofKey}`), get(`/v1/kv/shop/?keys&index=${ofTree}`)];
  await waiting(2);
  await put('db/host', 'h');
  expect(JSON.parse((await tree).body)).toEqual(['shop/prod/db/host', 'shop/prod/v']);
  await waiting(1);
  const grown = await index('shop/?keys');
  await client.config.delete('shop/prod', 'v');
  expect((await one).status).toBe(404);
  expect(Number(await index('shop/?keys'))).toBeGreaterThan(Number(grown));
  // A caller is ahead after a restart with a clock that was set back.
  const ahead = Date.now() + 3_600_000;
  expect(Number(await index(`shop/prod/db/host?index=${ahead}`))).toBeGreaterThan(ahead);
  expect(await get('/v1/kv/shop/staging/v')).toMatchObject({ status: 403, body: expect.stringContaining('does not serve') as unknown });
  expect(await get('/v1/catalog/services')).toMatchObject({ status: 200, body: '{}', headers: { 'x-consul-index': '1' } });
});

test('a candidate is accepted only after all its values are fetched, and is marked under the published token', async () => {
  await put('w', 'good');
  const { get, health } = await start();
  const published = await get(ENTRY);
  const rollout = await rollOut({ v: 'better', w: 'better' }, { bake: '1s' });
  await expect.poll(async () => (await health()).namespaces[0]?.rollout).not.toBeNull();
  const read = await get(ENTRY, { 'if-none-match': published.headers['etag']! });
  expect([JSON.parse(read.body), read.headers['x-confman-rollout']]).toMatchObject([
    { value: 'better', revision: 1 },
    (await rollout()).id,
  ]);
  await get('/v1/kv/shop/prod/?keys');
  await get('/api/v1/namespaces/shop%2Fprod/config?values=false');
  await get(RESOLVED, {}, { method: 'HEAD' });
  await expect.poll(async () => (await rollout()).instances).toMatchObject([{ status: 'applying' }]);
  const { headers } = await get('/v1/kv/shop/prod/w');
  await expect.poll(async () => (await rollout()).state).toBe('published');
  await expect.poll(async () => (await get(ENTRY)).headers['x-confman-rollout']).toBeUndefined();
  // The publication changes no value, so it must not make all applications reload at once.
  expect((await get('/v1/kv/shop/prod/w')).headers['x-consul-index']).toBe(headers['x-consul-index']);
});

test('an application that does not fetch all values ends the rollout, which says why', async () => {
  const { get, health, log } = await start('--fetch-timeout', '2s');
  const rollout = await rollOut({ v: 'better', unread: 'x' });
  await expect.poll(async () => (await health()).namespaces[0]?.rollout !== null || log().includes('Not fetched')).toBe(true);
  await Promise.all([get(ENTRY), get('/v1/kv/shop/prod/?keys'), get(RESOLVED, {}, { method: 'HEAD' })]);
  await expect
    .poll(rollout)
    .toMatchObject({ state: 'rolled-back', status: expect.stringMatching(/did not fetch.*confman run/) as unknown });
  expect(log()).toMatch(/Not fetched within --fetch-timeout: .*unread/);
  expect(JSON.parse((await get(RESOLVED)).body)).toEqual({ v: 'good' });
});

test('an application that dies with an accepted candidate is noticed, although it fetches none of the later writes', async () => {
  const check = ['--health-command', '! test -e dead', '--health-interval', '1h', '--startup-timeout', '1s', '--min-uptime', '0s'];
  const { get } = await start(...check, '--fetch-timeout', '1h');
  const rollout = await rollOut({ v: 'bad' });
  await expect.poll(async () => (await get(RESOLVED)).body).toContain('bad');
  await expect.poll(rollout).toMatchObject({ instances: [{ status: 'accepted' }] });
  writeFileSync(join(workspace.cwd, 'dead'), '');
  let writes = 0;
  await expect.poll(async () => put('w', String(writes++)).then(rollout)).not.toMatchObject({ instances: [{ status: 'accepted' }] });
  await expect.poll(rollout).toMatchObject({ state: 'rolled-back' });
});

test('an agent that leaves with a candidate tells the application to read the published values', async () => {
  const read: string[] = [];
  const application = createServer((_, response) => {
    void fetch(`${agents[0]?.url}/v1/kv/shop/prod/v?raw`)
      .then(async (value) => read.push(await value.text()))
      .catch(() => undefined)
      .finally(() => response.end());
  });
  onTestFinished(() => void application.close());
  await once(application.listen(0, '127.0.0.1'), 'listening');
  const { stop } = await start('--reload-url', `http://127.0.0.1:${(application.address() as AddressInfo).port}/`);
  const rollout = await rollOut({ v: 'untested' });
  await expect.poll(rollout).toMatchObject({ instances: [{ status: 'accepted' }] });
  expect([await stop(), read.slice(-2)]).toEqual([0, ['untested', 'good']]);
});

test('with --only, other keys are neither served nor tried', async () => {
  await put('other', 'x');
  const { get } = await start('--only', 'v*');
  expect(JSON.parse((await get(RESOLVED)).body)).toEqual({ v: 'good' });
  expect((await get(ENTRY.replace(/v$/, 'other'))).body).toContain('--only leaves out');
  const rollout = await rollOut({ other: 'y' });
  await expect.poll(rollout).toMatchObject({ state: 'published', gaps: ['not tested, because no instance uses its keys'] });
});

test('the application rejects a candidate with one POST, and its long poll returns the published values', async () => {
  const { get } = await start();
  const reject = async (query = '') => (await get(`/agent/reject${query}`, {}, { method: 'POST' })).status;
  const next = async ({ headers }: { headers: Record<string, string> }) =>
    get(RESOLVED, { 'if-none-match': headers['etag']!, prefer: 'wait=600' });
  const polling = next(await get(RESOLVED));
  expect(await reject()).toBe(409);
  const rollout = await rollOut({ v: 'bad' });
  const candidate = await polling;
  expect([await reject('?rollout=another'), await reject(`?rollout=${candidate.headers['x-confman-rollout']}`)]).toEqual([409, 200]);
  expect([candidate.body, (await next(candidate)).body].map((body) => JSON.parse(body) as unknown)).toEqual([{ v: 'bad' }, { v: 'good' }]);
  await expect
    .poll(rollout)
    .toMatchObject({ state: 'rolled-back', status: expect.stringContaining('the application rejected the values') as unknown });
});

test('a value that a template has delivered needs no fetch', async () => {
  writeFileSync(join(workspace.cwd, 't'), '{{ config.v }}');
  await start('t:out');
  const rollout = await rollOut({ v: 'better' });
  await expect.poll(async () => (await rollout()).instances).toMatchObject([{ status: 'accepted' }]);
  expect(readFileSync(join(workspace.cwd, 'out'), 'utf8')).toBe('better');
});

test('web pages, other hosts, writes and other namespaces are refused', async () => {
  const { get } = await start();
  for (const path of [ENTRY, '/v1/kv/shop/prod/v', '/metrics'])
    for (const headers of [
      { host: 'rebound.example:8500' },
      { host: '127.0.0.1.example' },
      { origin: 'null' },
      { 'sec-fetch-site': 'cross-site' },
    ])
      expect([path, headers, (await get(path, headers as never)).status]).toEqual([path, headers, 403]);
  const allowed = await get(ENTRY, { host: 'LocalHost:8500' });
  expect([allowed.status, Object.keys(allowed.headers).filter((name) => name.startsWith('access-control'))]).toEqual([200, []]);
  for (const [path, method, status] of [
    [ENTRY, 'PUT', 405],
    ['/v1/txn', 'PUT', 405],
    [`${ENTRY}?revision=1`, 'GET', 404],
    [`${ENTRY}/history`, 'GET', 404],
    [ENTRY.replace('prod', 'staging'), 'GET', 404],
  ] as const)
    expect(await get(path, {}, { method })).toMatchObject({ status, body: expect.stringContaining('to the cluster') as unknown });
});

test('a token is required off loopback, and then for everything but probes', async () => {
  await expect(start('--listen', '0.0.0.0:0')).rejects.toThrow('needs --listen-token-file');
  const token = 'a-token-of-the-agent';
  writeFileSync(join(workspace.cwd, 'token'), `${token}\n`);
  const { get, log } = await start('--listen-token-file', 'token', '--monitor', '127.0.0.1:0');
  const statuses = async (headers: Record<string, string>) =>
    Promise.all(
      [ENTRY, '/v1/kv/shop/prod/v', '/metrics', '/health', '/v1/status/leader'].map(async (path) => (await get(path, headers)).status),
    );
  for (const headers of [{}, { authorization: `Bearer ${key.secret}` }])
    expect(await statuses(headers as never)).toEqual([401, 403, 401, 200, 200]);
  expect(await statuses({ authorization: `Bearer ${token}`, host: 'agent.example' })).toEqual([200, 200, 200, 200, 200]);
  expect((await get(`/v1/kv/shop/prod/v?raw&token=${token}`)).body).toBe('good');
  expect((await get('/v1/catalog/../kv/shop/prod/v', {}, { path: '/v1/catalog/../kv/shop/prod/v' })).status).toBe(404);
  const monitor = /metrics on (\S+)/.exec(log())?.[1];
  expect([await (await fetch(`${monitor}/metrics`)).text(), (await fetch(`${monitor}${ENTRY}`)).status]).toEqual([
    expect.stringContaining('confman_agent_state{namespace="shop/prod",state="current"} 1'),
    404,
  ]);
});

test('a Unix socket has the given mode, and is not taken from a running agent', async () => {
  const { get } = await start('--listen', 'unix:agent.sock', '--mode', '0660');
  await expect(start('--listen', 'unix:agent.sock')).rejects.toThrow('--listen');
  expect([statSync(join(workspace.cwd, 'agent.sock')).mode & 0o777, (await get('/v1/kv/shop/prod/v?raw')).body]).toEqual([0o660, 'good']);
});

test('withdrawn access stops updates, and shows in health and log', async () => {
  const { get, health, log } = await start();
  await client.keys.revoke(key.id);
  await put('v', 'after');
  await expect.poll(health).toMatchObject({ status: 'degraded', namespaces: [{ state: 'refused', error: 'unauthenticated' }] });
  await expect.poll(log).toContain('receiving no updates');
  expect(await get('/v1/kv/shop/prod/v?raw')).toMatchObject({ body: 'good', headers: { age: expect.any(String) as unknown } });
});

test('restricted values need the reveal permission, or are left out', async () => {
  await put('password', 'secret');
  await client.policies.put('shop', { restricted: ['password'] });
  const refused = await startAgent(workspace.cwd, { CONFMAN_ENDPOINT: line.url, CONFMAN_KEY: key.secret! }, ['-n', 'shop/prod']);
  await expect.poll(refused.log).toContain('reveal');
  expect(await refused.stop()).toBe(6);
  expect(JSON.parse((await (await start('--skip-restricted')).get(RESOLVED, { 'x-confman-restricted': 'omit' })).body)).toEqual({
    v: 'good',
  });
  key = (await client.keys.create({ name: 'reveals', role: 'viewer', scope: ['shop'], reveal: true })).data;
  const { get } = await start();
  expect([(await get(RESOLVED)).body, (await get(RESOLVED, { 'x-confman-restricted': 'omit' })).status]).toEqual([
    expect.stringContaining('secret'),
    400,
  ]);
});

test('waiters are bounded, leave with their clients, and are notified of a shutdown', async () => {
  const { get, waiting, stop } = await start();
  const path = `/v1/kv/shop/prod/v?index=${(await get('/v1/kv/shop/prod/v')).headers['x-consul-index']}`;
  const last = get(path);
  const leaving = Array.from({ length: 1023 }, () => new AbortController());
  for (const { signal } of leaving) get(path, {}, { signal }).catch(() => undefined);
  await waiting(1024);
  expect([(await get(path)).status, (await get(ENTRY)).status]).toEqual([500, 200]);
  for (const one of leaving) one.abort();
  await waiting(1);
  await stop();
  expect(await last).toMatchObject({ status: 500, body: expect.stringContaining('stopping') as unknown });
});

test('while it waits for the cluster, it logs why', async () => {
  const env = { CONFMAN_ENDPOINT: line.url, CONFMAN_KEY: key.secret! };
  line.stop();
  const agent = await startAgent(workspace.cwd, env, ['-n', 'shop/prod', '--no-state']);
  agents.push(agent);
  await expect.poll(agent.log).toMatch(/shop\/prod: waiting for the cluster: .*127\.0\.0\.1/);
});

test('mistakes in its arguments say what would be right', async () => {
  await expect(start('python3')).rejects.toThrow('confman run');
  await expect(start('--listen', 'unix:absent/agent.sock')).rejects.toThrow('ENOENT');
  await expect(start('--listen', `unix:${'a'.repeat(108)}`)).rejects.toThrow('choose a shorter one');
  await expect.poll((await start('--only', 'zz*')).log).toContain("--only 'zz*' matches no key");
});
