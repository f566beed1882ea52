import type { CoreClient } from '../../../lib/client/core-client.ts';
import type { ReadOptions } from '../../../lib/client/types.ts';

/**
 * How queries read: the client, and options such as mode, node and maximum wait. Server and browser each have their own instance and share
 * the queries.
 */
export interface ConsoleApi {
  readonly client: CoreClient;
  /**
   * Returns the options of one read.
   *
   * @param failures how often this read has waited for the node in vain; null to have the leader serve it instead of waiting
   */
  readonly options: (failures: number | null) => ReadOptions;
}

/** Options of a read that a write is based on. A node that is behind forwards it to the leader. */
export const LATEST = { consistency: 'linearizable' } as const;
