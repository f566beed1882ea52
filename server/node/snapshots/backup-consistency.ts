/** Decides whether copies of this node's group states, made one after the other, can be restored together. */
import type { Registry } from '../../shards/registry.ts';

/** Facts that are compared before and after the states are copied. */
export interface BackupConsistency {
  /** Registry epoch. If it rises while states are copied, the copies may not fit together. */
  readonly epoch: number;
  /** Groups without a readable state on this node. A backup without them would lose their data. */
  readonly missing: readonly string[];
  /**
   * Whether a move is running, or a replica of this node has not applied a finished one. The rows of such a move could be missing from
   * every copy, or be in two.
   */
  readonly moving: boolean;
  /** Differs between two moments if a group has erased the values of a purge in between. */
  readonly purges: string;
}

/**
 * @param registry as applied here; null if it has never changed
 * @param appliedIndexOf returns the applied index of this node's replica of a group; null if nothing can be read
 * @param purges as in the result
 */
export function backupConsistency(
  registry: Registry | null,
  appliedIndexOf: (group: string) => number | null,
  purges: string,
): BackupConsistency {
  if (registry === null) return { epoch: 0, missing: [], moving: false, purges };
  const groups = registry.groups.filter(({ state }) => state !== 'retired').map(({ id }) => id);
  const lacks = (group: string, index: number): boolean => groups.includes(group) && (appliedIndexOf(group) ?? 0) < index;
  const isBehind = registry.ledger.some((row) => lacks(row.to, row.toStartIndex) || lacks(row.from, row.fromFinalIndex));
  return {
    epoch: registry.epoch,
    missing: groups.filter((group) => appliedIndexOf(group) === null),
    moving: isBehind || registry.moves.some(({ phase }) => phase === 'announced'),
    purges,
  };
}
