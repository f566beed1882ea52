/** Whatever happens between approval and publication, a request is published once and whole, or not at all. */
import { expect, test } from 'vitest';
import { resumeWhenWaiting } from '../../engine/testing/resume-when-waiting.ts';
import { type TestNamespace, put, reviewFixture } from './testing/review-fixture.ts';
import { expectProblem } from '../../http/testing/suite-api.ts';
import { groupRule, signInUser } from '../identity/testing/test-users.ts';

const reviewed = reviewFixture();
const PUBLISHED = ['a=1@1', 'b=1@1'];

async function approved(): Promise<TestNamespace> {
  const n = await reviewed();
  await n.fixture.api.put('/api/v1/access-rules/temps', groupRule('temps', 'editor'));
  await n.propose('ann');
  await n.approve(signInUser(n.fixture.apis.cluster, 'tim', ['temps']));
  expect((await n.show()).approved).toBe(true);
  return n;
}

const CHANGES: readonly (readonly [what: string, code: string, change: (n: TestNamespace) => unknown])[] = [
  ['the policy requires more', 'not-approved', async (n) => n.setPolicy({ review: { approvals: 2 } })],
  ['a schema is added', 'schema-mismatch', async (n) => n.setPolicy({ schemas: [{ keys: 'b', schema: false }] })],
  ["the approver's access rule is deleted", 'not-approved', async (n) => n.fixture.api.delete('/api/v1/access-rules/temps')],
  ['the approver leaves the group', 'not-approved', (n) => signInUser(n.fixture.apis.cluster, 'tim', [])],
  ['somebody requests changes', 'not-approved', async (n) => n.act('bob', '1/reviews', { verdict: 'request-changes' })],
  ['the request is edited', 'iteration-changed', async (n) => n.act('ann', '1/edits', { operations: [put('a', '2')] })],
];

test.each(CHANGES)('nothing is published when %s, even through a node that has not applied that', async (_what, code, change) => {
  const n = await approved();
  const behind = n.fixture.apis.cluster.engine('n2');
  behind.pauseApply(true);
  await change(n);
  const response = n.fixture.api.post(`${n.path}/change-requests/1/publish`, { iteration: 1 }, { ...n.as('ann'), url: n.fixture.urls[1] });
  expectProblem(await resumeWhenWaiting(behind, 1, response), code);
  expect(await n.entries()).toEqual([]);
});

// The claims of a user are not part of the epoch: they count as of the validation.
test.each(CHANGES.filter(([what]) => !what.includes('group')))(
  'nothing is published when %s between validation and commit',
  async (_what, code, change) => {
    const n = await approved();
    const engine = n.fixture.apis.cluster.engine('n1');
    const propose = engine.propose.bind(engine);
    engine.propose = async (...parameters) => {
      engine.propose = propose;
      await change(n);
      return propose(...parameters);
    };
    expect([await n.act('ann', '1/publish'), await n.entries()]).toEqual([code, []]);
  },
);

test('a changed entry makes a request out of date until an edit names the new base; so is the revert of an overwritten change', async () => {
  const n = await approved();
  await n.propose('ann', [put('b', 'other')]);
  await n.act('ada', '2/publish', { emergency: 'first' });
  const refused = await n.fixture.api.post(`${n.path}/change-requests/1/publish`, { iteration: 1 });
  expect(refused.json).toMatchObject({ code: 'out-of-date', errors: [{ key: 'b' }] });
  await n.act('ann', '1/edits', { operations: [put('b', '2')] });
  expect([(await n.show()).outOfDate, await n.entries()]).toEqual([['b'], ['b=other@1']]);
  await n.act('ann', '1/edits', { iteration: 2, operations: [put('b', '2', { revision: 1 })] });
  expect((await n.show()).changes).toMatchObject([{ base: null }, { base: { value: 'other' }, value: '2' }]);
  await n.approve('bob', 1, 3);
  await n.act('ann', '1/publish', { iteration: 3 });
  await n.act('ann', '2/revert');
  expect([await n.entries(), (await n.show('ann', 3)).outOfDate]).toEqual([['a=1@1', 'b=2@2'], ['b']]);
});

test.each(['lose', 'lose-answer'] as const)('a publication with the fate %s is done once by a retry', async (fate) => {
  const n = await approved();
  n.fixture.apis.cluster.fates.push(fate);
  expect([await n.act('ann', '1/publish'), await n.entries()]).toEqual(['write-outcome-unknown', fate === 'lose' ? [] : PUBLISHED]);
  expect([await n.act('bob', '1/publish'), await n.entries()]).toEqual(['published', PUBLISHED]);
});

test('requests move with their namespace, with the steps that are added during the copy', async () => {
  const n = await approved();
  const { api, driver } = n.fixture;
  await n.propose('ann', [put('c', '1')]);
  await n.fixture.group('g');
  await api.put('/api/v1/cluster/routes', { prefix: n.name, group: 'g' });
  await driver.copy(driver.moves[0]!);
  await n.act('ann', '1/publish');
  await n.approve('bob', 2);
  const before = [await n.show(), await n.show('ann', 2)];
  expect(await n.listed('ann')).toEqual([2, 1]);
  await driver.driveAll();
  expect([await n.show(), await n.show('ann', 2)]).toEqual(before);
  expect((await api.post(`${n.path}/change-requests/1/publish`, { iteration: 1 })).json['version']).toBe(before[0]?.publishedVersion);
  await n.act('ann', '2/publish');
  expect([await n.entries(), (await n.propose('ann')).json['number']]).toEqual([[...PUBLISHED, 'c=1@1'], 3]);

  await (await reviewed()).propose('ann');
  const first = (await api.get('/api/v1/change-requests?limit=2')).json as { items: unknown[]; nextCursor: string };
  const rest = (await api.get(`/api/v1/change-requests?cursor=${first.nextCursor}`)).json as { items: unknown[] };
  expect([...first.items, ...rest.items]).toEqual((await api.get('/api/v1/change-requests')).json['items']);
});
