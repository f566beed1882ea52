/** Titles and descriptions decide nothing, and those of requests that are stored without fields keep what they state. */
import { expect, test } from 'vitest';
import { BATCH_OPERATIONS_MAX } from '../../../lib/contract/batch-limits.ts';
import { RETYPE_MARK, dependencyLine, isTypeFromFile } from '../../../lib/contract/text-v06.ts';
import type { Revision } from '../../../lib/contract/model.ts';
import { changesWithFacts, dependsOnOf, editedContent } from './facts.ts';
import { type TestNamespace, put, reviewFixture } from './testing/review-fixture.ts';

const make = reviewFixture();
const TIME = '2026-01-02T03:04:05.000Z';

async function hasFileType(n: TestNamespace): Promise<boolean> {
  const { json } = await n.fixture.api.get(`${n.path}/config/a/history`);
  return isTypeFromFile((json['items'] as Revision[])[0]!);
}

test.each(['fields', 'text'])('order and type origin in %s survive an edit and a redaction', async (form) => {
  const [first, second] = [await make({}), await make({})];
  const dependency = { namespace: first.name, number: 1, iteration: 1 };
  await first.propose('ann');
  if (form === 'fields') await second.propose('ann', [put('a', '1', { typeOrigin: 'file' })], { dependsOn: [dependency] });
  else await second.propose('ann', [put('a', '1')], { title: `${RETYPE_MARK} Move`, description: dependencyLine(dependency) });
  await second.act('bob', '1/edits', { title: 'hunter22', description: 'See ticket', operations: [put('a', '2')] });
  for (const text of [first.name, (await second.show()).title]) {
    const response = await second.fixture.api.post('/api/v1/redactions?confirm=true', { text });
    expect(response.status, response.text).toBe(200);
  }
  expect((await second.show()).title).not.toContain('hunter22');
  expect(await second.act('ann', '1/publish', { iteration: 2 })).toBe('request-state');
  await first.act('ann', '1/publish');
  expect(await second.act('ann', '1/publish', { iteration: 2 })).toBe('published');
  expect(await hasFileType(second)).toBe(true);
});

test('the text of a request with fields decides nothing, and an edit of the field does', async () => {
  const n = await make({});
  const dependency = { namespace: n.name, number: 9, iteration: 1 };
  await n.propose('ann', undefined, { description: dependencyLine(dependency), dependsOn: [], publishMode: 'all-at-once' });
  expect(await n.show()).toMatchObject({ dependsOn: [], status: 'Ready to publish.' });
  await n.act('ann', '1/edits', { description: dependencyLine({ ...dependency, number: 8 }) });
  expect(await n.show()).toMatchObject({ iteration: 2, dependsOn: [] });
  await n.act('ann', '1/edits', { iteration: 2, dependsOn: [dependency] });
  expect(await n.show()).toMatchObject({ waitsFor: [dependency], publishMode: 'all-at-once' });
  await n.propose('ann', undefined, { description: dependencyLine(dependency) });
  await n.act('ann', '2/edits', { dependsOn: [] });
  expect(await n.act('ann', '2/publish', { iteration: 2 })).toBe('published');
});

test.each([
  [{ title: 'Other' }, 'published'],
  [{ operations: [{ op: 'drop', key: 'b' }] }, 'request-state'],
])('after the edit %j of a dependency, the publication gives %s', async (edit, outcome) => {
  const [first, second] = [await make({}), await make({})];
  await first.propose('ann');
  await second.propose('ann', undefined, { dependsOn: [{ namespace: first.name, number: 1, iteration: 1 }] });
  await first.act('ann', '1/edits', edit);
  expect([await first.act('ann', '1/publish', { iteration: 2 }), await second.act('ann', '1/publish')]).toEqual(['published', outcome]);
});

test('a request keeps the change of its author until somebody else adds a key', async () => {
  const n = await make({});
  const options = { ...n.as('ann'), headers: { 'x-confman-change-key': crypto.randomUUID() } };
  await n.fixture.api.post(`${n.path}/change-requests`, { title: 'Change', operations: [put('a', '1')] }, options);
  await n.act('bob', '1/edits', { title: 'Other', operations: [put('a', '2')] });
  expect((await n.show()).change).toMatch(/^[\da-f]{32}$/);
  await n.act('bob', '1/edits', { iteration: 2, operations: [put('b', '2')] });
  expect((await n.show()).change).toBeUndefined();
});

test('a batch stores the origin of a type', async () => {
  const n = await make({});
  await n.fixture.api.post(`${n.path}/batch`, { operations: [put('a', '1', { type: 'number', typeOrigin: 'file' })] });
  expect(await hasFileType(n)).toBe(true);
});

test('facts that are stored only as text survive an edit', () => {
  const dependsOn = [{ namespace: 'shared', number: 1, iteration: 1 }];
  const deletion = { op: 'delete', key: 'a', revision: 1, type: null, value: null, description: null } as const;
  const typed = { ...deletion, op: 'put', key: 'b', type: 'number', value: '1' } as const;
  const changes = [deletion, typed];
  const old = { title: '[types from files] Old', description: `Depends-On: shared #1 (iteration 1)\n\nKeep-Resolved-At: ${TIME}`, changes };
  const next = editedContent({ title: 'New', description: 'See ticket', changes }, old);
  expect([next.title, dependsOnOf(next)]).toEqual([`${RETYPE_MARK} New`, dependsOn]);
  expect(changesWithFacts(next)).toEqual([
    { ...deletion, keepResolvedAt: TIME },
    { ...typed, typeOrigin: 'file' },
  ]);
});

test('a request has as many changes as a batch, and no edit adds more', async () => {
  const n = await make({});
  await n.propose(
    'ann',
    Array.from({ length: BATCH_OPERATIONS_MAX }, (_, at) => put(`k${at}`, '1')),
  );
  expect(await n.act('ann', '1/edits', { operations: [put('more', '1')] })).toBe('request-limit');
  expect(await n.act('ann', '1/publish')).toBe('published');
});
