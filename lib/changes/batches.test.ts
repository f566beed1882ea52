import { expect, test } from 'vitest';
import { inBatches } from './batches.ts';

test('operations go into batches that the API takes', () => {
  const operations = Array.from({ length: 300 }, (_, at) => ({ op: 'delete' as const, key: `k${at}` }));
  expect(inBatches(operations).map(({ length }) => length)).toEqual([128, 128, 44]);
  const large = Array.from({ length: 5 }, (_, at) => ({ op: 'put' as const, key: `k${at}`, value: 'é'.repeat(600_000) }));
  expect(inBatches(large).map(({ length }) => length)).toEqual([3, 2]);
  expect(inBatches([])).toEqual([]);
});
