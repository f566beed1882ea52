import { expect, test } from 'vitest';
import type { ReadIndexOutcome } from '../engine/types.ts';
import { ReadIndexQueue, type PendingRead } from './read-index-queue.ts';

function pendingRead(deadlineMs = 1000): { readonly request: PendingRead; readonly outcomes: ReadIndexOutcome[] } {
  const outcomes: ReadIndexOutcome[] = [];
  return { outcomes, request: { deadlineMs, settle: (outcome) => outcomes.push(outcome) } };
}

test('shares one round among all requests of a turn', () => {
  const queue = new ReadIndexQueue();
  const [a, b] = [pendingRead(), pendingRead()];
  queue.push(a.request);
  queue.push(b.request);
  const request = queue.startRound(0) as number;
  expect(queue.startRound(0)).toBeNull();
  queue.confirmRound(request, 42, 3);
  expect([a.outcomes, b.outcomes]).toEqual([[{ kind: 'ok', index: 42, term: 3 }], [{ kind: 'ok', index: 42, term: 3 }]]);
});

test('never lets a later request into a round that has begun', () => {
  const queue = new ReadIndexQueue();
  const [a, late] = [pendingRead(), pendingRead()];
  queue.push(a.request);
  const first = queue.startRound(0) as number;
  queue.push(late.request);
  queue.confirmRound(first, 42, 3);
  expect(late.outcomes).toEqual([]);
  expect(queue.startRound(1)).not.toBe(first);
});

test('retries under a new number when a round is lost', () => {
  const queue = new ReadIndexQueue();
  const a = pendingRead();
  queue.push(a.request);
  const first = queue.startRound(0) as number;
  queue.retryRound(first);
  const second = queue.startRound(1) as number;
  expect(second).toBeGreaterThan(first);
  queue.confirmRound(first, 10, 3);
  expect(a.outcomes).toEqual([]);
  queue.confirmRound(second, 42, 3);
  expect(a.outcomes).toEqual([{ kind: 'ok', index: 42, term: 3 }]);
});

test('treats a round as lost when no response arrives in time', () => {
  const queue = new ReadIndexQueue();
  const a = pendingRead();
  queue.push(a.request);
  queue.startRound(0);
  queue.expire(99, 100, true);
  expect(queue.startRound(99)).toBeNull();
  queue.expire(100, 100, true);
  expect(queue.startRound(100)).not.toBeNull();
});

test('ends a request at its deadline, whether it was sent or not', () => {
  const queue = new ReadIndexQueue();
  const [sent, waiting, patient] = [pendingRead(10), pendingRead(10), pendingRead(1000)];
  queue.push(sent.request);
  queue.push(patient.request);
  const request = queue.startRound(0) as number;
  queue.push(waiting.request);
  queue.expire(10, 500, false);
  expect([sent.outcomes, waiting.outcomes, patient.outcomes]).toEqual([[{ kind: 'timeout' }], [{ kind: 'no-leader' }], []]);
  queue.confirmRound(request, 42, 3);
  expect(sent.outcomes).toHaveLength(1);
  expect(patient.outcomes).toEqual([{ kind: 'ok', index: 42, term: 3 }]);
});
