import { BATCH_BYTES_MAX, BATCH_OPERATIONS_MAX_V06 } from '../contract/batch-limits.ts';
import type { BatchOperation } from '../contract/schemas/entries.ts';
import type { Capabilities } from './capabilities.ts';

export type BatchLimits = Pick<Capabilities, 'batchOperationsMax' | 'logBytesMax'>;

const encoder = new TextEncoder();

/** Returns the bytes that count against the limit. The request body, with its JSON escapes, may be twice as large. */
function bytesOf(operation: BatchOperation): number {
  const plain = encoder.encode(operation.key).length + (operation.op === 'put' ? encoder.encode(operation.value).length : 0);
  return Math.max(plain, encoder.encode(JSON.stringify(operation)).length / 2);
}

function logBytesOf({
  key,
  value = '',
  description = '',
}: {
  readonly key: string;
  readonly value?: string;
  readonly description?: string | undefined;
}): number {
  return encoder.encode(key + value + description).length;
}

export function fitsInBatch(operation: BatchOperation): boolean {
  return bytesOf(operation) <= BATCH_BYTES_MAX;
}

/**
 * Divides operations into as few batches as the API allows, without changing their order. An operation that is too large gets its own
 * batch, so that the API can refuse it.
 */
export function inBatches(
  operations: readonly BatchOperation[],
  { batchOperationsMax, logBytesMax = Infinity }: BatchLimits,
): readonly (readonly BatchOperation[])[] {
  const batches: BatchOperation[][] = [];
  let [bytes, logBytes] = [0, 0];
  for (const operation of operations) {
    const size = bytesOf(operation);
    const last = batches.at(-1);
    const logSize = logBytesMax === Infinity ? 0 : logBytesOf(operation);
    // The log's limit is a cautious estimate, so it does not divide a batch that every release sends whole.
    const fillsLog = (last?.length ?? 0) >= BATCH_OPERATIONS_MAX_V06 && logBytes + logSize > logBytesMax;
    if (last === undefined || last.length === batchOperationsMax || fillsLog || bytes + size > BATCH_BYTES_MAX) {
      batches.push([operation]);
      [bytes, logBytes] = [size, logSize];
    } else {
      last.push(operation);
      bytes += size;
      logBytes += logSize;
    }
  }
  return batches;
}
