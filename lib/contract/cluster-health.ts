/** Conclusions from the status of a cluster that nodes, CLI and console share. */
import type { Reason } from './cluster.ts';

/** Election timeouts for which a read replica counts as current. It polls the leader once per timeout. */
export const READ_REPLICA_FRESH_TIMEOUTS = 3;

/** Time for which a node still reports `overloaded` after it has recovered. It covers the longest pause of a client between two attempts. */
export const OVERLOAD_LINGER_MS = 30_000;

function nodesWith(reasonCode: string, reasons: readonly Reason[]): ReadonlySet<string> {
  return new Set(reasons.flatMap(({ code, node }) => (code === reasonCode && node !== undefined ? [node] : [])));
}

/** Names of the nodes that have committed entries to apply, and make no progress. */
export function stalledNodes(reasons: readonly Reason[]): ReadonlySet<string> {
  return nodesWith('apply-stalled', reasons);
}

/** Names of the nodes whose storage is full. */
export function fullNodes(reasons: readonly Reason[]): ReadonlySet<string> {
  return nodesWith('storage-full', reasons);
}

/** Names of the nodes that shed or delay new connections, or have lately. */
export function overloadedNodes(reasons: readonly Reason[]): ReadonlySet<string> {
  return nodesWith('overloaded', reasons);
}

/** Whether a reason is about the work of users, and says nothing about the nodes. */
export function isAboutUsage({ code }: Reason): boolean {
  return /^(?:webhook|rollout|upgrade)-/.test(code);
}

/** The number of failures that a cluster tolerates, in words: "1 node failure". */
export function nodeFailuresText(count: number): string {
  return count === 1 ? '1 node failure' : `${count === 0 ? 'no' : count} node failures`;
}

/** Names of the nodes that lack an encryption key in use. They vote, but serve no values. */
export function keylessNodes(reasons: readonly Reason[]): ReadonlySet<string> {
  return nodesWith('encryption-key-missing', reasons);
}

/** Names of the nodes whose release needs a higher command level than the cluster has. They vote, but serve no requests. */
export function belowFloorNodes(reasons: readonly Reason[]): ReadonlySet<string> {
  return nodesWith('level-too-low', reasons);
}

/** Names of the nodes that have stopped serving for good, because their data is no longer that of their cluster. */
export function abandonedNodes(reasons: readonly Reason[]): ReadonlySet<string> {
  return new Set([...nodesWith('accidental-cluster', reasons), ...nodesWith('log-replaced', reasons)]);
}
