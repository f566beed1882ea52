/** Permits through the API, on the node that does not coordinate. */
import { expect, onTestFinished, test, vi } from 'vitest';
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
  readonly revisions?: readonly object[];
  readonly condition?: string;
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

/** `instance-1` fails with a write, and `instance-2` waits. */
async function startWithFailure(): Promise<RolloutFixture> {
  const fixture = await prepared(PACED);
  await expect.poll(async () => sendStatus(fixture, 'instance-1', 'requested'), { timeout: 20_000 }).toBe('granted');
  await sendStatus(fixture, 'instance-1', 'failing', { part: {}, failure: CRASH });
  expect(await sendStatus(fixture, 'instance-1', 'failed', { failure: CRASH })).toBe('none');
  expect(await sendStatus(fixture, 'instance-2', 'requested')).toBe('waiting');
  return fixture;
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
  const fixture = await startWithFailure();
  const { apps } = fixture.ns.fixture.apis;
  const waitingAt = async (node: number): Promise<unknown> =>
    /condition="waiting"} (\d+)$/m.exec((await apps[node]!.inject({ url: '/metrics', headers: fixture.headers('instance-2') })).body)?.[1];
  for (const node of [1, 0]) {
    void sendStatus(fixture, 'instance-2', 'waiting', { node });
    await expect.poll(async () => waitingAt(node)).toBe('1');
  }
  expect(await restarts(fixture)).toMatchObject({ counts: { waiting: 1 }, instances: [{ name: 'instance-2' }] });
  await fixture.ns.setPolicy({});
  await expect.poll(async () => fixture.until({}).then(async () => (await restarts(fixture)).instances)).toEqual([]);
});

test('a client of 0.10.0 that was held back gets its turn, and finds the fields that it reads', async () => {
  const fixture = await startWithFailure();
  const revisions = Array.from({ length: 4000 }, (_, at) => ({ namespace: fixture.ns.name, key: `k${at}`, revision: 2, previous: 1 }));
  const old = { revisions, condition: 'fallback', headers: { 'x-confman-was-held': 'true' } };
  expect(await sendStatus(fixture, 'instance-2', 'held', old)).toBe('waiting');
  expect(await restarts(fixture)).toMatchObject({ holds: [], counts: { held: 0 } });
  await sendStatus(fixture, 'instance-1', 'ready', { part: {} });
  expect(await sendStatus(fixture, 'instance-2', 'waiting', old)).toBe('granted');
});

test('a stored hold stops nobody', async () => {
  const fixture = await prepared(PACED);
  const failed = { instance: 'i', name: 'web-1', callerId: 'k', cause: 'failed', failure: null, changedMs: null } as const;
  const hold = { ...failed, namespace: fixture.ns.name, service: 'web', values: 'bad', kind: 'write' } as const;
  const command = {
    actor: { keyId: '', name: 'confman' },
    requestId: '',
    idempotency: null,
    body: { type: 'hold-restarts', hold },
  } as const;
  const options = { timeoutMs: 5000, forward: 'always', frees: false, after: null, signal: new AbortController().signal } as const;
  expect(await fixture.ns.fixture.apis.cluster.engine('n1').propose('default', command, options)).toMatchObject({ kind: 'applied' });
  await expect.poll(async () => sendStatus(fixture, 'instance-1', 'requested'), { timeout: 20_000 }).toBe('granted');
});

test('a caller neither sees nor holds up a namespace that it may not read', async () => {
  const fixture = await startWithFailure();
  const { json } = await fixture.ns.fixture.api.post('/api/v1/keys', { name: 'elsewhere', role: 'editor', scope: ['other'] });
  const who = String(json['secret']);
  expect(await sendStatus(fixture, 'instance-3', 'switching', { who })).toBe('forbidden');
  expect(await restarts(fixture, who)).toMatchObject({ code: 'forbidden' });
  expect((await restarts(fixture, who, '')).unavailable).toEqual([]);
  expect((await restarts(fixture, 'vic', '')).unavailable).toContainEqual(expect.objectContaining({ namespace: fixture.ns.name }));
});

test('an instance that restarts for one namespace takes a slot in its others', async () => {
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
  await sendStatus(fixture, 'instance-2', 'cancelled', writing(second, first));
});

test('a node that is in contact with its leader keeps instances back while the coordinator does not respond', async () => {
  const fixture = await startWithFailure();
  const relay = vi.spyOn(fixture.ns.fixture.apis.cluster.engine('n2'), 'relay').mockResolvedValue({ kind: 'timeout' });
  onTestFinished(() => relay.mockRestore());
  const brief = { headers: { 'x-confman-max-wait': '1ms' } };
  expect(await sendStatus(fixture, 'instance-3', 'waiting', brief)).toBe('waiting');
});

test('a write names the instances that keep it from the others', async () => {
  const { ns } = await startWithFailure();
  const warningOf = async (): Promise<unknown> =>
    (await ns.fixture.api.put(`${ns.path}/config/b`, { value: String(++sequence) })).headers.get('x-confman-warning');
  await expect.poll(warningOf, { timeout: 20_000 }).toMatch(/^serving instances of web do not get this write .*: instance-1/);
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
