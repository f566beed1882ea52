/** A key becomes required while a request that deletes it is on its way. */
import { expect, test } from 'vitest';
import { rolloutFixture } from '../rollouts/testing/rollout-fixture.ts';

const prepared = rolloutFixture();
const SOON = { timeout: 60_000 };
const DELETION = { operations: [{ op: 'delete', key: 'a', revision: 1 }] };

test('automatic publication is turned off, with the reason', async () => {
  const { ns } = await prepared({ review: { approvals: 1 } });
  await ns.act('ann', '1/edits', DELETION);
  expect(await ns.act('ann', '1/publish', { iteration: 2, whenApproved: true })).toBe('open');
  await ns.setPolicy({ review: { approvals: 1 }, required: ['a'] });
  await ns.approve('bob', 1, 2);
  await expect.poll(async () => (await ns.show()).steps.at(-1)?.text, SOON).toMatch('requires a');
  expect([(await ns.show()).whenApproved, await ns.entries()]).toEqual([null, ['a=0@1']]);
});

test('a running rollout pauses', async () => {
  const r = await prepared();
  await r.ns.act('ann', '1/edits', DELETION);
  const instance = await r.connect();
  expect(await r.start({ bake: '1s' }, { iteration: 2 })).toBe('open');
  await r.next(instance);
  await r.ns.setPolicy({ required: ['a'] });
  await r.until({ state: 'paused', cause: 'not-allowed' }, 'accepted');
  expect(await r.ns.entries()).toEqual(['a=0@1']);
});
