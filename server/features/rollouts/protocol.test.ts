/** Tests rollouts through the API, with the real driver. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test, vi } from 'vitest';
import { type TestNamespace, put } from '../change-requests/testing/review-fixture.ts';
import { type RolloutFixture, rolloutFixture } from './testing/rollout-fixture.ts';
import { EventReader } from '../../http/testing/sse.ts';
import { hashSecret } from '../../auth/secret.ts';
import { stepBody } from '../change-requests/submit.ts';

const webhookAllow: string[] = [];
const prepared = rolloutFixture({ settings: { webhookAllow } });

/** A rollout whose only instance has the candidate. */
async function offered(plan?: object, policy?: object): Promise<readonly [RolloutFixture, string]> {
  const env = await prepared(policy);
  const instance = await env.connect();
  expect(await env.start(plan)).toBe('open');
  expect(await env.next(instance)).toMatchObject({ changes: [{ op: 'put', key: 'a', revision: 1, type: 'text', value: '1' }] });
  return [env, instance];
}

test('publishes one revision after the last stage, and sends the change before it withdraws the candidate', async () => {
  const env = await prepared();
  const [first] = [await env.connect(), await env.connect(), await env.connect()];
  await env.start({ bake: '1s' });
  await env.until({ status: 'waiting for 1 instance to accept' });
  expect(await env.ns.entries()).toEqual(['a=0@1']);
  expect((await env.ns.fixture.api.get('/metrics')).text).toContain('confman_rollouts{state="running"} 1');
  const { stages, publishedVersion } = await env.until({ state: 'published', counts: { accepted: 3 } }, 'accepted');
  expect([stages.map(({ selected }) => selected), await env.ns.entries()]).toEqual([[1, 0, 1, 1], ['a=1@2']]);
  expect([await env.next(first), await env.next(first), await env.next(first)]).toMatchObject([
    { changes: [{ revision: 1 }] },
    { version: publishedVersion, actor: 'ann' },
    { id: null },
  ]);
  expect((await env.show(`?limit=2&cursor=${(await env.show('?limit=2')).nextCursor}`)).instances).toHaveLength(1);
});

test('a rejection rolls back at once, only its own caller can send it, and the next attempt has a new id', async () => {
  const [env, instance] = await offered();
  expect([
    await env.report(instance, 'rejected', 'bob'),
    await env.report('another-one', 'accepted'),
    await env.report(instance, 'rejected'),
  ]).toEqual([409, 409, 200]);
  const { id, ...rollout } = await env.show();
  expect(rollout).toMatchObject({ state: 'rolled-back', cause: 'rejected', instances: [{ name: instance, status: 'rejected' }] });
  expect([await env.next(instance), await env.ns.entries(), await env.control('resume')]).toEqual([
    { id: null },
    ['a=0@1'],
    'rollout-ended',
  ]);
  await env.start();
  expect([id, null]).not.toContain((await env.next(instance))?.['id']);
  expect(await env.control('rollback', 'bob', { id })).toBe('rollout-ended');
});

test.each<readonly [string, string, (n: TestNamespace) => Promise<unknown>]>([
  ['a put', 'overwritten', async (n) => n.fixture.api.put(`${n.path}/config/a`, { value: '2' })],
  [
    'a Consul write',
    'overwritten',
    async (n) =>
      fetch(`${n.fixture.urls[0]}/v1/kv/${n.name}/a`, { method: 'PUT', headers: { 'x-consul-token': n.as('bob').key }, body: '2' }),
  ],
  ['a deletion', 'overwritten', async (n) => n.fixture.api.delete(`${n.path}/config/a`)],
  ['deleting the namespace', 'overwritten', async (n) => n.fixture.api.delete(n.path)],
  ['another publication', 'overwritten', async (n) => [await n.propose('bob'), await n.act('bob', '2/publish')]],
  ['an edit', 'edited', async (n) => n.act('ann', '1/edits', { title: 'Other' })],
  ['closing', 'closed', async (n) => n.act('ann', '1/close')],
  ['a request for changes', 'changes-requested', async (n) => n.act('bob', '1/reviews', { verdict: 'request-changes' })],
])('%s rolls back in the same command', async (_, cause, act) => {
  const [env, instance] = await offered();
  await act(env.ns);
  expect(await env.show()).toMatchObject({ state: 'rolled-back', cause });
  if (cause === 'overwritten') expect(await env.next(instance)).toHaveProperty('version');
  expect(await env.next(instance)).toEqual({ id: null });
});

test('an instance stays the same with another key only if it names its first key, also at a lagging node', async () => {
  const env = await prepared();
  const { api, apis } = env.ns.fixture;
  const createKey = async (scope: string) =>
    (await api.post('/api/v1/keys', { name: 'web', role: 'viewer', scope: [scope] })).json as { id: string; secret: string };
  const [first, stranger] = [await createKey(env.ns.name), await createKey('elsewhere')];
  await expect
    .poll(() => apis.apps[1]!.inject({ url: '/api/v1/session', headers: { 'x-api-key': stranger.secret } }))
    .toMatchObject({ statusCode: 200 });
  const instance = await env.connect(undefined, { authorization: `Bearer ${first.secret}` });
  await env.start();
  await env.next(instance);
  const body = { namespace: env.ns.name, version: '0:0', rollout: (await env.show()).id, status: 'accepted' };
  const report = async (key: string, firstKey: string, id = instance): Promise<number> => {
    const headers = { 'x-api-key': key, 'x-confman-instance': id, 'x-confman-first-key': firstKey };
    return (await apis.apps[1]!.inject({ method: 'POST', url: '/api/v1/readers', headers, body })).statusCode;
  };
  const lagging = apis.cluster.engine('n2');
  for (const isHeld of [true, false]) {
    lagging.pauseApply(isHeld);
    const { secret } = await createKey(env.ns.name);
    if (isHeld) await api.delete(`/api/v1/keys/${first.id}`);
    const proof = hashSecret(first.secret);
    expect([
      await report(secret, proof),
      await report(secret, proof, 'another-one'),
      await report(secret, hashSecret(secret)),
      await report(secret, hashSecret(first.id)),
      await report(secret, first.id),
      await report(stranger.secret, proof),
    ]).toEqual([200, 409, 409, 409, 400, 403]);
  }
  await expect.poll(() => report(first.secret, hashSecret(first.secret))).toBe(401);
});

test('validates a start', async () => {
  const env = await prepared();
  expect(await env.start()).toBe('no-instances');
  await env.connect();
  for (const plan of [
    { stages: [50] },
    { stages: [0, 100] },
    { stages: [5, 5, 100] },
    { bake: '7h' },
    { bake: '' },
    { timeout: 'manual' },
    { maxSilent: 26 },
  ])
    expect(await env.start(plan)).toBe('invalid-body');
  const dry = await env.ns.fixture.api.post(`${env.ns.path}/change-requests/1/publish?dryRun=true`, {
    iteration: 1,
    rollout: { bake: '9s' },
  });
  expect(dry.json).toMatchObject({ instances: 1, otherReaders: 0, latest: null, plan: { bake: '9s', timeout: '5m' } });
  await env.ns.propose('bob', [put('b', '1')]);
  expect([await env.start(), await env.ns.act('bob', '2/publish', { rollout: {} }), await env.ns.act('bob', '1/publish')]).toEqual([
    'open',
    'rollout-in-progress',
    'rollout-in-progress',
  ]);
  expect([await env.ns.act('bob', '2/publish'), await env.control('rollback', 'vic'), (await env.show()).state]).toEqual([
    'published',
    'forbidden',
    'running',
  ]);
});

test('replaces unaffected instances, and publishes if none is affected', async () => {
  const env = await prepared();
  await Promise.all([env.connect(), env.connect()]);
  await env.start();
  await env.until({ state: 'published', counts: { unaffected: 2 } }, 'unaffected');
  expect(await env.ns.entries()).toEqual(['a=1@2']);
});

test('pauses when instances leave, and repeats the stage on resume', async () => {
  const [env] = await offered();
  await env.connect();
  await env.until({ state: 'paused', cause: 'left' }, 'left');
  await env.connect();
  expect([await env.control('advance'), await env.control('resume')]).toEqual(['request-state', 'open']);
  await env.until({ stage: 1, counts: { accepted: 1, left: 2 } }, 'accepted');
});

test('an advance right after a resume is not lost', async () => {
  const [env] = await offered();
  const { id } = await env.show();
  const { cluster } = env.ns.fixture.apis;
  // Appended together, so that the driver cannot come between them.
  for (const action of ['pause', 'resume', 'advance'] as const) {
    const body = stepBody({ namespace: env.ns.name, number: 1 }, 1, {
      kind: 'rollout-control',
      id,
      sequence: null,
      action,
      cause: 'manual',
      text: '',
      blamed: [],
    });
    cluster.append({ level: 4, epoch: cluster.commitIndex, actor: { keyId: '', name: 'ann' }, requestId: '', idempotency: null, body });
  }
  await env.until({ state: 'published' }, 'accepted');
  expect(await env.ns.entries()).toEqual(['a=1@2']);
});

test('an advance is validated again if the bake becomes required on its way', async () => {
  const [env] = await offered({ bake: '1h' });
  const engine = env.ns.fixture.apis.cluster.engine('n1');
  const propose = engine.propose.bind(engine);
  vi.spyOn(engine, 'propose').mockImplementationOnce(async (...args) => {
    await env.ns.setPolicy({ rollout: { required: true, bake: '1h' } });
    return propose(...args);
  });
  expect(await env.control('advance')).toBe('rollout-required');
});

test('starts once approved, and pauses when the approval is withdrawn', async () => {
  const env = await prepared({ review: { approvals: 1 } });
  const instance = await env.connect();
  expect([await env.start(), await env.start({ bake: '1s' }, { whenApproved: true }), await env.ns.approve('bob')]).toEqual([
    'not-approved',
    'open',
    'open',
  ]);
  await env.next(instance);
  await env.ns.act('bob', '1/reviews', { verdict: 'withdraw' });
  await env.until({ state: 'paused', cause: 'not-allowed' }, 'accepted');
  await env.ns.approve('cat');
  await env.control('resume');
  await env.until({ state: 'published' }, 'accepted');
});

test('a required plan is binding, also below, and only an emergency shortens its bake', async () => {
  const [env] = await offered({}, { rollout: { required: true, bake: '1h' } });
  const below = env.ns.below('x');
  await below.setPolicy({ rollout: { required: true, bake: '1s' } });
  await below.endFirstValues();
  await below.propose('ann');
  expect(await below.act('ann', '1/publish', { rollout: { bake: '1s' } })).toBe('rollout-required');
  const emergency = { emergency: 'outage' };
  expect([
    await env.control('advance'),
    await env.control('advance', 'bob', emergency),
    await env.control('advance', 'ada', emergency),
  ]).toEqual(['rollout-required', 'forbidden', 'open']);
  await env.until({ state: 'published' }, 'accepted');
  expect((await env.ns.setPolicy({ rollout: { required: true }, except: [below.name] })).json['weaker']).toHaveLength(2);
});

test('requests the health URL only at an allowed host, and rolls back when it fails three times', async ({ onTestFinished }) => {
  const statuses = [503, 200, 500, 302, 500];
  const server = createServer((_, response) => void response.writeHead(statuses.shift() ?? 500).end()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const plan = { bake: '1s', healthUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}/` };
  const env = await prepared();
  await env.connect();
  expect([await env.start(plan), statuses.length]).toEqual(['unhealthy', 5]);
  webhookAllow.push('127.0.0.1');
  expect([await env.start(plan), await env.start(plan)]).toEqual(['unhealthy', 'open']);
  const { status } = await env.until({ state: 'rolled-back', cause: 'unhealthy' }, 'accepted');
  expect(status).toContain('the health URL failed 3 times in a row (status 500)');
  expect(statuses).toEqual([]);
});

test('a lagging node does not offer a withdrawn candidate to a stream that resumes', async () => {
  const [env, instance] = await offered();
  const { fixture, name } = env.ns;
  const path = `/api/v1/watch?namespace=${name}&subtree=false&values=true`;
  const lagging = fixture.apis.cluster.engine('n2');
  lagging.pauseApply(true);
  await env.control('rollback');
  const current = await EventReader.open(fixture.urls[0] + path, env.headers(instance));
  env.streams.set('current', current);
  const withdrawal = await current.next(({ event }) => event === 'rollout');
  const resuming = EventReader.open(fixture.urls[1] + path, { ...env.headers(instance), 'last-event-id': withdrawal?.id ?? '' });
  await expect.poll(() => lagging.waiters(), { timeout: 20_000 }).toBeGreaterThan(0);
  lagging.pauseApply(false);
  env.streams.set('resumed', await resuming);
  expect([withdrawal?.data, await env.next('resumed')]).toEqual([{ id: null }, { id: null }]);
});

test('without a rollout, writes cause no query about rollouts', async () => {
  const env = await prepared();
  const instance = await env.connect();
  const read = vi.spyOn(env.ns.fixture.apis.cluster.engine('n2'), 'read');
  await env.ns.fixture.api.put(`${env.ns.path}/config/b`, { value: '1' });
  await env.next(instance);
  const queries = read.mock.calls.map(([, { type }]) => type);
  expect([queries.includes('changes'), queries.includes('rollout')]).toEqual([true, false]);
});

test('a node without its leader refuses reports', async () => {
  const [env, instance] = await offered();
  const engine = env.ns.fixture.apis.cluster.engine('n2');
  engine.contactMs = null;
  const status = await env.report(instance, 'accepted');
  engine.contactMs = 0;
  expect(status).toBe(503);
});

test.each(['with', 'without'])('continues after a move to a group %s a replica at the instance', async (group) => {
  const [env, instance] = await offered();
  const { fixture, name } = env.ns;
  if (group === 'without') fixture.apis.cluster.engine('n2').missingGroups.add(group);
  await fixture.group(group);
  await fixture.api.put('/api/v1/cluster/routes', { prefix: name, group });
  await expect
    .poll(async () => (await fixture.api.put(`${env.ns.path}/config/b`, { value: '' })).json['version'], { timeout: 20_000 })
    .toContain(group);
  await env.control('advance');
  const { publishedVersion } = await env.until({ state: 'published' }, 'accepted');
  const event = await env.streams.get(instance)?.next(({ data }) => 'id' in data || data['version'] === publishedVersion);
  expect([event?.event, await env.next(instance)]).toEqual(['change', { id: null }]);
});

test('a stage is reported as baking although one of its services does not use the keys', async () => {
  const env = await prepared();
  const connect = async (service: string, traits: string): Promise<string> =>
    env.connect(undefined, { 'x-confman-service': service, 'x-confman-traits': traits });
  const [canary, mail] = [await connect('web', 'canary'), await connect('mail', 'none')];
  await connect('web', 'none');
  await env.start({ stages: [50, 100], bake: 'manual' });
  await env.until({ counts: { selected: 2 } });
  await env.report(mail, 'unaffected');
  await env.report(canary, 'accepted');
  expect((await env.until({ status: 'baking until somebody advances the rollout' })).counts).toMatchObject({ accepted: 1, unaffected: 1 });
});
