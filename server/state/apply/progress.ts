/** What a state knows of its own progress. */
import type { meta } from '../schema.ts';
import type { Stamp } from '../types.ts';

/**
 * The row of `meta` in memory. It is read when the state is opened, and written at the end of each `apply`. Fields are named after the
 * columns, so `guard` is the rules epoch.
 */
export interface Progress extends Omit<typeof meta.$inferSelect, 'id' | 'stampMs' | 'stampCounter' | 'stampNode'> {
  /** Greatest applied stamp; null before the first command. */
  stamp: Stamp | null;
}

/** Makes the progress of a state from its row in `meta`. */
export function readProgress({ id: _id, stampMs, stampCounter, stampNode, ...numbers }: typeof meta.$inferSelect): Progress {
  const isStamped = stampMs !== null && stampCounter !== null && stampNode !== null;
  return { ...numbers, stamp: isStamped ? { ms: stampMs, counter: stampCounter, node: stampNode } : null };
}
