import type { BatchOperation } from '../contract/schemas/entries.ts';

/**
 * Limits of the API for one batch. They are the same as in `lib/contract/schemas/common.ts`, which browsers do not load because it imports
 * zod.
 */
const OPERATIONS_MAX = 128;
const BYTES_MAX = 4 * 1024 * 1024;

const encoder = new TextEncoder();

/** Returns the bytes that count against the limit. The request body, with its JSON escapes, may be twice as large. */
function bytesOf(operation: BatchOperation): number {
  const plain = encoder.encode(operation.key).length + (operation.op === 'put' ? encoder.encode(operation.value).length : 0);
  return Math.max(plain, encoder.encode(JSON.stringify(operation)).length / 2);
}

export function fitsInBatch(operation: BatchOperation): boolean {
  return bytesOf(operation) <= BYTES_MAX;
}

/**
 * Divides operations into as few batches as the API allows, without changing their order. An operation that is too large gets its own
 * batch, so that the API can refuse it.
 */
export function inBatches(operations: readonly BatchOperation[]): readonly (readonly BatchOperation[])[] {
  const batches: BatchOperation[][] = [];
  let bytes = 0;
  for (const operation of operations) {
    const size = bytesOf(operation);
    const last = batches.at(-1);
    if (last === undefined || last.length === OPERATIONS_MAX || bytes + size > BYTES_MAX) {
      batches.push([operation]);
      bytes = size;
    } else {
      last.push(operation);
      bytes += size;
    }
  }
  return batches;
}
