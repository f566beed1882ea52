import { expect, test } from 'vitest';
import { RunningTime } from './running-time.ts';

test.for([
  ['regular and late ticks', [250, 500, 1000], 100, 1200, 1100],
  ['a pause', [250, 9000, 9250], 0, 9300, 1050],
  ['a pause that no tick has followed yet', [250], 0, 9000, 750],
  ['two pauses', [5000, 9000], 0, 9000, 1000],
  ['a pause before the start', [9000, 9250], 9100, 9300, 200],
  ['a start during a pause', [9000], 8000, 9100, 100],
  ['a start during a pause that no tick has followed yet', [], 8000, 9000, 0],
] as const)('running time with %s', ([, ticks, startMs, nowMs, expected]) => {
  const time = new RunningTime(0);
  for (const atMs of ticks) time.tick(atMs);
  expect(time.since(startMs, nowMs)).toBe(expected);
});

test('a thread that is always late still gains running time', () => {
  const time = new RunningTime(0);
  for (let second = 1; second <= 1000; second++) time.tick(1000 * second);
  expect([time.since(990_000, 1e6), time.since(0, 1e6) >= 500_000]).toEqual([5000, true]);
});
