import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { listenToClock } from './clock.ts';

beforeEach(() => {
  vi.useFakeTimers({ now: 0 });
});
afterEach(() => {
  vi.useRealTimers();
});

test('notifies all listeners of the same time together, and a new listener at once', () => {
  const received: string[] = [];
  const first = listenToClock(1000, (nowMs) => received.push(`first ${nowMs}`));
  vi.advanceTimersByTime(400);
  const second = listenToClock(1000, (nowMs) => received.push(`second ${nowMs}`));
  vi.advanceTimersByTime(600);
  expect(received).toEqual(['first 0', 'first 400', 'second 400', 'first 1000', 'second 1000']);
  first();
  vi.advanceTimersByTime(1000);
  expect(received.at(-1)).toBe('second 2000');
  second();
  expect(vi.getTimerCount()).toBe(0);
});
