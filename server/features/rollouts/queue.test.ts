/** The queue of rollouts, and what a request says while it waits. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { phaseOf } from '../../../lib/contract/life-cycle.ts';
import { inQueueOrder } from '../../../lib/contract/queue.ts';
import type { ChangeRequest } from '../../../lib/contract/schemas/change-requests.ts';
import { RolloutQueue } from '../change-requests/queue.ts';
import { put } from '../change-requests/testing/review-fixture.ts';
import { type RolloutFixture, rolloutFixture } from './testing/rollout-fixture.ts';

const make = rolloutFixture();
const REQUIRED = { rollout: { required: true, stages: [100], bake: '1s' } };
const REVIEWED = { ...REQUIRED, review: { approvals: 1 } };

async function schedule(r: RolloutFixture, number: number): Promise<unknown> {
  return r.ns.act('ann', `${number}/publish`, { whenApproved: true, rollout: {} });
}

async function until(r: RolloutFixture, number: number, expected: object): Promise<ChangeRequest> {
  const check = async (): Promise<ChangeRequest> => {
    r.skip(200);
    const request = await r.ns.show('ann', number);
    expect({ ...request, phase: phaseOf(request) }).toMatchObject(expected);
    return request;
  };
  return vi.waitFor(check, { timeout: 30_000, interval: 20 });
}

async function rollBack(r: RolloutFixture, number: number): Promise<void> {
  const { rollout } = await r.ns.show('ann', number);
  expect(await r.ns.act('bob', `${number}/rollout`, { iteration: undefined, id: rollout?.id, action: 'rollback' })).toBe('open');
}

async function waitEvents({ ns }: RolloutFixture): Promise<readonly string[]> {
  const { json } = await ns.fixture.api.get(`/api/v1/audit?namespace=${ns.name}&action=rollout.waiting`);
  return (json['items'] as { message: string }[]).map(({ message }) => message).toReversed();
}

/** A namespace with an instance, and the requests 1 to `count`, each for a key of its own. */
async function withRequests(policy: object, count: number): Promise<RolloutFixture> {
  const r = await make(policy);
  await r.connect();
  for (let number = 2; number <= count; number++) await r.ns.propose('ann', [put(`k${number}`, '1')]);
  return r;
}

test('approved rollouts start oldest first, whatever the order of their approvals, and one without approvals holds nobody up', async () => {
  const r = await withRequests(REVIEWED, 4);
  for (const number of [1, 2, 3, 4]) await schedule(r, number);
  await r.ns.approve('bob', 2);
  await until(r, 2, { phase: 'running' });
  for (const number of [4, 3]) {
    await r.ns.approve('bob', number);
    await until(r, number, { phase: 'waiting', state: 'open', status: 'Waiting for the rollout of #2.', waitingForMe: false });
  }
  const { json } = await r.ns.fixture.api.get(`${r.ns.path}/change-requests/4/rollout`);
  expect(json['detail']).toBe(`change request 4 in ${r.ns.name} waits for the rollout of #2`);

  const { waiting } = await r.ns.show('ann', 4);
  await rollBack(r, 2);
  await until(r, 3, { phase: 'running' });
  await until(r, 4, { waiting: { cause: 'rollout', behind: { namespace: r.ns.name, number: 3 }, since: waiting?.since } });
  expect((await waitEvents(r)).filter((text) => text.includes('the rollout'))).toEqual([
    '#4: for the rollout of #2',
    '#3: for the rollout of #2',
    '#4: for the rollout of #3',
  ]);
  expect(phaseOf(await r.ns.show())).toBe('scheduled');
});

test('an undo starts before older requests, once the request that it depends on is published', async () => {
  const source = await make({ ...REQUIRED, sharedWith: ['shop'] });
  const r = await make({ inherits: [source.ns.name] });
  const other = r.ns.beside(`${r.ns.name.slice(5)}-other`);
  await other.propose('ann');
  for (const value of ['good', 'harmful']) await r.ns.fixture.api.put(`${r.ns.path}/config/pool`, { value });
  for (const one of [source, r]) await one.connect();
  await r.start();
  await schedule(source, 1);
  await r.ns.propose('ann', [put('pool', 'good', { revertsTo: 1 })], { dependsOn: [{ namespace: other.name, number: 1, iteration: 1 }] });
  await r.ns.propose('ann', [put('b', '1')]);
  for (const number of [2, 3]) await schedule(r, number);
  const queue = async (): Promise<readonly string[]> => {
    const all = [await r.ns.show('ann', 3), await r.ns.show('ann', 2), await source.ns.show()];
    return inQueueOrder(all).map(({ namespace, number }) => (namespace === r.ns.name ? `#${number}` : 'source'));
  };
  expect(await queue()).toEqual(['source', '#3', '#2']);
  await other.act('ann', '1/publish');
  await until(r, 2, { phase: 'running', isUndo: true });
  await until(source, 1, { status: `Waiting for the rollout of ${r.ns.name} #2.` });
});

test('a source is not overtaken by later rollouts of its consumers', async () => {
  const source = await make({ ...REQUIRED, sharedWith: ['shop'] });
  const [first, second] = [await make({ inherits: [source.ns.name] }), await make({ inherits: [source.ns.name] })];
  for (const r of [source, first, second]) await r.connect();
  await first.start();
  await schedule(source, 1);
  expect(await second.start()).toBe('rollout-in-progress');
  await schedule(second, 1);
  expect((await second.ns.show()).status).toBe(
    `Waiting for the older request ${source.ns.name} #1, which waits for the rollout of ${first.ns.name} #1.`,
  );
  expect(await waitEvents(second)).toEqual(['#1: for an older linked request']);
  await rollBack(first, 1);
  await until(source, 1, { phase: 'running' });
  await until(second, 1, { status: `Waiting for the rollout of ${source.ns.name} #1.` });

  const key = await second.ns.fixture.api.post('/api/v1/keys', { name: 'scoped', role: 'editor', scope: [second.ns.name] });
  const { waiting } = await second.ns.show(key.json['secret'] as string);
  expect([waiting?.text, waiting?.behind]).toEqual(['the rollout of a linked namespace that you cannot read', undefined]);
});

test('a scheduled rollout waits for instances, and a younger one waits behind it', async () => {
  const r = await make(REVIEWED);
  await r.ns.propose('ann', [put('b', '1')]);
  for (const number of [1, 2]) await schedule(r, number);
  for (const number of [1, 2]) await r.ns.approve('bob', number);
  await until(r, 1, { status: `Waiting for 1 connected instance of ${r.ns.name}.`, waitingForMe: true });
  await until(r, 2, { status: `Waiting for the older request #1, which waits for 1 connected instance of ${r.ns.name}.` });
  expect([await schedule(r, 1), (await r.ns.show()).waiting?.cause]).toEqual(['open', 'no-instances']);
  await r.connect();
  await until(r, 1, { phase: 'running' });
  expect(await waitEvents(r)).toContain('#1: for instances');
});

test('requests of a source that lack instances do not block a consumer', async () => {
  const source = await make({ ...REVIEWED, sharedWith: ['shop'] });
  const consumer = await make({ inherits: [source.ns.name] });
  await source.ns.propose('ann', [put('b', '1')]);
  await consumer.ns.propose('ann', [put('c', '1')]);
  for (const number of [1, 2]) await schedule(source, number);
  for (const number of [1, 2]) await source.ns.approve('bob', number);
  await until(source, 2, { waiting: { cause: 'queue' } });
  await until(source, 1, { waiting: { cause: 'no-instances' } });
  await consumer.connect();
  await schedule(consumer, 2);
  expect(phaseOf(await consumer.ns.show('ann', 2))).toBe('running');
});

test('a waiting request leaves the queue with its approval, by a cancellation, and when it cannot be published', async () => {
  const r = await withRequests(REVIEWED, 4);
  for (const number of [1, 2, 3, 4]) {
    await r.ns.approve('bob', number);
    await schedule(r, number);
  }
  await r.ns.act('bob', '2/reviews', { verdict: 'withdraw' });
  expect(await r.ns.show('ann', 2)).toMatchObject({ status: 'Needs 1 approval.', whenApproved: { name: 'ann' } });
  await r.ns.act('bob', '3/cancel-auto-publish');
  await until(r, 3, { phase: 'cancelled', status: 'bob has cancelled its rollout.', stopped: { byUser: true } });
  await r.ns.setPolicy({ ...REVIEWED, schemas: [{ keys: 'k4', schema: { maxLength: 0 } }] });
  await rollBack(r, 1);
  const { stopped } = await until(r, 4, { phase: 'cancelled', stopped: { byUser: false } });
  expect(stopped?.text).toContain('k4');
  expect(phaseOf(await r.ns.show('ann', 2))).toBe('scheduled');
});

test('a scheduled request follows the plan that the policy requires by the time of its approval', async () => {
  const r = await withRequests({ review: { approvals: 1 } }, 1);
  await r.ns.act('ann', '1/publish', { whenApproved: true });
  await r.ns.setPolicy(REVIEWED);
  await r.ns.approve('bob');
  await until(r, 1, { phase: 'running' });
  expect((await r.show()).plan).toMatchObject({ stages: [100], bake: '1s' });
});

test('a refusal to publish at once names the command that starts the required rollout', async () => {
  const r = await withRequests(REQUIRED, 1);
  expect(await r.ns.show()).toMatchObject({ status: 'Ready to roll out.', requiresRollout: true });
  const { json } = await r.ns.fixture.api.post(`${r.ns.path}/change-requests/1/publish`, { iteration: 1 }, r.ns.as('ann'));
  expect(json).toMatchObject({
    code: 'rollout-required',
    detail: expect.stringContaining(`"confman rollout start ${r.ns.name} 1"`) as unknown,
  });
});

test('a start during another rollout of the namespace is refused with the command that waits', async () => {
  const r = await withRequests(REQUIRED, 2);
  await schedule(r, 1);
  const { json } = await r.ns.fixture.api.post(`${r.ns.path}/change-requests/2/publish`, { iteration: 1, rollout: {} });
  expect([json['code'], json['detail']]).toEqual([
    'rollout-in-progress',
    expect.stringContaining(`the rollout of #1: "confman rollout start ${r.ns.name} 2"`),
  ]);
});

test('while storage is full, a request does not claim to wait for a rollout that has ended', async () => {
  const r = await withRequests(REQUIRED, 2);
  for (const number of [1, 2]) await schedule(r, number);
  for (const engine of r.ns.fixture.apis.cluster.engines) {
    const propose = engine.propose.bind(engine);
    const full = vi
      .spyOn(engine, 'propose')
      .mockImplementation(async (group, command, options) =>
        options.frees ? propose(group, command, options) : { kind: 'refused', code: 'storage-full' },
      );
    onTestFinished(() => full.mockRestore());
  }
  await rollBack(r, 1);
  const { status, waitingForMe } = await until(r, 2, { waiting: { cause: 'storage-full' } });
  expect([status, waitingForMe]).toEqual(['Waiting for free storage.', true]);
  vi.restoreAllMocks();
  await until(r, 2, { phase: 'running' });
});

test('the queue is not read again for each request that goes on waiting', async () => {
  const source = await make({ ...REQUIRED, sharedWith: ['shop'] });
  const policy = { inherits: [source.ns.name] };
  const consumers = [await make(policy), await make(policy), await make(policy)];
  await source.connect();
  await schedule(source, 1);
  for (const r of consumers) await schedule(r, 1);
  const waitOf = vi.spyOn(RolloutQueue.prototype, 'waitOf');
  onTestFinished(() => waitOf.mockRestore());
  await rollBack(source, 1);
  for (const r of consumers) await until(r, 1, { waiting: { cause: 'no-instances' } });
  const queuesOfTurns = new Set<unknown>();
  for (const [at, [row]] of waitOf.mock.calls.entries()) {
    const queue = waitOf.mock.contexts[at];
    const isOfRound = waitOf.mock.contexts.filter((one) => one === queue).length > 1;
    if (isOfRound && row.waiting?.cause === 'rollout' && (await waitOf.mock.results[at]?.value) === null) queuesOfTurns.add(queue);
  }
  expect(queuesOfTurns.size).toBe(1);
});

test('rollouts that are asked for at the same moment all get their turn', async () => {
  const r = await withRequests(REQUIRED, 4);
  const headers = (number: number): object => ({ headers: { 'idempotency-key': `${r.ns.name}-${number}` }, ...r.ns.as('ann') });
  const body = { iteration: 1, whenApproved: true, rollout: {} };
  const send = async (number: number): Promise<number> =>
    (await r.ns.fixture.api.post(`${r.ns.path}/change-requests/${number}/publish`, body, headers(number))).status;
  expect(await Promise.all([1, 2, 3, 4].map(send))).toEqual([202, 202, 202, 202]);
  const phases = await Promise.all([1, 2, 3, 4].map(async (number) => phaseOf(await r.ns.show('ann', number))));
  expect(phases.toSorted()).toEqual(['running', 'waiting', 'waiting', 'waiting']);
});

test("after a user's rollback, only an apply that will not start it again may keep the request", async () => {
  const r = await withRequests(REVIEWED, 1);
  const unless = [put('b', '1')];
  await r.ns.propose('ann', unless, { origin: 'apply' });
  await r.ns.approve('bob', 2);
  await schedule(r, 2);
  const supersede = async (more: object = {}): Promise<unknown> => r.ns.act('ann', '2/supersede', { reason: 'Rerun', unless, ...more });
  expect(await supersede()).toBe('open');
  await rollBack(r, 2);
  expect((await r.ns.show('ann', 2)).stopped).toMatchObject({ kind: 'rolled-back', by: { name: 'bob' }, byUser: true });
  expect([await supersede({ keepsStopped: true }), await supersede()]).toEqual(['open', 'closed']);
});

test.each([
  [{}, /omit --rollout.*"confman requests publish \S+ 1"$/],
  [REQUIRED, /"confman requests publish \S+ 1 --emergency REASON"$/],
  [{ ...REQUIRED, emergency: false }, /start them with --fallback$/],
])('a refusal for lack of instances names the way without a rollout that the policy %j allows', async (policy, advice) => {
  const { ns } = await make(policy);
  const { json } = await ns.fixture.api.post(`${ns.path}/change-requests/1/publish`, { iteration: 1, whenApproved: true, rollout: {} });
  expect([json['code'], json['detail']]).toEqual(['no-instances', expect.stringMatching(advice)]);
});
