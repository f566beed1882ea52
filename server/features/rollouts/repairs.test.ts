/** An undo gets past other rollouts, and past services that are down. */
import { expect, test, vi } from 'vitest';
import type { ChangeRequest } from '../../../lib/contract/schemas/change-requests.ts';
import { type TestNamespace, put } from '../change-requests/testing/review-fixture.ts';
import { batch } from '../stops/testing/stops.ts';
import { type RolloutFixture, rolloutFixture } from './testing/rollout-fixture.ts';

const prepared = rolloutFixture();
const POLICY = { review: { approvals: 1 }, rollout: { required: true, stages: [100], bake: 'manual' } };
const DOWN = 'not tested, because no instance had worked for 60 s';

/** Request 1 changes `a`. Request 2 undoes a change of `b`. */
async function withUndo(policy: object = POLICY): Promise<RolloutFixture> {
  const r = await prepared({});
  for (const value of ['good', 'bad']) await batch(r.ns, [put('b', value)]);
  await r.ns.setPolicy(policy);
  await r.ns.propose('ann', [put('b', 'good', { revertsTo: 1 })]);
  return r;
}

const schedule = async (ns: TestNamespace, number = 2) => ns.act('ann', `${number}/publish`, { rollout: {}, whenApproved: true });
const stopsOf = async ({ fixture, name }: TestNamespace) =>
  ((await fixture.api.get(`/api/v1/stops?prefix=${name}`)).json['items'] as { key: string }[]).map(({ key }) => key);

async function until(r: RolloutFixture, number: number, expected: object, ns = r.ns): Promise<ChangeRequest> {
  const check = async () => {
    r.skip(250);
    const request = await ns.show('ann', number);
    expect(request).toMatchObject(expected);
    return request;
  };
  return vi.waitFor(check, { timeout: 30_000, interval: 5 });
}

async function report(r: RolloutFixture, instance: string, number: number, status: string): Promise<void> {
  const { rollout } = await r.ns.show('ann', number);
  const body = { namespace: r.ns.name, version: '0:0', rollout: rollout?.id, status };
  await r.ns.fixture.apis.apps[1]!.inject({ method: 'POST', url: '/api/v1/readers', headers: r.headers(instance), body });
}

test('without an instance, an undo is published after its approval, and the history says that it was not tested', async () => {
  const r = await withUndo();
  await schedule(r.ns);
  for (let ms = 0; ms < 70_000; ms += 250) await until(r, 2, { state: 'open' });
  await r.ns.approve('bob', 2);
  await until(r, 2, { state: 'published', gaps: [DOWN] });
  expect(await r.ns.entries()).toEqual(['a=0@1', 'b=good@3']);
  const { text } = await r.ns.fixture.api.get(`${r.ns.path}/timeline?include=rollouts`);
  expect(text).toContain(DOWN);
});

test('an approved undo starts without an instance, and is published from its rollout', async () => {
  const r = await withUndo();
  await r.ns.approve('bob', 2);
  expect(await r.ns.act('ann', '2/publish', { rollout: {} })).toBe('open');
  await until(r, 2, { state: 'published', rollout: { state: 'published' }, gaps: [DOWN] });
});

test('any other request is still refused without an instance', async () => {
  const r = await withUndo();
  await r.ns.approve('bob');
  expect(await r.start({})).toBe('no-instances');
});

test('an undo leaves out a failing service with its share of minInstances, and is tested on the other', async () => {
  const r = await withUndo({ rollout: { ...POLICY.rollout, minInstances: 2 } });
  const worker = await r.connect('vic', { 'x-confman-service': 'worker' });
  const declared = { 'x-confman-service': 'web', 'x-confman-process': 'process-of-web' };
  await r.connect('vic', declared);
  let sequence = 0;
  const reportFailing = async () =>
    r.ns.fixture.apis.apps[0]!.inject({
      method: 'POST',
      url: '/api/v1/permits',
      headers: { ...r.headers('process-of-web'), 'x-confman-service': 'web' },
      body: {
        sequence: ++sequence,
        status: 'failing',
        values: '-',
        namespaces: [{ namespace: r.ns.name }],
        failure: { source: 'http-probe' },
      },
    });
  await reportFailing();
  await schedule(r.ns);
  const check = async () => {
    await reportFailing();
    await report(r, worker, 2, 'accepted');
    r.skip(500);
    expect((await r.ns.show('ann', 2)).gaps).toContain('not tested on web, where no instance had worked for 60 s');
  };
  await vi.waitFor(check, { timeout: 30_000, interval: 5 });
});

async function rollingOut(): Promise<{ r: RolloutFixture; instance: string }> {
  const r = await withUndo();
  const instance = await r.connect();
  await r.ns.approve('bob');
  await r.start({});
  await r.until({ counts: { accepted: 1 } }, 'accepted');
  return { r, instance };
}

async function publishUndo(r: RolloutFixture, instance: string): Promise<void> {
  await until(r, 2, { rollout: { state: 'running' } });
  const check = async () => {
    await report(r, instance, 2, 'accepted');
    r.skip(250);
    expect((await r.ns.show('ann', 2)).state).toBe('published');
  };
  await vi.waitFor(check, { timeout: 30_000, interval: 5 });
}

test('an approved undo rolls back another rollout, which starts again afterwards with its approvals, and stops no key', async () => {
  const { r, instance } = await rollingOut();
  const { id } = await r.show();
  await schedule(r.ns);
  expect(await r.show()).toMatchObject({ id, state: 'running' });
  await r.ns.approve('bob', 2);
  await until(r, 1, { approved: true, whenApproved: { name: 'ann' }, waiting: { behind: { number: 2 } } });
  expect(await r.show()).toMatchObject({ state: 'rolled-back', cause: 'preempted' });
  await publishUndo(r, instance);
  expect((await r.until({ state: 'running' })).id).not.toBe(id);
  expect(await stopsOf(r.ns)).toEqual(['b']);
});

test('a rollout that a user has paused makes way too, but stays stopped', async () => {
  const { r, instance } = await rollingOut();
  await r.control('pause');
  await r.ns.approve('bob', 2);
  expect(await r.ns.act('ann', '2/publish', { rollout: {} })).toBe('open');
  await publishUndo(r, instance);
  expect(await r.ns.show()).toMatchObject({ whenApproved: null, rollout: { state: 'rolled-back' } });
  expect(await stopsOf(r.ns)).toEqual(['a', 'b']);
});

test("a consumer's undo takes the turn of its source's rollout, whose viewers do not learn its name", async () => {
  const source = await prepared({});
  const r = await withUndo({});
  await source.ns.setPolicy({ sharedWith: [r.ns.name] });
  await r.ns.setPolicy({ inherits: [source.ns.name] });
  await source.connect();
  await source.start();
  await schedule(r.ns);
  const { status } = await source.until({ state: 'rolled-back', cause: 'preempted' }, 'accepted');
  expect(status).not.toContain(r.ns.name);
  await until(r, 1, { waiting: { behind: { namespace: r.ns.name, number: 2 } } }, source.ns);
});

test('an undo waits for another undo', async () => {
  const r = await withUndo({});
  await batch(r.ns, [put('c', 'good'), put('d', '0')]);
  await batch(r.ns, [put('c', 'bad')]);
  await r.ns.propose('ann', [put('c', 'good', { revertsTo: 1 })]);
  await r.connect();
  await schedule(r.ns);
  await schedule(r.ns, 3);
  await until(r, 3, { waiting: { behind: { number: 2 } } });
  expect((await r.ns.show('ann', 2)).rollout?.state).toBe('running');
});
