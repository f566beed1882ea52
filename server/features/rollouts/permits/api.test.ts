/** Permits through the API, on the node that does not coordinate. */
import { expect, onTestFinished, test, vi } from 'vitest';
import type { NamespaceSwitch, Restarts } from '../../../../lib/contract/schemas/restarts.ts';
import { type RolloutFixture, rolloutFixture } from '../testing/rollout-fixture.ts';

const prepared = rolloutFixture();
const PACED = { rollout: { paceWrites: true } };
const CRASH = { source: 'program', exitCode: 3 };
let sequence = 0;

interface More {
  readonly part?: Omit<NamespaceSwitch, 'namespace'>;
  readonly namespaces?: readonly NamespaceSwitch[];
  readonly headers?: object;
  readonly who?: string;
  readonly values?: string;
  readonly failure?: object;
  readonly node?: number;
}

/** @returns the state of the permit, or the error code */
async function say(
  bed: RolloutFixture,
  instance: string,
  status: string,
  { part = { keys: ['a'] }, who, node = 1, headers: added, ...more }: More = {},
): Promise<unknown> {
  const body = { sequence: ++sequence, status, values: 'bad', namespaces: [{ namespace: bed.n.name, ...part }], ...more };
  const headers = { ...bed.headers(instance, who), 'x-confman-service': 'web', ...added };
  const response = await bed.n.bed.apis.apps[node]!.inject({ method: 'POST', url: '/api/v1/permits', headers, body });
  const { state, code } = response.json<Record<string, unknown>>();
  return state ?? code;
}

async function restarts({ n }: RolloutFixture, who = 'vic', query = `?namespace=${n.name}`): Promise<Restarts> {
  return (await n.bed.api.get(`/api/v1/restarts${query}`, n.as(who))).json as Restarts;
}

async function held(): Promise<RolloutFixture> {
  const bed = await prepared(PACED);
  await expect.poll(async () => say(bed, 'instance-1', 'requested'), { timeout: 20_000 }).toBe('granted');
  expect(await say(bed, 'instance-2', 'requested')).toBe('waiting');
  const waiting = say(bed, 'instance-2', 'waiting');
  expect(await say(bed, 'instance-1', 'failed', { failure: CRASH })).toBe('none');
  expect(await waiting).toBe('held');
  await say(bed, 'instance-1', 'stopped', { failure: CRASH });
  return bed;
}

async function audit({ n }: RolloutFixture, action: string): Promise<unknown> {
  return (await n.bed.api.get(`/api/v1/audit?namespace=${n.name}&action=${action}`)).json['items'];
}

test('a write needs no permit unless a policy paces it', async () => {
  const bed = await prepared();
  expect([await say(bed, 'instance-1', 'requested'), await say(bed, 'instance-2', 'requested')]).toEqual(['none', 'none']);
});

test('a renewal says whether the other instances use up the limit', async () => {
  const bed = await prepared(PACED);
  const renew = async (): Promise<unknown> => {
    const body = { sequence: ++sequence, status: 'switching', values: 'new', namespaces: [{ namespace: bed.n.name, keys: ['a'] }] };
    const headers = { ...bed.headers('instance-1'), 'x-confman-service': 'web' };
    return (await bed.n.bed.apis.apps[1]!.inject({ method: 'POST', url: '/api/v1/permits', headers, body })).json();
  };
  await expect.poll(renew, { timeout: 20_000 }).toEqual({ state: 'granted' });
  await say(bed, 'instance-2', 'unready', { part: {} });
  expect(await renew()).toEqual({ state: 'granted', atLimit: true });
  await say(bed, 'instance-1', 'cancelled');
  await say(bed, 'instance-2', 'ready', { part: {} });
});

test('the publication of a rollout names it, so that an instance which has missed it switches within the limit of its plan', async () => {
  const bed = await prepared();
  const instance = await bed.connect();
  await bed.start({ stages: [100], bake: '1s', maxUnavailable: 2 });
  await bed.until({ state: 'published' }, 'accepted');
  expect((await bed.streams.get(instance)?.next(({ event }) => event === 'change'))?.data).toMatchObject({ publishes: '1' });
  const part = { candidate: '1' };
  await expect.poll(async () => say(bed, 'instance-1', 'requested', { part }), { timeout: 20_000 }).toBe('granted');
  expect([await say(bed, 'instance-2', 'requested', { part }), await say(bed, 'instance-3', 'requested', { part })]).toEqual([
    'granted',
    'waiting',
  ]);
  for (const number of [3, 2, 1]) await say(bed, `instance-${number}`, 'cancelled', { part });
});

test('an instance that has moved to another node counts once', async () => {
  const bed = await held();
  const { apps } = bed.n.bed.apis;
  const heldAt = async (node: number): Promise<unknown> =>
    /condition="held"} (\d+)$/m.exec((await apps[node]!.inject({ url: '/metrics', headers: bed.headers('instance-2') })).body)?.[1];
  for (const node of [1, 0]) {
    void say(bed, 'instance-2', 'held', { node });
    await expect.poll(async () => heldAt(node)).toBe('1');
  }
  expect(await restarts(bed)).toMatchObject({ counts: { held: 1 }, instances: [{ name: 'instance-2' }] });
  await bed.n.bed.api.post(`${bed.n.path}/restarts/release`, {});
  await bed.n.setPolicy({});
  await expect.poll(async () => bed.until({}).then(async () => (await restarts(bed)).instances)).toEqual([]);
});

test('a failure holds back the rest and raises an alert, until an editor releases them', async () => {
  const bed = await held();
  const { n } = bed;
  const next = say(bed, 'instance-2', 'held');
  const status = 'web is held back: instance-1 failed with the new values (the program exited with code 3)';
  await expect
    .poll(async () => restarts(bed))
    .toMatchObject({
      holds: [{ service: 'web', kind: 'write', failure: CRASH, status }],
      counts: { held: 1, waiting: 0 },
      instances: [{ name: 'instance-2', condition: 'held', kind: 'write' }],
    });
  expect(await audit(bed, 'restart.held')).toMatchObject([{ message: status }]);
  expect((await n.bed.api.get('/metrics')).text).toMatch(/^confman_restart_holds 1$/m);

  const release = async (who: string, body = {}): Promise<unknown> =>
    (await n.bed.api.post(`${n.path}/restarts/release`, body, n.as(who))).json;
  expect(await release('vic')).toMatchObject({ code: 'forbidden' });
  expect(await release('bob', { service: 'worker' })).toEqual({ released: 0 });
  expect(await release('bob')).toEqual({ released: 1 });
  expect(await next).toBe('granted');
  expect(await audit(bed, 'restart.released')).toMatchObject([
    { actor: 'bob', message: 'all services may restart again: released by bob' },
  ]);
});

test('a caller neither sees nor holds up a namespace that it may not read', async () => {
  const bed = await held();
  const { json } = await bed.n.bed.api.post('/api/v1/keys', { name: 'elsewhere', role: 'editor', scope: ['other'] });
  const who = String(json['secret']);
  expect(await say(bed, 'instance-3', 'switching', { who })).toBe('forbidden');
  expect(await restarts(bed, who)).toMatchObject({ code: 'forbidden' });
  expect([(await restarts(bed, who, '')).holds, (await restarts(bed, 'vic', '')).holds.length]).toEqual([[], 1]);
  await bed.n.bed.api.post(`${bed.n.path}/restarts/release`, {});
});

test('an instance that restarts for one namespace takes a slot in its others, but holds back nobody there', async () => {
  const [bed, other] = [await prepared(PACED), await prepared(PACED)];
  const who = 'root';
  const [first, second] = [bed.n.name, other.n.name];
  const writing = (namespace: string, unchanged: string): More => ({
    who,
    values: namespace.replaceAll(/\W/g, ''),
    namespaces: [{ namespace, keys: ['a'] }, { namespace: unchanged }],
  });
  await expect.poll(async () => say(bed, 'instance-1', 'requested', writing(first, second)), { timeout: 20_000 }).toBe('granted');
  expect(await say(bed, 'instance-2', 'requested', writing(second, first))).toBe('waiting');
  await say(bed, 'instance-1', 'failed', writing(first, second));
  expect(await say(bed, 'instance-2', 'waiting', writing(second, first))).toBe('granted');
  expect((await restarts(bed, who, `?namespace=${second}`)).holds).toEqual([]);
  await say(bed, 'instance-2', 'cancelled', writing(second, first));
  await bed.n.bed.api.post(`${bed.n.path}/restarts/release`, {});
});

test('a node that is in contact with its leader keeps instances back while the coordinator does not respond', async () => {
  const bed = await held();
  const relay = vi.spyOn(bed.n.bed.apis.cluster.engine('n2'), 'relay').mockResolvedValue({ kind: 'timeout' });
  onTestFinished(() => relay.mockRestore());
  const brief = { headers: { 'x-confman-max-wait': '1ms' } };
  const states = Promise.all([say(bed, 'instance-3', 'waiting', brief), say(bed, 'instance-4', 'waiting', { ...brief, values: 'new' })]);
  expect(await states).toEqual(['held', 'waiting']);
  await bed.n.bed.api.post(`${bed.n.path}/restarts/release`, {});
});

test('a newer write ends a hold once nobody waits for the failed values', async () => {
  const bed = await held();
  await bed.n.bed.api.put(`${bed.n.path}/config/a`, { value: 'fixed' });
  expect(await say(bed, 'instance-2', 'requested', { values: 'fixed' })).toBe('granted');
  await say(bed, 'instance-2', 'cancelled', { values: 'fixed' });
  await vi.waitFor(
    async () => {
      // Each call lets half a second pass.
      await bed.until({});
      expect((await restarts(bed)).holds).toEqual([]);
    },
    { timeout: 20_000, interval: 20 },
  );
  expect(await audit(bed, 'restart.released')).toMatchObject([{ message: 'web may restart again: the namespace has a newer write' }]);
});

test('a hold that began while its namespace could not be read lasts until a newer write', async () => {
  const bed = await prepared(PACED);
  const { n } = bed;
  await expect.poll(async () => say(bed, 'instance-1', 'requested', { values: 'good' }), { timeout: 20_000 }).toBe('granted');
  const readIndex = vi.spyOn(n.bed.apis.cluster.engine('n1'), 'readIndex').mockResolvedValue({ kind: 'no-leader' });
  onTestFinished(() => readIndex.mockRestore());
  await say(bed, 'instance-1', 'failed', { failure: CRASH });
  readIndex.mockRestore();
  expect(n.bed.apis.cluster.engine('n1').read('default', { type: 'holds' }).data).toMatchObject([{ changedMs: null }]);
  const checks = vi.spyOn(n.bed.apis.cluster.engine('n1'), 'scan');
  onTestFinished(() => checks.mockRestore());
  const passTime = async (check: () => unknown): Promise<unknown> =>
    vi.waitFor(async () => bed.until({}).then(check), { timeout: 20_000, interval: 20 });
  // The second check for a newer write shows that the first has not ended the hold.
  await passTime(() => expect(checks.mock.calls.filter(([, { type }]) => type === 'namespace').length).toBeGreaterThan(1));
  expect((await restarts(bed)).holds).toHaveLength(1);
  await n.bed.api.put(`${n.path}/config/a`, { value: 'fixed' });
  await passTime(async () => expect((await restarts(bed)).holds).toEqual([]));
});

test('a service that fails again after a further write is listed once, and is not announced as released', async () => {
  const bed = await held();
  const { n } = bed;
  const worse = { values: 'worse', failure: CRASH };
  await n.bed.api.put(`${n.path}/config/a`, { value: 'worse' });
  expect(await say(bed, 'instance-2', 'requested', { values: 'worse' })).toBe('granted');
  await say(bed, 'instance-2', 'failed', worse);
  await expect.poll(async () => audit(bed, 'restart.held')).toHaveLength(2);
  expect.soft((await restarts(bed)).holds).toMatchObject([{ instance: 'instance-2' }]);
  await vi.waitFor(
    async () => {
      await bed.until({});
      expect(n.bed.apis.cluster.engine('n2').read('default', { type: 'holds' }).data).toMatchObject([{ values: 'worse' }]);
    },
    { timeout: 20_000, interval: 20 },
  );
  expect(await audit(bed, 'restart.released')).toEqual([]);
  await n.bed.api.post(`${n.path}/restarts/release`, {});
  expect(await audit(bed, 'restart.released')).toHaveLength(1);
});

test('an immediate rollback frees the instances that wait to return', async () => {
  const bed = await prepared();
  await bed.connect();
  await bed.start();
  const part = { leaves: (await bed.show()).id };
  await bed.control('rollback');
  await expect.poll(async () => say(bed, 'instance-1', 'requested', { part }), { timeout: 20_000 }).toBe('granted');
  const waiting = say(bed, 'instance-2', 'waiting', { part });
  await expect.poll(async () => (await restarts(bed)).returning).toBe(1);
  await bed.control('rollback', 'bob', { immediate: true });
  await waiting;
  expect(await say(bed, 'instance-2', 'waiting', { part })).toBe('none');
});

test('an instance on last known good values is listed and counted until it has recovered', async () => {
  const bed = await prepared();
  const { name: namespace, bed: cluster } = bed.n;
  const node = cluster.apis.apps[1]!;
  const headers = bed.headers('instance-1');
  const report = async (more: object): Promise<unknown> =>
    node.inject({ method: 'POST', url: '/api/v1/readers', headers, body: { namespace, version: '0:0', ...more } });
  await report({ fallback: CRASH });
  const row = { name: 'instance-1', condition: 'fallback', failure: CRASH };
  expect(await restarts(bed)).toMatchObject({ counts: { fallback: 1 }, instances: [row] });
  expect((await cluster.api.get(`/api/v1/readers?namespace=${namespace}`)).json['readers']).toMatchObject([row]);
  expect((await node.inject({ url: '/metrics', headers })).body).toContain('confman_instances_behind{condition="fallback"} 1');
  await report({});
  expect((await restarts(bed)).instances).toEqual([]);
});

test('an instance that shuts down just as it is selected is replaced, and its silence is not blamed on the candidate', async () => {
  const bed = await prepared();
  const first = await bed.connect(undefined, { 'x-confman-process': 'process-1', 'x-confman-traits': 'canary' });
  const second = await bed.connect(undefined, { 'x-confman-traits': 'none' });
  await bed.start();
  await bed.until({ instances: [{ name: first }] });
  await say(bed, 'process-1', 'stopped', { part: {} });
  bed.streams.get(first)?.close();
  bed.streams.delete(first);
  await bed.until({ state: 'running', instances: expect.arrayContaining([expect.objectContaining({ name: second })]) as unknown });
});

test.each([
  ['b', 0],
  ['a', 1],
])('after a write, the rollout of "a" leaves the hold on "%s" listed %i times', async (key, count) => {
  const bed = await prepared(PACED);
  const { n } = bed;
  const part = { keys: [key] };
  await expect.poll(async () => say(bed, 'instance-1', 'requested', { part }), { timeout: 20_000 }).toBe('granted');
  await say(bed, 'instance-1', 'failed', { part, failure: CRASH });
  await bed.connect();
  await bed.start();
  const tried = { part: { candidate: (await bed.show()).id }, values: 'candidate' };
  for (const status of ['switching', 'healthy']) await say(bed, 'instance-2', status, tried);
  await n.bed.api.put(`${n.path}/config/b`, { value: 'fixed' });
  // Each call lets half a second pass.
  for (let calls = 0; calls < 30; calls++) await bed.until({ state: 'running' }, 'accepted');
  await vi.waitFor(
    async () => {
      await bed.until({ state: 'running' }, 'accepted');
      expect((await restarts(bed)).holds).toHaveLength(count);
    },
    { timeout: 20_000, interval: 20 },
  );
  await n.bed.api.post(`${n.path}/restarts/release`, {});
});
