import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { loadWithRetry } from './lazy-part.ts';
import { isAnyMissing, listenToMissing, loadMissing, reportMissing } from './missing-parts.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

test('a part that cannot be loaded is reported until an automatic or manual retry succeeds', async () => {
  const reports: boolean[] = [];
  const stop = listenToMissing(() => reports.push(isAnyMissing()));
  let works = false;
  const load = vi.fn<() => Promise<string>>(() => (works ? Promise.resolve('part') : Promise.reject(new Error('gone'))));
  const coming = loadWithRetry(load, reportMissing);
  await vi.advanceTimersByTimeAsync(0);
  expect([load.mock.calls.length, isAnyMissing()]).toEqual([1, true]);
  await vi.advanceTimersByTimeAsync(2000);
  expect([load.mock.calls.length, isAnyMissing()]).toEqual([2, true]);
  works = true;
  loadMissing();
  expect(await coming).toBe('part');
  expect([load.mock.calls.length, reports]).toEqual([3, [true, false]]);
  stop();
});
