import { expect, test } from 'vitest';
import { NodeClock } from './node-clock.ts';

/** A clock whose last process had reserved the time up to `reservedMs`. */
function clockAt(startMs: number, reservedMs = 0) {
  let wallMs = startMs;
  const clock = new NodeClock({ ms: reservedMs, save: () => undefined }, () => wallMs);
  return { clock, turn: (ms: number) => void (wallMs = ms) };
}

test('a clock that stays ahead is reported after two seconds, and no longer once it is near', () => {
  const { clock, turn } = clockAt(10_000);
  for (let ms = 10_000; ms <= 12_000; ms += 100) {
    turn(ms);
    clock.merge({ ms: ms + 800, counter: 0 });
    expect(clock.aheadMs).toBe(0);
  }
  turn(12_100);
  clock.merge({ ms: 12_900, counter: 0 });
  expect(clock.aheadMs).toBe(800);
  turn(12_500);
  expect(clock.aheadMs).toBe(0);
});

test('a restart, after which stamps begin at the end of the reserved time, is no clock that is ahead', () => {
  const restarted = clockAt(10_000, 11_990);
  const other = clockAt(10_000);
  for (let ms = 10_000; ms <= 15_000; ms += 100) {
    restarted.turn(ms);
    other.turn(ms);
    other.clock.merge(restarted.clock.hybrid.stamp(ms));
    expect([restarted.clock.aheadMs, other.clock.aheadMs]).toEqual([0, 0]);
  }
});

test('a wall clock that was set back shows the others ahead', () => {
  const { clock, turn } = clockAt(100_000);
  clock.merge({ ms: 100_000, counter: 0 });
  turn(90_000);
  expect(clock.aheadMs).toBe(0);
  turn(92_001);
  expect(clock.aheadMs).toBe(7_999);
});
