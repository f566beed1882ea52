import { setImmediate as iteration } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { ACCEPTS_MAX, AcceptFirst } from './accept-first.ts';

test('requests wait while each iteration accepts a connection, and then run in order', async () => {
  const accepting = new AcceptFirst();
  const served: number[] = [];
  accepting.run(() => served.push(0));
  for (const request of [1, 2, 3]) {
    accepting.accepted();
    accepting.run(() => served.push(request));
    await iteration();
  }
  expect(served).toEqual([0]);
  await iteration();
  expect(served).toEqual([0, 1, 2, 3]);
});

test('an endless stream of connections does not starve requests', async () => {
  const accepting = new AcceptFirst();
  let served = 0;
  for (let connections = 0; connections < 2 * ACCEPTS_MAX; connections += 1) {
    accepting.accepted();
    accepting.run(() => (served += 1));
    await iteration();
  }
  expect(served).toBe(2 * ACCEPTS_MAX);
});
