/** A key becomes required while a request that deletes it is on its way. */
import { expect, test } from 'vitest';
import { rolloutFixture } from '../rollouts/testing/rollout-fixture.ts';

const prepared = rolloutFixture();
const SOON = { timeout: 60_000 };
const DELETION = { operations: [{ op: 'delete', key: 'a', revision: 1 }] };

test('automatic publication is turned off, with the reason', async () => {
  const { n } = await prepared({ review: { approvals: 1 } });
  await n.act('ann', '1/edits', DELETION);
  expect(await n.act('ann', '1/publish', { iteration: 2, whenApproved: true })).toBe('open');
  await n.setPolicy({ review: { approvals: 1 }, required: ['a'] });
  await n.approve('bob', 1, 2);
  await expect.poll(async () => (await n.show()).steps.at(-1)?.text, SOON).toMatch('requires a');
  expect([(await n.show()).whenApproved, await n.entries()]).toEqual([null, ['a=0@1']]);
});

test('a running rollout pauses', async () => {
  const r = await prepared();
  await r.n.act('ann', '1/edits', DELETION);
  const instance = await r.connect();
  expect(await r.start({ bake: '1s' }, { iteration: 2 })).toBe('open');
  await r.next(instance);
  await r.n.setPolicy({ required: ['a'] });
  await r.until({ state: 'paused', cause: 'not-allowed' }, 'accepted');
  expect(await r.n.entries()).toEqual(['a=0@1']);
});
