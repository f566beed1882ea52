import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import { summarize } from '../live/cluster-summary.ts';

/** Returns why a cluster that is unavailable as a whole accepts no writes. */
export function causeOf({ cluster, nodes }: ClusterStatus): string {
  const other = cluster.reasons.find(({ code }) => /^(?:store-|writes-stalled|storage-full|encryption-key-missing)/.test(code));
  if (other !== undefined && !cluster.reasons.some(({ code }) => code === 'no-leader')) return other.text;
  const voters = nodes.filter(({ readReplica }) => readReplica !== true);
  const silent = voters.filter(({ state }) => state === 'suspect' || state === 'unreachable').length;
  return 2 * silent >= voters.length ? `${silent} of ${voters.length} nodes are unreachable` : 'the cluster has no leader';
}

/** Returns what cannot be saved, and why; null if the cluster is available. */
export function outageText(status: ClusterStatus): string | null {
  if (status.cluster.verdict !== 'unavailable') return null;
  const down = summarize(status).leaderless;
  return down.length === 0
    ? `Cannot save: ${causeOf(status)}`
    : `Cannot save in ${down.length === 1 ? 'group' : 'groups'} ${down.join(', ')}: no leader`;
}
