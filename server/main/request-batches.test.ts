import { PassThrough } from 'node:stream';
import { setImmediate as iteration } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { ACCEPTS_MAX, RequestBatches, STREAM_STARTS_MAX } from './request-batches.ts';

const CONNECTION = new PassThrough();

test('requests wait while each iteration accepts a connection, and then run in order', async () => {
  const batches = new RequestBatches();
  const served: number[] = [];
  batches.add(CONNECTION, () => served.push(0));
  await iteration();
  for (const request of [1, 2, 3]) {
    batches.countConnection();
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
    batches.countConnection();
    batches.add(CONNECTION, () => (served += 1));
    await iteration();
  }
  expect(served).toBe(2 * ACCEPTS_MAX);
});

test('a burst of streams starts in order, a few in each iteration, and a request does not wait for it', async () => {
  const batches = new RequestBatches();
  const served: (number | 'request')[] = [];
  const streams = Array.from({ length: 3 * STREAM_STARTS_MAX }, (_, n) => n);
  batches.addStream(new PassThrough().destroy(), () => served.push(-1));
  for (const n of streams) batches.addStream(new PassThrough(), () => served.push(n));
  await iteration();
  expect(served).toEqual(streams.slice(0, STREAM_STARTS_MAX));
  batches.add(CONNECTION, () => served.push('request'));
  await iteration();
  await iteration();
  expect(served).toEqual(streams.toSpliced(STREAM_STARTS_MAX, 0, -1).map((n) => (n === -1 ? 'request' : n)));
});

test('an endless stream of connections does not starve event streams', async () => {
  const batches = new RequestBatches();
  let served = 0;
  for (let connections = 0; connections < ACCEPTS_MAX; connections += 1) {
    batches.countConnection();
    batches.addStream(new PassThrough(), () => (served += 1));
    await iteration();
  }
  expect(served).toBe(STREAM_STARTS_MAX);
});

test('streams that one connection pipelines do not pile up ahead of others', async () => {
  const batches = new RequestBatches();
  let served = 0;
  for (let n = 0; n < 10 * STREAM_STARTS_MAX; n += 1) batches.addStream(CONNECTION, () => (served += 1));
  batches.addStream(new PassThrough(), () => (served += 1));
  await iteration();
  expect(served).toBe(10 * STREAM_STARTS_MAX + 1);
});
