import { expect, test } from 'vitest';
import type { NodeServices } from '../node-services.ts';
import { backupBarrier } from './backup-barrier.ts';

type Outcome = Parameters<Parameters<NodeServices['readIndex']>[1]['settle']>[0];

/** Runs the barrier on a replica that applies one entry per wait, up to `reachable`, and returns the index at which it ends. */
async function reached(outcome: Outcome, atLeast: number, reachable = Infinity, signal = new AbortController().signal): Promise<number> {
  let [applied, nowMs] = [0, 0];
  const barrier = backupBarrier({ readIndex: (_, { settle }) => settle(outcome) }, () => applied, {
    monotonicMs: () => nowMs,
    after: (ms, callback) => {
      nowMs += ms;
      applied = Math.min(reachable, applied + 1);
      queueMicrotask(callback);
      return () => undefined;
    },
  });
  await barrier('pay', atLeast, signal);
  return applied;
}

test('a lagging replica reaches both the read index and the given index', async () => {
  expect([await reached({ kind: 'ok', index: 7, term: 1 }, 3), await reached({ kind: 'ok', index: 7, term: 1 }, 9)]).toEqual([7, 9]);
});

test('without a leader it still reaches the given index', async () => {
  expect(await reached({ kind: 'no-leader' }, 3)).toBe(3);
});

test('it gives up on a replica that stays behind, and when the backup is aborted', async () => {
  expect(await reached({ kind: 'ok', index: 7, term: 1 }, 0, 2)).toBe(2);
  expect(await reached({ kind: 'ok', index: 7, term: 1 }, 0, 2, AbortSignal.abort())).toBe(0);
});
