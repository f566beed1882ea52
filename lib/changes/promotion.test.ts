import { describe, expect, test } from 'vitest';
import { promotionOperations, compareEntries } from './compare.ts';
import type { Entry } from '../contract/model.ts';
import { partnersOf } from './stages.ts';
import { countStates, isChosenWithAll, comparedRows } from './promotion.ts';

function entry(key: string, value: string, version = '2:1'): Entry {
  return { namespace: 'n', key, value, type: 'text', revision: 1, version, createdAt: '', updatedAt: '', updatedBy: '', message: '' };
}

const staging = [entry('api/token', 'a'), entry('db/url', 'staging'), entry('new', 'x'), entry('pool', '40'), entry('same', '1')];
const production = [
  entry('api/token', 'b', '2:6'),
  entry('db/url', 'production', '2:7'),
  entry('old', 'y', '2:8'),
  entry('pool', '20', '2:9'),
  entry('same', '1'),
];
const rows = comparedRows(
  compareEntries(staging, production),
  { own: [], secret: [] },
  { own: [{ value: 'db/url', from: 'shop' }], secret: [] },
);

describe('bringing over', () => {
  test('is bound to what was shown, and deletes what the other side does not have', () => {
    expect(promotionOperations(rows)).toEqual([
      { op: 'put', key: 'api/token', value: 'a', type: 'text', ifMatch: '2:6' },
      { op: 'put', key: 'db/url', value: 'staging', type: 'text', ifMatch: '2:7' },
      { op: 'put', key: 'new', value: 'x', type: 'text', ifNoneMatch: '*' },
      { op: 'delete', key: 'old', ifMatch: '2:8' },
      { op: 'put', key: 'pool', value: '40', type: 'text', ifMatch: '2:9' },
    ]);
  });

  test('takes no deletions, no secrets and nothing that differs on purpose, unless they are named', () => {
    expect(rows.filter(isChosenWithAll).map(({ key }) => key)).toEqual(['new', 'pool']);
    expect(countStates(rows)).toEqual({ value: 2, type: 0, 'only-left': 1, 'only-right': 1, own: 1 });
  });
});

test('an environment-specific key still counts if it is missing or has another type', () => {
  const policy = { own: [{ value: '*/url', from: '' }], secret: [] };
  const compared = compareEntries([entry('a/url', '1'), entry('b/url', '1')], [{ ...entry('b/url', '2'), type: 'number' }]);
  expect(comparedRows(compared, policy, policy).map(isChosenWithAll)).toEqual([true, true]);
});

test.each([
  ['shop/staging', { from: 'shop/staging', to: 'shop/prod' }],
  ['shop/prod', { from: 'shop/staging', to: 'shop/prod' }],
  ['shop/dev', { from: 'shop/dev', to: 'shop/staging' }],
  ['web', null],
])('%s is compared with its neighbour', (namespace, partners) => {
  expect(partnersOf(namespace, ['shop/dev', 'shop/prod', 'shop/prod/eu', 'shop/staging', 'web'])).toEqual(partners);
});
