/** Permits through the API, on the node that does not coordinate. Most requests leave out the optional `revisions`. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { REVISIONS_MAX } from '../../../../lib/contract/restarts.ts';
import type { NamespaceSwitch, Restarts } from '../../../../lib/contract/schemas/restarts.ts';
import { type RolloutFixture, rolloutFixture } from '../testing/rollout-fixture.ts';

const prepared = rolloutFixture();
const PACED = { rollout: { paceWrites: true } };
const CRASH = { source: 'program', exitCode: 3 };
let sequence = 0;

interface RequestOverrides {
  readonly part?: Omit<NamespaceSwitch, 'namespace'>;
  readonly namespaces?: readonly NamespaceSwitch[];
  readonly headers?: object;
  readonly who?: string;
  readonly values?: string;
  readonly failure?: object;
  readonly revisions?: readonly object[] | undefined;
  readonly node?: number;
}

/** @returns the state of the permit, or the error code */
async function sendStatus(
  fixture: RolloutFixture,
  instance: string,
  status: string,
  { part = { keys: ['a'] }, who, node = 1, headers: added, ...more }: RequestOverrides = {},
): Promise<unknown> {
  const body = { sequence: ++sequence, status, values: 'bad', namespaces: [{ namespace: fixture.ns.name, ...part }], ...more };
  const headers = { ...fixture.headers(instance, who), 'x-confman-service': 'web', ...added };
  const response = await fixture.ns.fixture.apis.apps[node]!.inject({ method: 'POST', url: '/api/v1/permits', headers, body });
  const { state, code } = response.json<Record<string, unknown>>();
  return state ?? code;
}

async function restarts({ ns }: RolloutFixture, who = 'vic', query = `?namespace=${ns.name}`): Promise<Restarts> {
  return (await ns.fixture.api.get(`/api/v1/restarts${query}`, ns.as(who))).json as Restarts;
}

async function startWithHold(): Promise<RolloutFixture> {
  const fixture = await prepared(PACED);
  await expect.poll(async () => sendStatus(fixture, 'instance-1', 'requested'), { timeout: 20_000 }).toBe('granted');
  expect(await sendStatus(fixture, 'instance-2', 'requested')).toBe('waiting');
  const waiting = sendStatus(fixture, 'instance-2', 'waiting');
  expect(await sendStatus(fixture, 'instance-1', 'failed', { failure: CRASH })).toBe('none');
  expect(await waiting).toBe('held');
  await sendStatus(fixture, 'instance-1', 'ready');
  return fixture;
}

async function audit({ ns }: RolloutFixture, action: string): Promise<unknown> {
  return (await ns.fixture.api.get(`/api/v1/audit?namespace=${ns.name}&action=${action}`)).json['items'];
}

test('a write needs no permit unless a policy paces it', async () => {
  const fixture = await prepared();
  expect([await sendStatus(fixture, 'instance-1', 'requested'), await sendStatus(fixture, 'instance-2', 'requested')]).toEqual([
    'none',
    'none',
  ]);
});

test('a renewal says whether the other instances use up the limit', async () => {
  const fixture = await prepared(PACED);
  const renew = async (): Promise<unknown> => {
    const body = { sequence: ++sequence, status: 'switching', values: 'new', namespaces: [{ namespace: fixture.ns.name, keys: ['a'] }] };
    const headers = { ...fixture.headers('instance-1'), 'x-confman-service': 'web' };
    return (await fixture.ns.fixture.apis.apps[1]!.inject({ method: 'POST', url: '/api/v1/permits', headers, body })).json();
  };
  await expect.poll(renew, { timeout: 20_000 }).toEqual({ state: 'granted' });
  await sendStatus(fixture, 'instance-2', 'unready', { part: {} });
  expect(await renew()).toEqual({ state: 'granted', atLimit: true });
  await sendStatus(fixture, 'instance-1', 'cancelled');
  await sendStatus(fixture, 'instance-2', 'ready', { part: {} });
});

test('the publication of a rollout names it, so that an instance which has missed it switches within the limit of its plan', async () => {
  const fixture = await prepared();
  const instance = await fixture.connect();
  await fixture.start({ stages: [100], bake: '1s', maxUnavailable: 2 });
  await fixture.until({ state: 'published' }, 'accepted');
  expect((await fixture.streams.get(instance)?.next(({ event }) => event === 'change'))?.data).toMatchObject({ publishes: '1' });
  const part = { candidate: '1' };
  await expect.poll(async () => sendStatus(fixture, 'instance-1', 'requested', { part }), { timeout: 20_000 }).toBe('granted');
  expect([
    await sendStatus(fixture, 'instance-2', 'requested', { part }),
    await sendStatus(fixture, 'instance-3', 'requested', { part }),
  ]).toEqual(['granted', 'waiting']);
  for (const number of [3, 2, 1]) await sendStatus(fixture, `instance-${number}`, 'cancelled', { part });
});

test('an instance that has moved to another node counts once', async () => {
  const fixture = await startWithHold();
  const { apps } = fixture.ns.fixture.apis;
  const heldAt = async (node: number): Promise<unknown> =>
    /condition="held"} (\d+)$/m.exec((await apps[node]!.inject({ url: '/metrics', headers: fixture.headers('instance-2') })).body)?.[1];
  for (const node of [1, 0]) {
    void sendStatus(fixture, 'instance-2', 'held', { node });
    await expect.poll(async () => heldAt(node)).toBe('1');
  }
  expect(await restarts(fixture)).toMatchObject({ counts: { held: 1 }, instances: [{ name: 'instance-2' }] });
  await fixture.ns.fixture.api.post(`${fixture.ns.path}/restarts/release`, {});
  await fixture.ns.setPolicy({});
  await expect.poll(async () => fixture.until({}).then(async () => (await restarts(fixture)).instances)).toEqual([]);
});

test('a failure holds back the rest and raises an alert, until an editor releases them', async () => {
  const fixture = await startWithHold();
  const { ns } = fixture;
  const next = sendStatus(fixture, 'instance-2', 'held');
  const status = 'web has a hold: instance-1 failed with the new values of a (the program exited with code 3)';
  await expect
    .poll(async () => restarts(fixture))
    .toMatchObject({
      holds: [{ service: 'web', kind: 'write', failure: CRASH, status }],
      counts: { held: 1, waiting: 0 },
      instances: [{ name: 'instance-2', condition: 'held', kind: 'write' }],
    });
  expect(await audit(fixture, 'restart.held')).toMatchObject([{ message: status.replace('has a hold', 'is held back') }]);
  expect((await ns.fixture.api.get('/metrics')).text).toMatch(/^confman_restart_holds 1$/m);

  const release = async (who: string, body = {}): Promise<unknown> =>
    (await ns.fixture.api.post(`${ns.path}/restarts/release`, body, ns.as(who))).json;
  expect(await release('vic')).toMatchObject({ code: 'forbidden' });
  expect(await release('bob', { service: 'worker' })).toEqual({ released: 0 });
  expect(await release('bob')).toEqual({ released: 1 });
  expect(await next).toBe('granted');
  expect(await audit(fixture, 'restart.released')).toMatchObject([
    { actor: 'bob', message: 'all services may restart again: released by bob' },
  ]);
});

test('a caller neither sees nor holds up a namespace that it may not read', async () => {
  const fixture = await startWithHold();
  const { json } = await fixture.ns.fixture.api.post('/api/v1/keys', { name: 'elsewhere', role: 'editor', scope: ['other'] });
  const who = String(json['secret']);
  expect(await sendStatus(fixture, 'instance-3', 'switching', { who })).toBe('forbidden');
  expect(await restarts(fixture, who)).toMatchObject({ code: 'forbidden' });
  expect([(await restarts(fixture, who, '')).holds, (await restarts(fixture, 'vic', '')).holds.length]).toEqual([[], 1]);
  await fixture.ns.fixture.api.post(`${fixture.ns.path}/restarts/release`, {});
});

test('an instance that restarts for one namespace takes a slot in its others, but holds back nobody there', async () => {
  const [fixture, other] = [await prepared(PACED), await prepared(PACED)];
  const who = 'root';
  const [first, second] = [fixture.ns.name, other.ns.name];
  const writing = (namespace: string, unchanged: string): RequestOverrides => ({
    who,
    values: namespace.replaceAll(/\W/g, ''),
    namespaces: [{ namespace, keys: ['a'] }, { namespace: unchanged }],
  });
  await expect
    .poll(async () => sendStatus(fixture, 'instance-1', 'requested', writing(first, second)), { timeout: 20_000 })
    .toBe('granted');
  expect(await sendStatus(fixture, 'instance-2', 'requested', writing(second, first))).toBe('waiting');
  await sendStatus(fixture, 'instance-1', 'failed', writing(first, second));
  expect(await sendStatus(fixture, 'instance-2', 'waiting', writing(second, first))).toBe('granted');
  expect((await restarts(fixture, who, `?namespace=${second}`)).holds).toEqual([]);
  await sendStatus(fixture, 'instance-2', 'cancelled', writing(second, first));
  await fixture.ns.fixture.api.post(`${fixture.ns.path}/restarts/release`, {});
});

test('a node that is in contact with its leader keeps instances back while the coordinator does not respond', async () => {
  const fixture = await startWithHold();
  const relay = vi.spyOn(fixture.ns.fixture.apis.cluster.engine('n2'), 'relay').mockResolvedValue({ kind: 'timeout' });
  onTestFinished(() => relay.mockRestore());
  const brief = { headers: { 'x-confman-max-wait': '1ms' } };
  const states = Promise.all([
    sendStatus(fixture, 'instance-3', 'waiting', brief),
    sendStatus(fixture, 'instance-4', 'waiting', { ...brief, values: 'new', part: { keys: ['b'] } }),
  ]);
  expect(await states).toEqual(['held', 'waiting']);
  await fixture.ns.fixture.api.post(`${fixture.ns.path}/restarts/release`, {});
});

test('a write names the hold that keeps it from instances, unless it ends that hold', async () => {
  const fixture = await startWithHold();
  const { api } = fixture.ns.fixture;
  const warningOf = async (key: string): Promise<unknown> =>
    (await api.put(`${fixture.ns.path}/config/${key}`, { value: 'newer' })).headers.get('x-confman-warning');
  expect(await warningOf('b')).toMatch(/^held instances do not get this write.*web has a hold.* of a /);
  const overConsul = await fetch(`${fixture.ns.fixture.urls[0]}/v1/kv/${fixture.ns.name}/b`, {
    method: 'PUT',
    headers: { 'x-consul-token': fixture.ns.fixture.apis.adminKey },
    body: 'newest',
  });
  expect(overConsul.headers.get('x-confman-warning')).toMatch(/^held instances do not get this write/);
  expect(overConsul.headers.get('x-confman-warning-commands')).toBe(`confman rollout status ${fixture.ns.name}`);
  expect(await sendStatus(fixture, 'instance-2', 'requested', { values: 'newer', part: { keys: ['a', 'b'] } })).toBe('held');
  expect(await warningOf('a')).toBeNull();
  await expect.poll(async () => fixture.until({}).then(async () => (await restarts(fixture)).holds), { timeout: 20_000 }).toEqual([]);
  expect(await audit(fixture, 'restart.released')).toMatchObject([{ message: 'web may restart again: a held key was written' }]);
  expect(await sendStatus(fixture, 'instance-2', 'requested', { values: 'bad' })).toBe('waiting');
  const ignored = { 'x-confman-contains': 'bad' };
  expect(await sendStatus(fixture, 'instance-2', 'requested', { values: 'fixed', headers: ignored })).toBe('granted');
  await sendStatus(fixture, 'instance-2', 'cancelled', { values: 'fixed' });
});

test.each([
  ['one write of two keys', [['x', 'y'], ['other']], true, 'revert NS V1'],
  ['a client that names no revisions', [['x', 'y']], false, 'revert NS V1'],
  ['two writes of one key', [['x'], ['x']], true, "restore NS 'x' 1"],
  ['two writes of two keys', [['other'], ['x'], ['y'], ['other']], true, "restore NS --to V1 --keep='other'"],
])('a hold names one command that undoes it: %s', async (_, writes, hasRevisions, command) => {
  const fixture = await prepared(PACED);
  const {
    name: namespace,
    path,
    fixture: { api },
  } = fixture.ns;
  const versions = [];
  for (const [at, keys] of [['x', 'y'], ...writes].entries())
    versions.push((await api.post(`${path}/batch`, { operations: keys.map((key) => ({ op: 'put', key, value: `v${at}` })) })).version);
  const written = writes.flat().filter((key) => key !== 'other');
  const keys = [...new Set(written)];
  const revisions = keys.map((key) => ({ namespace, key, previous: 1, revision: 1 + written.filter((one) => one === key).length }));
  const change = { part: { keys }, revisions: hasRevisions ? revisions : undefined };
  await expect.poll(async () => sendStatus(fixture, 'instance-1', 'requested', change), { timeout: 20_000 }).toBe('granted');
  await sendStatus(fixture, 'instance-1', 'failed', { ...change, failure: CRASH });
  const undo = `confman ${command.replace('NS', namespace).replace('V1', String(versions[1]))}`;
  await expect.poll(async () => (await restarts(fixture)).holds, { timeout: 20_000 }).toMatchObject([{ undo }]);
  await sendStatus(fixture, 'instance-1', 'ready');
  await api.post(`${path}/restarts/release`, {});
});

test('a hold covers every key of a full batch, and a write of the last one ends it', async () => {
  const fixture = await prepared(PACED);
  const { name: namespace, path } = fixture.ns;
  const { api } = fixture.ns.fixture;
  const revisions = Array.from({ length: 1000 }, (_, at) => ({ namespace, key: `k${at}`, previous: 0, revision: 1 }));
  const { version } = await api.post(`${path}/batch`, { operations: revisions.map(({ key }) => ({ op: 'put', key, value: 'bad' })) });
  const change = { part: { keys: [] }, revisions };
  await expect.poll(async () => sendStatus(fixture, 'instance-1', 'requested', change), { timeout: 20_000 }).toBe('granted');
  await sendStatus(fixture, 'instance-1', 'failed', { ...change, failure: CRASH });
  await sendStatus(fixture, 'instance-1', 'ready');
  const hold = { keys: revisions.map(({ key }) => ({ key })), undo: `confman revert ${namespace} ${version}` };
  await expect.poll(async () => (await restarts(fixture)).holds, { timeout: 20_000 }).toMatchObject([hold]);

  const unused = revisions.map(({ key }) => ({ namespace, key, revision: 'unused' }));
  const stateWith = async (named: readonly object[]): Promise<unknown> =>
    sendStatus(fixture, 'instance-2', 'requested', { ...change, values: `other-${sequence}`, revisions: named });
  expect(await stateWith([...unused.slice(0, -1), ...revisions.slice(-1)])).toBe('held');
  // A full request has no room for the held keys.
  const others = Array.from({ length: REVISIONS_MAX }, (_, at) => ({ namespace, key: `other${at}`, revision: 'unused' }));
  expect(await stateWith(others)).toBe('held');
  expect(await stateWith(unused)).toBe('granted');
  await sendStatus(fixture, 'instance-2', 'cancelled');

  await api.put(`${path}/config/k999`, { value: 'fixed' });
  await expect.poll(async () => fixture.until({}).then(async () => (await restarts(fixture)).holds), { timeout: 20_000 }).toEqual([]);
});

test('an immediate rollback frees the instances that wait to return', async () => {
  const fixture = await prepared();
  await fixture.connect();
  await fixture.start();
  const part = { leaves: (await fixture.show()).id };
  await fixture.control('rollback');
  await expect.poll(async () => sendStatus(fixture, 'instance-1', 'requested', { part }), { timeout: 20_000 }).toBe('granted');
  const waiting = sendStatus(fixture, 'instance-2', 'waiting', { part });
  await expect.poll(async () => (await restarts(fixture)).returning).toBe(1);
  await fixture.control('rollback', 'bob', { immediate: true });
  await waiting;
  expect(await sendStatus(fixture, 'instance-2', 'waiting', { part })).toBe('none');
});

test('an instance on last known good values is listed and counted until it has recovered', async () => {
  const fixture = await prepared();
  const { name: namespace, fixture: cluster } = fixture.ns;
  const node = cluster.apis.apps[1]!;
  const headers = fixture.headers('instance-1');
  const report = async (more: object): Promise<unknown> =>
    node.inject({ method: 'POST', url: '/api/v1/readers', headers, body: { namespace, version: '0:0', ...more } });
  await report({ fallback: CRASH });
  const row = { name: 'instance-1', condition: 'fallback', failure: CRASH };
  expect(await restarts(fixture)).toMatchObject({ counts: { fallback: 1 }, instances: [row] });
  expect((await cluster.api.get(`/api/v1/readers?namespace=${namespace}`)).json['readers']).toMatchObject([row]);
  expect((await node.inject({ url: '/metrics', headers })).body).toContain('confman_instances_behind{condition="fallback"} 1');
  await report({});
  expect((await restarts(fixture)).instances).toEqual([]);
});

test('an instance that shuts down just as it is selected is replaced, and its silence is not blamed on the candidate', async () => {
  const fixture = await prepared();
  const first = await fixture.connect(undefined, { 'x-confman-process': 'process-1', 'x-confman-traits': 'canary' });
  const second = await fixture.connect(undefined, { 'x-confman-traits': 'none' });
  await fixture.start();
  await fixture.until({ instances: [{ name: first }] });
  await sendStatus(fixture, 'process-1', 'stopped', { part: {} });
  fixture.streams.get(first)?.close();
  fixture.streams.delete(first);
  await fixture.until({ state: 'running', instances: expect.arrayContaining([expect.objectContaining({ name: second })]) as unknown });
});
