/** Status reasons about read replicas that serve old values. */
import { READ_REPLICA_FRESH_TIMEOUTS } from '../../lib/contract/cluster-health.ts';
import type { GroupStatus, NodeRow, Reason, ReplicaRow } from '../../lib/contract/cluster.ts';
import { durationText } from '../../lib/kernel/duration-text.ts';

function ageOfValues(rows: readonly ReplicaRow[]): string {
  const ageMs = Math.max(...rows.map(({ lastContactMs }) => lastContactMs ?? Infinity));
  return Number.isFinite(ageMs) ? `its values are ${durationText(ageMs)} old` : 'its values are from before its start';
}

/** The reason of a reporting read replica to which no voter responds; null for any other node. */
export function cutOffReason(self: string, nodes: readonly NodeRow[], groups: readonly GroupStatus[]): Reason | null {
  const rows = groups.flatMap(({ members }) => members.filter(({ node, role }) => node === self && role === 'read-replica'));
  const reachesVoter = groups.some(({ members }) => members.some(({ role, ageMs }) => role !== 'read-replica' && ageMs === 0));
  if (rows.length === 0 || reachesVoter) return null;
  const voters = nodes.flatMap(({ id, readReplica }) => (readReplica === true ? [] : id));
  return {
    code: 'read-replica-cut-off',
    node: self,
    text: `The read replica ${self} is cut off: ${ageOfValues(rows)}.`,
    help: `Check its link to the peer ports of ${voters.join(', ')}. It catches up automatically.`,
  };
}

/** Without a leader, only the reporting node is named: the staleness of the others follows from `no-leader`. */
export function staleReasons({ id, leader, members }: GroupStatus, self: string, electionTimeoutMs: number): readonly Reason[] {
  const freshMs = READ_REPLICA_FRESH_TIMEOUTS * electionTimeoutMs;
  return members
    .filter(({ role, ageMs, lastContactMs }) => role === 'read-replica' && ageMs === 0 && (lastContactMs ?? Infinity) > freshMs)
    .filter(({ node }) => leader !== null || node === self)
    .map((row) => ({
      code: 'read-replica-stale',
      node: row.node,
      group: id,
      text: `The read replica ${row.node} is behind in group ${id}: ${ageOfValues([row])}.`,
      help: 'It marks its responses as stale, and catches up automatically. If this lasts, check its link to the leader, and its disk.',
    }));
}
