import { expect, test } from 'vitest';
import { ApplyPace } from './apply-pace.ts';

/** An `ApplyPace` on a fake clock. */
function paced() {
  const timers = new Map<() => void, number>();
  let nowMs = 0;
  let wakes = 0;
  const runtime = {
    monotonicMs: () => nowMs,
    after: (delayMs: number, run: () => void) => {
      timers.set(run, nowMs + delayMs);
      return () => void timers.delete(run);
    },
  };
  const pace = new ApplyPace(runtime, () => void (wakes += 1));
  const turn = (ms: number): void => {
    nowMs = ms;
    for (const [run, dueMs] of timers)
      if (dueMs <= ms) {
        timers.delete(run);
        run();
      }
  };
  return { pace, turn, timers, wakes: () => wakes };
}

test('the first entry after a pause is applied at once, and the next ones wait until more have come', () => {
  const { pace, turn, wakes } = paced();
  expect(pace.shouldDelay(1)).toBe(false);
  turn(2);
  expect([pace.shouldDelay(1), pace.delaying]).toEqual([true, true]);
  turn(9);
  expect([pace.shouldDelay(2), wakes()]).toEqual([true, 0]);
  turn(10);
  expect([wakes(), pace.delaying, pace.shouldDelay(2)]).toEqual([1, false, false]);
});

test('a large backlog is applied at once, with the entries that were delayed', () => {
  const { pace, turn, timers } = paced();
  pace.shouldDelay(1);
  turn(1);
  expect(pace.shouldDelay(63)).toBe(true);
  expect([pace.shouldDelay(64), pace.delaying, timers.size]).toEqual([false, false, 0]);
});

test('after a request has waited, nothing is delayed for a second', () => {
  const { pace, turn } = paced();
  pace.noteWaiter();
  turn(998);
  pace.shouldDelay(1);
  turn(999);
  expect(pace.shouldDelay(1)).toBe(false);
  turn(1_000);
  expect(pace.shouldDelay(1)).toBe(true);
});
