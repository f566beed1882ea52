/** Conclusions from the status of a cluster that nodes, CLI and console share. */
import type { Reason } from './cluster.ts';

/** Election timeouts for which a read replica counts as current. It asks the leader once in each. */
export const READ_REPLICA_FRESH_TIMEOUTS = 3;

/** Names of the nodes whose storage is full. */
export function fullNodes(reasons: readonly Reason[]): ReadonlySet<string> {
  return new Set(reasons.flatMap(({ code, node }) => (code === 'storage-full' && node !== undefined ? [node] : [])));
}

/** The number of failures that a cluster tolerates, in words: "1 node failure". */
export function nodeFailures(count: number): string {
  return count === 1 ? '1 node failure' : `${count === 0 ? 'no' : count} node failures`;
}

/** Names of the nodes that lack an encryption key in use. They vote, but serve no values. */
export function keylessNodes(reasons: readonly Reason[]): ReadonlySet<string> {
  return new Set(reasons.flatMap(({ code, node }) => (code === 'encryption-key-missing' && node !== undefined ? [node] : [])));
}
