/** A reviewer's block outlasts the next commit. */
import { expect, test } from 'vitest';
import { type TestNamespace, put, reviewFixture } from './testing/review-fixture.ts';

const make = reviewFixture();
const APPLY = { origin: 'apply' };

/** Bob has blocked request 1 of a pipeline, which a later run has superseded. */
async function superseded(continued?: readonly string[]): Promise<TestNamespace> {
  const ns = await make();
  await ns.propose('ann', [put('pool', '900'), put('ttl', '1')], APPLY);
  await ns.act('bob', '1/reviews', { verdict: 'request-changes' });
  await ns.approve('cat');
  expect(await ns.act('ann', '1/supersede', { reason: 'Later', continued })).toBe('closed');
  return ns;
}

const blocksOf = async (ns: TestNamespace, number: number): Promise<readonly string[]> =>
  (await ns.show('ann', number)).reviews.map(({ reviewer, verdict, from }) => `${reviewer.name} ${verdict} ${from}`);

test('it passes from request to request, until its reviewer withdraws it', async () => {
  const ns = await superseded();
  await ns.propose('ann', [put('pool', '900'), put('ttl', '1'), put('other', '1')], APPLY);
  await ns.act('ann', '2/supersede', { reason: 'Later' });
  await ns.propose('ann', [put('pool', '900')], APPLY);
  await ns.approve('cat', 3);
  expect([await ns.act('ann', '3/publish'), (await ns.show('ann', 3)).status]).toEqual([
    'not-approved',
    'bob has requested changes in #1.',
  ]);
  await ns.act('bob', '3/reviews', { verdict: 'withdraw' });
  expect(await ns.act('ann', '3/publish')).toBe('published');
  await ns.propose('ann', [put('pool', '5')], APPLY);
  expect(await blocksOf(ns, 4)).toEqual([]);
});

test('it waits for a request of a pipeline with one of its keys, also through a move', async () => {
  const ns = await superseded();
  await ns.fixture.group('blocks');
  await ns.fixture.routed(ns.name, 'blocks');
  await ns.propose('ann', [put('other', '1')], APPLY);
  await ns.propose('ann', [put('pool', '900')]);
  await ns.propose('ann', [put('pool', '900')], APPLY);
  expect([await blocksOf(ns, 2), await blocksOf(ns, 3), await blocksOf(ns, 4)]).toEqual([[], [], ['bob request-changes 1']]);
});

test('it ends for a key that the later run no longer changes', async () => {
  const ns = await superseded(['ttl']);
  for (const key of ['pool', 'ttl']) await ns.propose('ann', [put(key, '2')], APPLY);
  expect([await blocksOf(ns, 2), await blocksOf(ns, 3)]).toEqual([[], ['bob request-changes 1']]);
});
