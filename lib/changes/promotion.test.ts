import { describe, expect, test } from 'vitest';
import { compareEntries } from './compare.ts';
import { operationOf } from './operation.ts';
import { storedEntry as entry } from './testing/entries.ts';
import { defaultPromotion } from '../contract/stages.ts';
import { countStates, comparedRows, isDifference, promotionEdits, skipReason, skippedKeys } from './promotion.ts';

const staging = [entry('api/token', 'a'), entry('db/url', 'staging'), entry('new', 'x'), entry('pool', '40'), entry('same', '1')];
const production = [
  entry('api/token', 'b', { version: '2:6' }),
  entry('db/url', 'production', { version: '2:7' }),
  entry('old', 'y', { version: '2:8' }),
  entry('pool', '20', { version: '2:9' }),
  entry('same', '1'),
];
const rows = comparedRows(
  compareEntries(staging, production),
  { own: [], secret: [] },
  { own: [{ value: 'db/url', from: 'shop' }], secret: [] },
);

describe('a promotion', () => {
  test('is bound to what was shown, and deletes what the other side does not have', () => {
    expect(promotionEdits('n', rows).map(operationOf)).toEqual([
      { op: 'put', key: 'api/token', value: 'a', type: 'text', ifMatch: '2:6' },
      { op: 'put', key: 'db/url', value: 'staging', type: 'text', ifMatch: '2:7' },
      { op: 'put', key: 'new', value: 'x', type: 'text', ifNoneMatch: '*' },
      { op: 'delete', key: 'old', ifMatch: '2:8' },
      { op: 'put', key: 'pool', value: '40', type: 'text', ifMatch: '2:9' },
    ]);
  });

  test('of all keys leaves out deletions, secrets and what differs on purpose, and lists them', () => {
    expect(Object.fromEntries(rows.map((row) => [row.key, skipReason(row)]))).toEqual({
      'api/token': 'secret',
      'db/url': 'own',
      new: null,
      old: 'deletion',
      pool: null,
      same: 'same',
    });
    expect(skippedKeys(rows)).toEqual([
      { label: 'deletions', keys: ['old'] },
      { label: 'environment-specific keys', keys: ['db/url'] },
      { label: 'secrets', keys: ['api/token'] },
    ]);
    expect(countStates(rows)).toEqual({ value: 2, type: 0, 'only-left': 1, 'only-right': 1, own: 1 });
  });
});

test('an environment-specific key is a difference if it is missing or has another type, but is left out if either side marks it', () => {
  const policy = { own: [{ value: '*/url', from: '' }], secret: [] };
  const compared = compareEntries([entry('a/url', '1'), entry('b/url', '1')], [{ ...entry('b/url', '2'), type: 'number' }]);
  const none = { own: [], secret: [] };
  for (const row of [...comparedRows(compared, policy, none), ...comparedRows(compared, none, policy)])
    expect([isDifference(row), skipReason(row)]).toEqual([true, 'own']);
});

test('a restricted value that cannot be compared is skipped, even if no known policy restricts it', () => {
  const none = { own: [], secret: [] };
  const compared = compareEntries([entry('pin', '1')], [entry('pin', '', { restricted: true })]);
  expect(comparedRows(compared, none, none).map(skipReason)).toEqual(['secret']);
});

test('a promoted key brings its description, unless the target has one', () => {
  const none = { own: [], secret: [] };
  const source = ['a', 'b'].map((key) => entry(key, '1', { description: 'Source' }));
  const compared = compareEntries(source, [entry('a', '2'), entry('b', '2', { description: 'Target' })]);
  expect(promotionEdits('n', comparedRows(compared, none, none)).map(({ description }) => description)).toEqual(['Source', undefined]);
});

test("a value is masked as a whole unless both sides' policies mask only its fields", () => {
  const none = { own: [], secret: [] };
  const compared = compareEntries([entry('db', '{"password": "a"}')], []);
  const policies = [none, { own: [], secret: [{ value: 'db', from: '' }] }, { own: [], secret: [{ value: '!db', from: '' }] }];
  expect(policies.flatMap((policy) => comparedRows(compared, none, policy))).toMatchObject([
    { secret: true, byFields: true },
    { secret: true, byFields: false },
    { secret: true, byFields: false },
  ]);
});

test.each([
  ['shop/staging', { from: 'shop/staging', to: 'shop/prod' }],
  ['shop/prod', { from: 'shop/staging', to: 'shop/prod' }],
  ['shop/dev', { from: 'shop/dev', to: 'shop/staging' }],
  ['web', null],
])('%s is compared with its neighbour', (namespace, partners) => {
  expect(defaultPromotion(namespace, ['shop/dev', 'shop/prod', 'shop/prod/eu', 'shop/staging', 'web'])).toEqual(partners);
});

test('a promotion searches only the values that differ for secrets, each once for each side', () => {
  const searched: string[] = [];
  const policy = { own: [], secret: [], containsSecret: (value: string) => searched.push(value) < 0 };
  const equal = Array.from({ length: 50 }, (_, at) => entry(`key${at}`, 'equal'));
  const compared = comparedRows(compareEntries([...equal, entry('pool', '40')], [...equal, entry('pool', '20')]), policy, policy);
  const chosen = compared.filter((row) => skipReason(row) === null);
  expect(promotionEdits('n', chosen).map(({ key }) => key)).toEqual(['pool']);
  expect(searched).toEqual(['40', '20', '40', '20']);
});

test('an equal secret is masked too', () => {
  const none = { own: [], secret: [] };
  const both = [entry('db/password', 'Zx81-long'), entry('url', 'app/Zx81-long')];
  expect(comparedRows(compareEntries(both, both), none, none).map(({ secret }) => secret)).toEqual([true, true]);
});
