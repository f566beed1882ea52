/** What a change request says about its earlier iterations, and about who can still approve. */
import { expect, test } from 'vitest';
import type { ChangeRequest } from '../../../lib/contract/schemas/change-requests.ts';
import { put, reviewFixture } from './testing/review-fixture.ts';

const reviewed = reviewFixture();

test('only iterations that were reviewed can be read again, and never with a restricted value', async () => {
  const n = await reviewed();
  const at = async (iteration: number | string) => n.fixture.api.get(`${n.path}/change-requests/1?iteration=${iteration}`, n.as('bob'));
  const values = async (iteration: number) =>
    ((await at(iteration)).json as ChangeRequest).changes.map(({ key, value }) => `${key}=${value}`);
  await n.propose('ann', [put('a', 'private')], { draft: true });
  await n.act('ann', '1/edits', { draft: false, operations: [put('a', '2'), put('pin', 'hunter2')] });
  await n.approve('bob', 1, 2);
  await n.act('ann', '1/edits', { iteration: 2, operations: [put('a', '3'), { op: 'drop', key: 'pin' }] });
  expect([await values(2), await values(3)]).toEqual([['a=2', 'pin=hunter2'], ['a=3']]);
  const refused = await Promise.all([1, 4, 0, 'x'].map(async (iteration) => at(iteration)));
  expect(refused.map(({ status }) => status)).toEqual([409, 409, 400, 400]);
  expect(refused[0]?.text).not.toContain('private');

  await n.setPolicy({ review: { approvals: 1 }, restricted: ['pin'] });
  expect((await at(2)).text).not.toContain('hunter2');
});

test('a request counts the users who can still approve, and names its keys and its plan', async () => {
  const n = await reviewed({ review: { approvals: 1, approvers: ['editors'] } });
  await n.propose('ann');
  expect(await n.show()).toMatchObject({ keys: ['a', 'b'], requirements: [{ eligible: 2 }] });
  await n.act('bob', '1/edits', { title: 'Better' });
  await n.act('ann', '1/publish', { iteration: 2, whenApproved: true, rollout: { stages: [50, 100] } });
  expect(await n.show()).toMatchObject({ plan: { stages: [50, 100] }, requirements: [{ eligible: 1 }] });
  await n.act('ann', '1/cancel-auto-publish', { iteration: 2 });
  expect((await n.show()).plan).toBeUndefined();
});
