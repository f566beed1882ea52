import type { ConfmanClient } from '../../../lib/client/create-client.ts';
import type { ReadOptions } from '../../../lib/client/types.ts';

/**
 * How queries read: the client, and options such as mode, node and maximum wait. Server and browser each have their own reader and share
 * the queries.
 */
export interface Reader {
  readonly client: ConfmanClient;
  /**
   * Returns the options of one read.
   *
   * @param failures how often this read has failed already; null if it is not retried
   */
  readonly options: (failures: number | null) => ReadOptions;
}

/** Options of a read that a write is based on. */
export const LATEST = { consistency: 'linearizable', onTimeout: 'forward' } as const;
