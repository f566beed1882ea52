import { BATCH_BYTES_MAX, BATCH_OPERATIONS_MAX } from '../contract/batch-limits.ts';
import type { BatchOperation } from '../contract/schemas/entries.ts';

/** The limits in the `capabilities` of a session. */
export interface BatchLimits {
  readonly batchOperationsMax: number;
  /** Bytes of keys, values and descriptions that a full batch may have, if the log has room for less than the API allows. */
  readonly logBytesMax?: number | undefined;
}

/** Gives the same result throughout a change. */
export type ReadLimits = () => Promise<BatchLimits>;

/** The limits without that of the log. */
export const API_LIMITS: BatchLimits = { batchOperationsMax: BATCH_OPERATIONS_MAX };

/** The log's limit is a cautious estimate, so it does not divide a batch of up to this many operations. */
const SMALL_BATCH_OPERATIONS = 128;

const encoder = new TextEncoder();

/** A browser takes longer to allocate the bytes than to see that a text is ASCII. */
const utf8Length = (text: string): number => (/\P{ASCII}/u.test(text) ? encoder.encode(text).length : text.length);

/** Returns the bytes that count against the limit. The request body, with its JSON escapes, may be twice as large. */
function bytesOf(operation: BatchOperation): number {
  const plain = utf8Length(operation.key) + (operation.op === 'put' ? utf8Length(operation.value) : 0);
  return Math.max(plain, utf8Length(JSON.stringify(operation)) / 2);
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
  return utf8Length(key + value + description);
}

/** Returns the limits by which this number of operations is divided. A small write takes no request for that. */
export async function batchLimitsFor(count: number, readLimits: ReadLimits): Promise<BatchLimits> {
  return count > SMALL_BATCH_OPERATIONS ? readLimits() : API_LIMITS;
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
    const fillsLog = (last?.length ?? 0) >= SMALL_BATCH_OPERATIONS && logBytes + logSize > logBytesMax;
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
