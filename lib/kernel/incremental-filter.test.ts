import { expect, test, vi } from 'vitest';
import { incrementalFilter } from './incremental-filter.ts';

const isOdd = (number: number) => number % 2 === 1;

test('tests each item of a growing list once, and keeps the result while nothing new matches', () => {
  const matches = vi.fn<typeof isOdd>(isOdd);
  const filter = incrementalFilter(matches);
  const first = filter([1, 2]);
  expect(filter([1, 2, 4])).toBe(first);
  expect(filter([1, 2, 4, 5])).toEqual([1, 5]);
  expect(first).toEqual([1]);
  expect(matches).toHaveBeenCalledTimes(4);
});

test('agrees with a plain filter after any other list', () => {
  const lists = [[], [1], [2], [1, 2], [1, 3], [3, 1], [1, 2, 3], [1, 5, 3]];
  const filter = incrementalFilter(isOdd);
  for (const before of lists)
    for (const list of lists) {
      filter(before);
      expect(filter(list)).toEqual(list.filter(isOdd));
    }
});
