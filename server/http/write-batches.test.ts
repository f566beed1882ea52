import { setImmediate } from 'node:timers/promises';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { FULL_BATCH, WAITS_MAX, WriteBatches } from './write-batches.ts';

interface Write {
  readonly came: number;
  readonly left: number;
}

/** @param arrivals number of writes in each iteration of the event loop. @returns the writes in the order in which they went on */
async function run(arrivals: readonly number[]): Promise<readonly Write[]> {
  const batches = new WriteBatches();
  const writes: Write[] = [];
  let iteration = 0;
  const write = async (came: number): Promise<void> => {
    await batches.join();
    writes.push({ came, left: iteration });
  };
  await setImmediate();
  while (iteration < arrivals.length + WAITS_MAX) {
    for (let count = arrivals[iteration] ?? 0; count > 0; count -= 1) void write(iteration);
    iteration += 1;
    await setImmediate();
  }
  return writes;
}

const departures = async (arrivals: readonly number[]): Promise<readonly number[]> => (await run(arrivals)).map(({ left }) => left);

test('a write that is alone waits for no others', async () => {
  expect(await departures([1, 0, 0, 1])).toEqual([2, 5]);
});

test('writes of several iterations go on together, except one whose connection has not been read again', async () => {
  expect(await departures([1, 1, 0, 2, 0, 1, 1])).toEqual([7, 7, 7, 7, 7, 8]);
});

test('a full batch waits for no more', async () => {
  expect(new Set(await departures([FULL_BATCH - 1, 1]))).toEqual(new Set([3]));
});

test('every write goes on in order, after at least two iterations and a bounded number', async () => {
  const count = fc.oneof(fc.nat(2), fc.nat(2), fc.nat(FULL_BATCH));
  const property = fc.asyncProperty(fc.array(count, { maxLength: 30 }), async (arrivals) => {
    const writes = await run(arrivals);
    expect(writes.map(({ came }) => came)).toEqual(arrivals.flatMap((length, came) => Array.from({ length }, () => came)));
    expect(writes.filter(({ came, left }) => left - came < 2 || left - came > WAITS_MAX)).toEqual([]);
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
