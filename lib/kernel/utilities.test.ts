import { expect, test } from 'vitest';
import { backoffMs } from './backoff.ts';
import { mapConcurrently } from './concurrently.ts';
import { editDistance } from './edit-distance.ts';
import { groupBy } from './group-by.ts';
import { joinTruncated, truncateList } from './truncate.ts';

test('a backoff doubles up to its maximum, however many retries there were', () => {
  expect([0, 1, 2, 3, 5000].map((retry) => backoffMs(retry, 50, 300))).toEqual([50, 100, 200, 300, 300]);
  expect(backoffMs(5000, 0, 300)).toBe(0);
});

test.each([
  ['port', 'port', 0],
  ['', 'port', 4],
  ['prt', 'port', 1],
  ['sort', 'port', 1],
  ['prot', 'port', 1],
  ['kitten', 'sitting', 3],
])('the edit distance of %j and %j is %i', (a, b, distance) => {
  expect([editDistance(a, b), editDistance(b, a)]).toEqual([distance, distance]);
});

test('groups keep the order of first appearance', () => {
  expect([...groupBy(new Set([3, 2, 5]), (number) => number % 2)]).toEqual([
    [1, [3, 5]],
    [0, [2]],
  ]);
});

test('a long list names its first items and counts the rest', () => {
  const names = ['a', 'b', 'c'];
  expect([2, 3, 4].map((shownMax) => joinTruncated(names, shownMax))).toEqual(['a, b and 1 more', 'a, b, c', 'a, b, c']);
  expect(joinTruncated(names, 3, 10)).toBe('a, b, c and 7 more');
  expect([truncateList(names, 1), truncateList(names, 3)]).toEqual([['a', 'and 2 more'], names]);
});

test('concurrent work stays within its limit, and returns results in the order of the items', async () => {
  const finish = new Map<string, () => void>();
  const results = mapConcurrently(['a', 'b', 'c'], 2, async (item) => {
    await new Promise<void>((resolve) => void finish.set(item, resolve));
    return item.toUpperCase();
  });
  expect([...finish.keys()]).toEqual(['a', 'b']);
  finish.get('b')?.();
  await expect.poll(() => finish.has('c')).toBe(true);
  finish.get('c')?.();
  finish.get('a')?.();
  expect(await results).toEqual(['A', 'B', 'C']);
});

test('after a failure, running work ends and no more is started', async () => {
  const ended: number[] = [];
  const work = async (item: number): Promise<void> => {
    if (item === 1) throw new Error('failed');
    await new Promise(setImmediate);
    ended.push(item);
  };
  await expect(mapConcurrently([1, 2, 3], 2, work)).rejects.toThrow('failed');
  expect(ended).toEqual([2]);
});
