import { PassThrough } from 'node:stream';
import { setImmediate as iteration } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { ACCEPTS_MAX, RequestBatches } from './request-batches.ts';

const CONNECTION = new PassThrough();

test('requests wait while each iteration accepts a connection, and then run in order', async () => {
  const batches = new RequestBatches();
  const served: number[] = [];
  batches.add(CONNECTION, () => served.push(0));
  await iteration();
  for (const request of [1, 2, 3]) {
    batches.accepted();
    batches.add(CONNECTION, () => served.push(request));
    await iteration();
  }
  expect([served, CONNECTION.isPaused()]).toEqual([[0], true]);
  await iteration();
  expect([served, CONNECTION.isPaused()]).toEqual([[0, 1, 2, 3], false]);
});

test('an endless stream of connections does not starve requests', async () => {
  const batches = new RequestBatches();
  batches.add(CONNECTION, () => undefined);
  await iteration();
  let served = 0;
  for (let connections = 0; connections < 2 * ACCEPTS_MAX; connections += 1) {
    batches.accepted();
    batches.add(CONNECTION, () => (served += 1));
    await iteration();
  }
  expect(served).toBe(2 * ACCEPTS_MAX);
});
