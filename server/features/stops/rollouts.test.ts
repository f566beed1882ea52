/** What records a stop around a rollout, whom it binds, and what ends it. */
import { expect, test } from 'vitest';
import { phaseOf } from '../../../lib/contract/life-cycle.ts';
import { put } from '../change-requests/testing/review-fixture.ts';
import { type RolloutFixture, rolloutFixture } from '../rollouts/testing/rollout-fixture.ts';
import { batch, pipelineWrite, stopsOf } from './testing/stops.ts';

const prepared = rolloutFixture();
const REQUIRED = { rollout: { required: true, bake: 'manual' } };
const QUEUE = { whenApproved: true, rollout: {} };
const PIPELINE = { ...QUEUE, unlessStopped: true };
const PATIENT = { timeout: 30_000 };

/** Request 1 is rolling out `a=1`, and its instance is selected. */
async function running(policy: object = REQUIRED, more: object = {}): Promise<RolloutFixture> {
  const r = await prepared(policy);
  const instance = await r.connect();
  expect(await r.start(policy === REQUIRED ? {} : undefined, more)).toBe('open');
  await r.until({ counts: { selected: 1 } });
  await r.next(instance);
  return r;
}

async function untilPhase({ ns, skip }: RolloutFixture, number: number, phase: string): Promise<void> {
  const read = async (): Promise<string> => {
    skip(500);
    return phaseOf(await ns.show('ann', number));
  };
  await expect.poll(read, PATIENT).toBe(phase);
}

async function emergency({ ns }: RolloutFixture, operations: readonly object[]): Promise<unknown> {
  const { number } = (await ns.propose('ada', operations)).json;
  const body = { iteration: 1, emergency: 'outage' };
  return (await ns.fixture.api.post(`${ns.path}/change-requests/${String(number)}/publish`, body, ns.as('ada'))).json['ended'];
}

test.each<[string, (r: RolloutFixture) => Promise<unknown>, readonly string[]]>([
  ['a rollback', async (r) => r.control('rollback'), ['a rolled-back bob']],
  ['a pause', async (r) => r.control('pause'), ['a paused bob']],
  ['closing', async (r) => r.ns.act('bob', '1/close'), ['a rolled-back bob']],
  ['a request for changes', async (r) => r.ns.act('bob', '1/reviews', { verdict: 'request-changes' }), ['a rolled-back bob']],
  ['an emergency write of the old value', async (r) => emergency(r, [put('a', '0')]), ['a overwritten ada']],
  ['an emergency write of the same value', async (r) => emergency(r, [put('a', '1')]), ['a overwritten ada']],
  ['a rejection', async (r) => r.report([...r.streams.keys()][0]!, 'rejected'), ['a rejected vic']],
  ['superseding', async (r) => r.ns.act('ann', '1/supersede', { reason: 'Later' }), []],
  ['an edit', async (r) => r.ns.act('ann', '1/edits', { operations: [put('a', '2')] }), []],
  ['a plain write', async (r) => batch(r.ns, [put('a', '2')]), []],
])('%s of a running rollout leaves the stops %j, which a viewer sees', async (_, act, expected) => {
  const r = await running({});
  await act(r);
  expect((await r.show()).state).not.toBe('running');
  expect(await stopsOf(r.ns, 'vic')).toEqual(expected);
  expect(await pipelineWrite(r.ns, [put('a', '3')])).toBe(expected.length > 0 ? 'value-stopped' : 'written');
});

test.each(['cancel-auto-publish', 'close'])(
  '%s stops a waiting request, with or without a rollout, but neither an undo nor an idle one',
  async (route) => {
    const r = await prepared({ review: { approvals: 1 } });
    await r.ns.propose('ann', [put('b', '1')]);
    await r.ns.propose('ann', [{ op: 'delete', key: 'a', revertsTo: 0 }]);
    await r.ns.act('ann', '2/publish', { whenApproved: true });
    for (const number of [3, 1]) {
      expect(await r.ns.act('ann', `${number}/publish`, QUEUE)).toBe('open');
      await r.ns.act('bob', `${number}/${route}`);
    }
    await r.ns.propose('ann', [put('c', '1')]);
    for (const number of [2, 4]) await r.ns.act('bob', `${number}/${route}`);
    expect(await stopsOf(r.ns)).toEqual(['a cancelled bob', 'b cancelled bob']);
  },
);

test('a failure during a pause keeps the stop of the user', async () => {
  const r = await running();
  await r.control('pause');
  await r.report([...r.streams.keys()][0]!, 'rejected');
  expect([(await r.show()).state, await stopsOf(r.ns)]).toEqual(['rolled-back', ['a paused bob']]);
});

test('resuming or starting a request ends its stops, but not those of a key that an edit has changed', async () => {
  const r = await running();
  await r.control('pause');
  await r.control('resume');
  expect(await stopsOf(r.ns)).toEqual([]);
  await r.control('rollback');
  expect(await r.ns.act('ann', '1/publish', PIPELINE)).toBe('value-stopped');
  expect(await r.ns.act('ann', '1/publish', QUEUE)).toBe('open');
  expect(await stopsOf(r.ns)).toEqual([]);
  await untilPhase(r, 1, 'running');
  await r.control('rollback');
  await r.ns.act('ann', '1/edits', { operations: [put('a', '2')] });
  expect(await r.ns.act('ann', '1/publish', { ...QUEUE, iteration: 2 })).toBe('open');
  expect(await stopsOf(r.ns)).toEqual(['a rolled-back bob']);
});

test("a stop holds against a pipeline's request that was queued before it", async () => {
  const r = await running();
  await r.ns.propose('cat', [put('a', '1'), put('b', '1')]);
  expect(await r.ns.act('cat', '2/publish', PIPELINE)).toBe('open');
  await r.control('rollback');
  await untilPhase(r, 2, 'cancelled');
  const { status, rollout } = await r.ns.show('ann', 2);
  expect([status, rollout]).toEqual([expect.stringContaining('a is stopped, because bob has rolled back #1'), undefined]);
});

test("a pipeline's rollout pauses when a user cancels another for its key, until the user resumes it", async () => {
  const r = await running(REQUIRED, PIPELINE);
  await r.ns.propose('cat', [put('a', '1')]);
  await r.ns.act('cat', '2/publish', QUEUE);
  await r.ns.act('bob', '2/cancel-auto-publish');
  await r.control('advance');
  await r.until({ state: 'paused', cause: 'not-allowed' }, 'accepted');
  await r.control('resume');
  await r.until({ stage: 1, status: expect.stringContaining('baking') as string }, 'accepted');
  await r.control('advance');
  await r.until({ state: 'published' }, 'accepted');
  expect(await stopsOf(r.ns)).toEqual(['a cancelled bob']);
});

test('a failed rollout binds a pipeline without a rollout, until a rollout has published its keys', async () => {
  const r = await running({});
  await r.report([...r.streams.keys()][0]!, 'rejected');
  await r.ns.propose('ann', [put('a', 'fixed')]);
  expect(await pipelineWrite(r.ns, [put('a', 'fixed')])).toBe('value-stopped');
  for (const body of [{}, { whenApproved: true }, { emergency: 'now' }])
    expect(await r.ns.act('ada', '2/publish', { ...body, unlessStopped: true })).toBe('value-stopped');
  expect(await r.ns.act('ann', '2/publish', PIPELINE)).toBe('open');
  await untilPhase(r, 2, 'running');
  expect(await stopsOf(r.ns)).toEqual(['a rejected vic']);
  await r.ns.act('ann', '2/rollout', { iteration: undefined, id: (await r.ns.show('ann', 2)).rollout?.id, action: 'publish' });
  expect([await r.ns.entries(), await stopsOf(r.ns)]).toEqual([['a=fixed@2'], []]);
});

test('only a user tries a failed request again while it is open, also if a pipeline proposes it anew', async () => {
  const r = await running();
  await r.report([...r.streams.keys()][0]!, 'rejected');
  await r.ns.propose('cat', [put('a', '1')]);
  for (const number of [1, 2]) {
    const { json } = await r.ns.fixture.api.post(`${r.ns.path}/change-requests/${number}/publish`, { iteration: 1, ...PIPELINE });
    expect(json).toMatchObject({
      code: 'value-stopped',
      detail: expect.stringContaining(`confman rollout start ${r.ns.name} 1`) as string,
    });
  }
  await r.ns.act('ann', '1/close');
  expect(await r.ns.act('cat', '2/publish', PIPELINE)).toBe('open');
});

test.each([
  ['a request for changes', async (r: RolloutFixture) => r.ns.act('bob', '1/reviews', { verdict: 'request-changes' }), true],
  ['an emergency write', async (r: RolloutFixture) => emergency(r, [put('a', '0')]), false],
  ['a rejection', async (r: RolloutFixture) => r.report([...r.streams.keys()][0]!, 'rejected'), false],
])('after %s, a request counts as stopped by a user exactly if it has such a stop', async (_, act, byUser) => {
  const r = await running();
  await act(r);
  expect((await r.ns.show()).stopped).toMatchObject({ byUser });
});

test('a rollout keeps the plan of its start when the required one changes', async () => {
  const r = await running();
  await r.connect();
  await r.ns.setPolicy({ rollout: { required: true, bake: '1h' } });
  for (const stage of [1, 4]) {
    await r.until({ stage, state: 'running', status: expect.stringContaining('baking') as string }, 'accepted');
    await r.control('advance');
  }
  await r.until({ state: 'published' }, 'accepted');
});

test('an editor lifts the stops of a change, after which its request no longer counts as stopped by a user', async () => {
  const r = await prepared(REQUIRED);
  const { api } = r.ns.fixture;
  const created = { title: 'Two', operations: [put('b', '1'), put('c', '1')] };
  await api.post(`${r.ns.path}/change-requests`, created, { ...r.ns.as('ann'), headers: { 'x-confman-change-key': 'k' } });
  await r.connect();
  for (const number of [1, 2]) await r.ns.act('ann', `${number}/publish`, QUEUE);
  await r.ns.act('bob', '2/cancel-auto-publish');
  await r.control('rollback');
  const { change, stopped } = await r.ns.show('ann', 2);
  const lift = async (who: string): Promise<unknown> => (await api.post(`${r.ns.path}/stops/lift`, { change }, r.ns.as(who))).json;
  expect([stopped?.byUser, await lift('vic')]).toMatchObject([true, { code: 'forbidden' }]);
  expect(await lift('cat')).toMatchObject({ keys: ['b', 'c'] });
  expect([await stopsOf(r.ns), (await r.ns.show('ann', 2)).stopped?.byUser]).toEqual([['a rolled-back bob'], false]);
  expect(await r.ns.act('ann', '2/publish', PIPELINE)).toBe('open');
});

test('an emergency ends the running and waiting requests for its keys at once, names them, and stops only its own keys', async () => {
  const r = await running();
  await r.ns.propose('ann', [put('b', '1'), put('c', '1')]);
  await r.ns.propose('ann', [put('d', '1')]);
  for (const number of [2, 3]) await r.ns.act('ann', `${number}/publish`, QUEUE);
  expect(await emergency(r, [put('a', '0'), put('b', '2')])).toEqual([1, 2]);
  expect(await r.show()).toMatchObject({ state: 'rolled-back', immediate: true });
  expect((await r.ns.show('ann', 2)).stopped).toMatchObject({ kind: 'cancelled', text: 'ada wrote b in an emergency' });
  expect(await stopsOf(r.ns)).toEqual(['a overwritten ada', 'b overwritten ada']);
  await untilPhase(r, 3, 'running');
});

test('another value for a queued key is refused, unless one of the two was not compared', async () => {
  const r = await running();
  const schedule = async (operation: object, who = 'ann'): Promise<Record<string, unknown>> => {
    const { number } = (await r.ns.propose(who, [operation])).json;
    return (await r.ns.fixture.api.post(`${r.ns.path}/change-requests/${String(number)}/publish`, { iteration: 1, ...QUEUE }, r.ns.as(who)))
      .json;
  };
  const refusal = (number: number): object => ({
    code: 'key-queued',
    detail: expect.stringContaining(`"confman rollout rollback ${r.ns.name} ${number}"`) as string,
  });
  expect(await schedule(put('a', '2'))).toMatchObject(refusal(1));
  expect(await schedule({ op: 'delete', key: 'a' })).toMatchObject(refusal(1));
  expect(await schedule(put('b', '1'))).toMatchObject({ number: 4, state: 'open' });
  expect(await schedule(put('b', '2'))).toMatchObject(refusal(4));
  expect(await schedule(put('b', '1', { type: 'number' }))).toMatchObject(refusal(4));
  expect(await schedule(put('b', '1'))).toMatchObject({ state: 'open' });
  expect(await schedule(put('b', '3', { ifChanged: true }))).toMatchObject({ state: 'open' });
  await r.ns.setPolicy({ ...REQUIRED, restricted: ['a'] });
  // The first value may be a guess, so not even a user with the reveal permission has it compared.
  expect(await schedule(put('a', '2'), 'root')).toMatchObject({ state: 'open' });
  expect(await schedule(put('a', '3'), 'root')).toMatchObject(refusal(9));
  expect(await schedule(put('a', '2'))).toMatchObject({ state: 'open' });
});

test('an undo ends the request for its key instead of being refused, and stops its key once it is published', async () => {
  const r = await prepared({});
  await batch(r.ns, [put('a', 'bad')]);
  await r.ns.setPolicy(REQUIRED);
  await r.connect();
  await r.ns.act('ann', '1/edits', { operations: [put('a', '1', { revision: 2 })] });
  await r.ns.act('ann', '1/publish', { ...QUEUE, iteration: 2 });
  await r.ns.propose('bob', [put('a', '0', { revertsTo: 1 })]);
  const { json } = await r.ns.fixture.api.post(`${r.ns.path}/change-requests/2/publish`, { iteration: 1, ...QUEUE }, r.ns.as('bob'));
  expect([json['ended'], (await r.show()).status, await stopsOf(r.ns)]).toEqual([
    [1],
    expect.stringContaining('bob is undoing a with #2'),
    [],
  ]);
  await r.ns.act('ada', '2/publish', { emergency: 'faster' });
  expect(await stopsOf(r.ns)).toEqual(['a undone ada']);
});

test('an entry that has the proposed value already is no conflict, and is neither tried nor written again', async () => {
  const r = await running();
  await r.ns.propose('cat', [put('a', '1')]);
  await r.ns.propose('cat', [put('a', '1'), put('b', '1')]);
  for (const number of [2, 3]) await r.ns.act('cat', `${number}/publish`, QUEUE);
  await r.control('advance');
  await r.until({ state: 'published' }, 'accepted');
  await untilPhase(r, 3, 'running');
  expect(await r.ns.show('ann', 2)).toMatchObject({ state: 'published', unchanged: true });
  expect((await r.ns.fixture.api.get(`${r.ns.path}/rollout`)).json['latest']).toMatchObject({ number: 3, keys: ['b'] });
  expect([(await r.ns.show('ann', 3)).outOfDate, await r.ns.act('ada', '3/publish', { emergency: 'now' })]).toEqual([[], 'published']);
  expect(await r.ns.entries()).toEqual(['a=1@2', 'b=1@1']);
});

test('an equal restricted value stays a conflict, because anything else would confirm a guess', async () => {
  const r = await prepared({ restricted: ['a'] });
  await batch(r.ns, [put('a', '1')]);
  expect([await r.ns.listed('ann'), await r.ns.act('ann', '1/publish')]).toEqual([[1], 'out-of-date']);
});
