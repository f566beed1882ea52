/** Namespaces that `apply` manages: the mark, the stops of other writes, and requests that the entries have overtaken. */
import { expect, test } from 'vitest';
import type { RequestSummary } from '../../../lib/contract/schemas/change-requests.ts';
import { type TestNamespace, put, reviewFixture } from '../change-requests/testing/review-fixture.ts';
import { batch, listed, pipelineWrite, stopsOf } from './testing/stops.ts';

const make = reviewFixture({ runsJobs: true });
const REVIEW = { review: { approvals: 1 } };

/** `apply` has written `a=0` and `b=0`. */
async function managed(policy?: object): Promise<TestNamespace> {
  const ns = await make({});
  const body = { operations: [put('a', '0'), put('b', '0')], unlessStopped: true };
  await ns.fixture.api.post(`${ns.path}/batch`, body, { headers: { 'x-request-id': 'cli-apply-1' } });
  if (policy !== undefined) await ns.setPolicy(policy);
  return ns;
}

const agree = async (ns: TestNamespace, body: object, who = 'root') => ns.fixture.api.post(`${ns.path}/stops/agree`, body, ns.as(who));
const stateOf = (ns: TestNamespace, number: number) => async (): Promise<string> => (await ns.show('root', number)).state;

test.each<[string, (ns: TestNamespace) => Promise<unknown>]>([
  ['a put', async (ns) => ns.fixture.api.put(`${ns.path}/config/a`, { value: '1' })],
  ['a deletion', async (ns) => ns.fixture.api.delete(`${ns.path}/config/a`)],
  ['a batch that heeds stops', async (ns) => pipelineWrite(ns, [put('a', '1')])],
  ['a restore of the current revision', async (ns) => ns.fixture.api.post(`${ns.path}/config/a/restore`, { revision: 1 })],
  [
    "Consul's API",
    async (ns) =>
      fetch(`${ns.fixture.urls[0]}/v1/kv/${ns.name}/a`, { method: 'PUT', headers: { 'x-consul-token': ns.as('root').key }, body: '1' }),
  ],
  ['a request', async (ns) => ns.propose('ann', [put('a', '1')]).then(async () => ns.act('ann', '1/publish'))],
])('%s stops its key, and no other', async (_, write) => {
  const ns = await managed();
  await write(ns);
  const stops = await listed(ns);
  expect(stops).toMatchObject([{ key: 'a', cause: 'overwritten', fromApply: true }]);
  expect([stops[0]?.request, await pipelineWrite(ns, [put('a', '2')])]).toEqual([undefined, 'value-stopped']);
});

test('a write is warned of its stop, and of git only if it replaces a value from apply', async () => {
  const [ns, unmarked] = [await managed(), await make({})];
  const warningOf = async (where: TestNamespace, key: string): Promise<string> =>
    decodeURIComponent((await batch(where, [put(key, '1')])).headers.get('x-confman-warning') ?? '');
  expect(await warningOf(ns, 'a')).toContain('stopped for pipelines: a. Make the files in git agree');
  expect([await warningOf(ns, 'new'), await warningOf(unmarked, 'a')]).toEqual([`${ns.name}: stopped for pipelines: new`, '']);
});

test('only an editor marks a namespace, with one write, and the mark moves with it', async () => {
  const ns = await make({});
  await batch(ns, [put('a', '0')]);
  expect([(await agree(ns, { stops: [], manages: true }, 'vic')).status, (await agree(ns, { stops: [] })).status]).toEqual([403, 400]);
  // The import of 0.10.0 sends this.
  await agree(ns, { stops: [{ key: 'a', id: 1, revision: 1 }] });
  await batch(ns, [put('a', '1')]);
  expect(await stopsOf(ns)).toEqual([]);
  const [first, second] = [await agree(ns, { stops: [], manages: true }), await agree(ns, { stops: [], manages: true })];
  expect([second.status, second.headers.get('x-confman-version')]).toEqual([200, first.headers.get('x-confman-version')]);
  await ns.fixture.group('managed');
  await ns.fixture.routed(ns.name, 'managed');
  await batch(ns, [put('a', '2')], 'ann');
  expect(await stopsOf(ns)).toEqual(['a overwritten ann']);
});

test('a request of apply marks its namespace, and as an emergency stops only what a user has edited', async () => {
  const ns = await make({});
  await ns.propose('ann', [put('a', '1'), put('b', '1')], { origin: 'apply' });
  await batch(ns, [put('c', '1')], 'bob');
  await ns.fixture.api.post(`${ns.path}/change-requests/1/edits`, { iteration: 1, operations: [put('b', '2')] }, ns.as('bob'));
  expect(await ns.act('ada', '1/publish', { iteration: 2, emergency: 'outage' })).toBe('published');
  expect(await stopsOf(ns)).toEqual(['b overwritten ada', 'c overwritten bob']);
});

/** `a` was set to bad by request 1. Request 2 undoes that, and request 3 is the run for the reverted commit. Both wait for approval. */
async function undoneTwice(more: readonly object[] = []): Promise<TestNamespace> {
  const ns = await managed(REVIEW);
  await ns.propose('cat', [put('a', 'bad')], { origin: 'apply' });
  await ns.approve('bob');
  await ns.act('cat', '1/publish');
  await ns.propose('ann', [put('a', '0', { revertsTo: 1 })]);
  await ns.act('ann', '2/publish', { whenApproved: true });
  await ns.propose('cat', [put('a', '0'), ...more], { origin: 'apply' });
  await ns.act('cat', '3/publish', { whenApproved: true, unlessStopped: true });
  return ns;
}

test('a request of apply that an undo has overtaken is published without approvals, and no stop is left', async () => {
  const ns = await undoneTwice();
  await ns.approve('bob', 2);
  await expect.poll(stateOf(ns, 3)).toBe('published');
  expect([await stopsOf(ns), await ns.entries()]).toEqual([[], ['a=0@3', 'b=0@1']]);
});

test.each([put('b', '1'), { op: 'describe', key: 'b', description: 'New' }])(
  'with %j left, the stop ends and the request waits',
  async (change) => {
    const ns = await undoneTwice([change]);
    await ns.approve('bob', 2);
    await expect.poll(stateOf(ns, 2)).toBe('published');
    await expect.poll(async () => stopsOf(ns)).toEqual([]);
    expect([await ns.act('cat', '3/publish'), (await ns.show('ann', 3)).outOfDate]).toEqual(['not-approved', []]);
  },
);

test('an old request of apply does not end the stop of a later commit', async () => {
  const [older, ns] = [await managed(), await managed()];
  for (const one of [older, ns]) await one.propose('cat', [put('a', '5'), ...(one === ns ? [put('b', '1')] : [])], { origin: 'apply' });
  const body = { operations: [put('a', '900')], unlessStopped: true };
  await ns.fixture.api.post(`${ns.path}/batch`, body, { headers: { 'x-request-id': 'cli-apply-2' } });
  await batch(ns, [put('a', '5')]);
  // The leader looks at the newest request first.
  await batch(older, [put('a', '5')]);
  await expect.poll(stateOf(older, 1)).toBe('published');
  expect(await stopsOf(ns)).toHaveLength(1);
});

test('an undo keeps its stop if only a user has edited a request of apply to the same value', async () => {
  const ns = await managed();
  await batch(ns, [put('a', 'bad')]);
  await ns.propose('ann', [put('a', '0', { revertsTo: 1 })]);
  await ns.propose('cat', [put('a', 'worse')], { origin: 'apply' });
  await ns.act('bob', '2/edits', { operations: [put('a', '0')] });
  expect([await ns.act('bob', '2/publish', { iteration: 2 }), await ns.act('ann', '1/publish')]).toEqual(['published', 'published']);
  expect(await stopsOf(ns)).toHaveLength(1);
});

test('an undo that apply has overtaken leaves no stop', async () => {
  const ns = await undoneTwice();
  await ns.approve('bob', 3);
  await expect.poll(stateOf(ns, 3)).toBe('published');
  await ns.approve('bob', 2);
  await expect.poll(stateOf(ns, 2)).toBe('published');
  expect(await stopsOf(ns)).toEqual([]);
});

test('an emergency with the proposed value does not cancel a waiting request of apply', async () => {
  const ns = await managed(REVIEW);
  await ns.propose('cat', [put('a', 'off'), put('b', '1')], { origin: 'apply' });
  await ns.act('cat', '1/publish', { whenApproved: true, unlessStopped: true });
  await ns.propose('ada', [put('a', 'off')]);
  await ns.act('ada', '2/publish', { emergency: 'outage' });
  await ns.approve('bob');
  await expect.poll(stateOf(ns, 1)).toBe('published');
  expect(await stopsOf(ns)).toEqual([]);
});

test('a restricted value is compared only for a proposer who may reveal it', async () => {
  const ns = await managed({ restricted: ['a'] });
  await ns.propose('ann', [put('a', 'secret')], { origin: 'apply' });
  await ns.propose('root', [put('a', 'secret')], { origin: 'apply' });
  await batch(ns, [put('a', 'secret')]);
  await expect.poll(stateOf(ns, 2)).toBe('published');
  expect(await ns.show('root', 1)).toMatchObject({ state: 'open', outOfDate: ['a'] });
});

test('a request is reverted in the list and on its page, until its revert is reverted', async () => {
  const ns = await managed();
  await ns.propose('ann', [put('a', '1'), { op: 'delete', key: 'b' }, put('c', '1')]);
  await ns.act('ann', '1/publish');
  const revert = async (number: number): Promise<readonly number[]> => {
    await ns.fixture.api.post(`${ns.path}/change-requests/${number}/revert`, {}, ns.as('ann'));
    expect(await ns.act('ann', `${number + 1}/publish`)).toBe('published');
    const items = (await ns.fixture.api.get(`${ns.path}/change-requests`)).json['items'] as readonly RequestSummary[];
    for (const item of items) expect(await ns.show('root', item.number)).toMatchObject({ status: item.status, allowed: item.allowed });
    return items.flatMap((one) => (one.reverted?.isPartial === false ? one.number : []));
  };
  expect([await revert(1), await revert(2)]).toEqual([[1], [2]]);
  expect(await ns.show()).toMatchObject({ status: expect.stringContaining('in force again') as string });
  expect(await revert(3)).toEqual([3, 1]);
});
