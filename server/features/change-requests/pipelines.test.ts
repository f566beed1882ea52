/** What pipelines rely on: the parts of a change are published in order, and a superseded request is never published. */
import { expect, test } from 'vitest';
import { type TestNamespace, put, reviewFixture } from './testing/review-fixture.ts';

const reviewed = reviewFixture({ runsJobs: true });
const APPLY = { origin: 'apply' };
const reason = 'A later commit';

async function inTwoParts(): Promise<TestNamespace> {
  const n = await reviewed();
  await n.propose('ann', [put('a', '1')], { part: { index: 1, count: 2 } });
  await n.propose('ann', [put('b', '1')], { part: { index: 2, count: 2, follows: 1 } });
  await n.approve('bob', 2);
  return n;
}

test('a part is not published before the one that it follows, not even in an emergency or after that was closed', async () => {
  const n = await inTwoParts();
  expect(await n.show('ann', 2)).toMatchObject({ status: 'Approved. It can be published only after #1.', part: { waitsFor: 1 } });
  expect([await n.act('ann', '2/publish'), await n.act('ada', '2/publish', { emergency: 'now' })]).toEqual([
    'request-state',
    'request-state',
  ]);
  await n.act('ann', '1/close');
  expect([await n.act('ann', '2/publish'), await n.entries()]).toEqual(['request-state', []]);
});

test('a part that was approved first is published automatically after the one before', async () => {
  const n = await inTwoParts();
  for (const number of [2, 1]) expect(await n.act('ann', `${number}/publish`, { whenApproved: true })).toBe('open');
  await n.approve('bob', 1);
  await expect.poll(async () => n.entries(), { timeout: 60_000 }).toEqual(['a=1@1', 'b=1@1']);
});

test.each([
  [{ index: 2, count: 2 }, 'invalid-body'],
  [{ index: 3, count: 2, follows: 2 }, 'invalid-body'],
  [{ index: 2, count: 3, follows: 1 }, 'request-state'],
  [{ index: 2, count: 2, follows: 3 }, 'request-state'],
])('the part %j does not fit', async (part, code) => {
  expect((await (await inTwoParts()).propose('ann', [put('c', '1')], { part })).json['code']).toBe(code);
});

test('only its author supersedes a request, which is final unless it was published first', async () => {
  const n = await reviewed();
  for (const key of ['a', 'b']) await n.propose('ann', [put(key, '1')], APPLY);
  for (const number of [1, 2]) await n.approve('bob', number);
  await n.act('bob', '2/publish');
  expect([(await n.show('ann')).mine, (await n.show('bob')).mine]).toEqual([true, false]);
  expect(await n.act('bob', '1/supersede', { reason })).toBe('forbidden');
  expect([await n.act('ann', '1/supersede', { reason }), await n.act('ann', '2/supersede', { reason })]).toEqual(['closed', 'published']);
  expect([await n.act('ann', '1/reopen'), await n.act('ann', '1/publish')]).toEqual(['request-state', 'request-state']);
  expect((await n.show()).steps.at(-1)).toMatchObject({ kind: 'close', text: reason });
});

test.each([
  ['the same changes', [put('b', '1', { type: 'text' }), put('a', '1')], 'open'],
  ['another value', [put('a', '1'), put('b', '2')], 'closed'],
  ['another type', [put('a', '1'), put('b', '1', { type: 'number' })], 'closed'],
  ['a description', [put('a', '1'), put('b', '1', { description: 'd' })], 'closed'],
  ['a deletion', [put('a', '1'), { op: 'delete', key: 'b' }], 'closed'],
  ['fewer keys', [put('a', '1')], 'closed'],
  ['more keys', [put('a', '1'), put('b', '1'), put('c', '1')], 'closed'],
])('a request is compared with %s', async (_what, unless, state) => {
  const n = await reviewed();
  await n.propose('ann', undefined, APPLY);
  expect(await n.act('ann', '1/supersede', { reason, unless })).toBe(state);
});

test('a restricted value is compared, but never again after a wrong guess', async () => {
  const n = await reviewed({ review: { approvals: 1 }, restricted: ['pin'] });
  const guess = async (number: number, pin: string): Promise<unknown> =>
    n.act('ann', `${number}/supersede`, { reason, unless: [put('pin', pin)] });
  await n.propose('ann', [put('pin', '1234')], APPLY);
  expect([await guess(1, '1234'), await guess(1, '0000'), await guess(1, '1234')]).toEqual(['open', 'closed', 'closed']);
  await n.propose('ann', [put('pin', '1234')]);
  expect([await guess(2, '1234'), await n.act('ann', '2/reopen')]).toEqual(['closed', 'open']);
});

test('a request without an origin is manual', async () => {
  const n = await reviewed();
  await n.propose('ann', [put('a', '1', { ifNoneMatch: '*' })]);
  expect((await n.show()).origin).toBe('manual');
});
