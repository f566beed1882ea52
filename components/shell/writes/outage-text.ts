import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import { summarize } from '../live/cluster-summary.ts';

/** Returns why a cluster that is unavailable as a whole accepts no writes. */
export function outageCause({ cluster, nodes }: ClusterStatus): string {
  const storageReason = cluster.reasons.find(({ code }) => /^(?:store-|writes-stalled|storage-full|encryption-key-missing)/.test(code));
  if (storageReason !== undefined && !cluster.reasons.some(({ code }) => code === 'no-leader')) return storageReason.text;
  const voters = nodes.filter(({ readReplica }) => readReplica !== true);
  const silentCount = voters.filter(({ state }) => state === 'suspect' || state === 'unreachable').length;
  return 2 * silentCount >= voters.length ? `${silentCount} of ${voters.length} nodes are unreachable` : 'the cluster has no leader';
}

/** Returns what cannot be saved, and why; null if the cluster is available. */
export function outageText(status: ClusterStatus): string | null {
  if (status.cluster.verdict !== 'unavailable') return null;
  const leaderlessGroups = summarize(status).leaderless;
  return leaderlessGroups.length === 0
    ? `Cannot save: ${outageCause(status)}`
    : `Cannot save in ${leaderlessGroups.length === 1 ? 'group' : 'groups'} ${leaderlessGroups.join(', ')}: no leader`;
}
