import { afterEach, expect, test, vi } from 'vitest';
import { JobScheduler } from './scheduler.ts';

afterEach(() => void vi.useRealTimers());

/** A loop whose driver counts its rounds, and a function that reports a write to `default`. */
function running({ isLeft = false, leads = true } = {}) {
  vi.useFakeTimers();
  const listeners = new Set<(appliedIndex: number) => void>();
  const commonListeners = new Set<() => void>();
  let rounds = 0;
  const engine = {
    onCommonApplied: (_group: string, listener: () => void) => {
      commonListeners.add(listener);
      return () => void commonListeners.delete(listener);
    },
    onApplied: (_group: string, listener: (appliedIndex: number) => void) => {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
  const driver = {
    leads: () => leads,
    step: async () => {
      rounds += 1;
      return isLeft;
    },
  };
  const loop = new JobScheduler(engine, driver, (error) => expect.unreachable(String(error)));
  loop.start();
  return { loop, listeners, commonListeners, rounds: () => rounds, write: () => [...listeners].forEach((listener) => listener(1)) };
}

test('an idle job runs soon after any command but a plain write, and once a second without one', async () => {
  const { rounds, write, commonListeners } = running();
  await vi.advanceTimersByTimeAsync(50);
  expect(rounds()).toBe(1);
  write();
  await vi.advanceTimersByTimeAsync(900);
  expect(rounds()).toBe(1);
  for (const listener of commonListeners) listener();
  await vi.advanceTimersByTimeAsync(50);
  expect(rounds()).toBe(2);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(rounds()).toBe(3);
});

test('writes that never pause neither delay the next round nor wake the thread each time', async () => {
  const { rounds, write, listeners } = running({ isLeft: true });
  let notified = 0;
  for (let ms = 0; ms < 1_000; ms += 2) {
    notified += listeners.size;
    write();
    await vi.advanceTimersByTimeAsync(2);
  }
  expect(rounds()).toBe(20);
  expect(notified).toBeLessThanOrEqual(21);
});

test('after it has stopped, it neither listens nor makes a round', async () => {
  const { loop, rounds, write, listeners } = running({ isLeft: true });
  await vi.advanceTimersByTimeAsync(50);
  loop.stop();
  expect(listeners.size).toBe(0);
  write();
  await vi.advanceTimersByTimeAsync(5_000);
  expect(rounds()).toBe(1);
});

test('a node that does not lead is notified of no write, and checks once a second whether it leads now', async () => {
  const { rounds, listeners, commonListeners } = running({ leads: false });
  await vi.advanceTimersByTimeAsync(3_100);
  expect(listeners.size + commonListeners.size).toBe(0);
  expect(rounds()).toBe(4);
});

test('a failure that repeats is reported once, and again after a round without one', async () => {
  vi.useFakeTimers();
  const reported: string[] = [];
  let failure: string | null = 'disk full';
  const step = async (): Promise<boolean> => {
    if (failure !== null) throw new Error(failure);
    return false;
  };
  const loop = new JobScheduler(
    { onApplied: () => () => {}, onCommonApplied: () => () => {} },
    { leads: () => true, step },
    (error) => void reported.push(String(error)),
  );
  loop.start();
  await vi.advanceTimersByTimeAsync(10_000);
  expect(reported).toEqual(['Error: disk full']);
  failure = null;
  await vi.advanceTimersByTimeAsync(2_000);
  failure = 'disk full';
  await vi.advanceTimersByTimeAsync(2_000);
  expect(reported).toHaveLength(2);
  loop.stop();
});
