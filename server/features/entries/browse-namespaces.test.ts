import fc from 'fast-check';
import { expect, test } from 'vitest';
import { createClient } from '../../../lib/client/create-client.ts';
import { byPath } from '../../../lib/contract/name-order.ts';
import { covers } from '../../../lib/contract/scope.ts';
import { shardsFixture } from '../shards/testing/shards-fixture.ts';

const fixture = shardsFixture(() => ({ nodes: ['n1'] }));
const clientOf = (key = fixture().apis.adminKey) => createClient({ endpoints: [fixture().urls[0] ?? ''], key });

test('sorts numbers by value across pages, and refuses a selection in byte order', async () => {
  const { namespaces } = clientOf();
  const names = ['svc3', 'svc3/prod', 'svc3-old', 'svc20/dev', 'svc100/dev'];
  for (const name of names) await namespaces.put(name);
  expect((await namespaces.list({ order: 'natural', limit: 2 }).all()).map(({ namespace }) => namespace)).toEqual(names);
  await expect(namespaces.list({ search: 'svc' }).page()).rejects.toMatchObject({ code: 'invalid-parameter' });
});

test('lists whole segments first across pages and groups, within what the caller may read', async () => {
  await fixture().group('g');
  await fixture().routed('z', 'g');
  const admin = clientOf();
  const names = ['b/api/prod', 'z/api/prod', 'a/api-2/prod', 'a/api-3/prod', 'a/api-4/prod', 'a/api-10/prod', 'z/apis/preprod'];
  for (const name of [...names, 'b/api/dev', 'hidden/api/prod']) await admin.namespaces.put(name);
  const { namespaces } = clientOf((await admin.keys.create({ name: 'reader', role: 'viewer', scope: ['a', 'b', 'z'] })).data.secret ?? '');
  const listed = await namespaces.list({ order: 'relevance', search: 'api prod', limit: 1 }).all();
  expect(listed.map(({ namespace }) => namespace)).toEqual(names);
});

test('pages of any selection equal the filtered list of what the caller may read, across groups', async () => {
  await fixture().group('g');
  for (const path of ['a/a2', 'a10', 'a2/a']) await fixture().routed(path, 'g');
  const path = fc
    .array(fc.constantFrom('a', 'a-b', 'a2', 'a02', 'a10', 'B'), { minLength: 1, maxLength: 3 })
    .map((segments) => segments.join('/'));
  const names = [...new Set(fc.sample(path, { seed: 1, numRuns: 120 }))].filter((name) => name !== 'a' && name !== 'B').toSorted(byPath);
  const admin = clientOf();
  for (const name of names) await admin.namespaces.put(name);
  const scope = ['a2', '*/a10', 'a/a2'];
  const reader = clientOf((await admin.keys.create({ name: 'reader', role: 'viewer', scope })).data.secret ?? '');
  const selections = fc.record({
    prefix: fc.constantFrom('', '', 'a', 'a/'),
    within: fc.constantFrom(undefined, undefined, 'a', 'a2', '*/a2'),
    search: fc.constantFrom('', '', 'b', 'A1 2'),
    depth: fc.constantFrom(undefined, 1, 2),
    outline: fc.boolean(),
    limit: fc.integer({ min: 1, max: 9 }),
  });
  await fc.assert(
    fc.asyncProperty(selections, fc.boolean(), async (selection, isScoped) => {
      const { prefix, within = '*', search, depth = 8, outline } = selection;
      const words = search.toLowerCase().split(' ');
      const matching = names
        .filter((name) => name.startsWith(prefix) && covers([within], name) && (!isScoped || covers(scope, name)))
        .filter((name) => words.every((word) => name.toLowerCase().includes(word)));
      const heads = matching.map((name) => name.split('/', depth).join('/'));
      const expected = matching.filter((name, at) =>
        outline ? heads[at - 1] !== heads[at] || heads[at + 1] !== heads[at] : name === heads[at],
      );
      const listed = await (isScoped ? reader : admin).namespaces.list({ ...selection, order: 'natural' }).all();
      expect(listed.map(({ namespace }) => namespace)).toEqual(expected);
    }),
    { seed: 1, numRuns: 150 },
  );
});
