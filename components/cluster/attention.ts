import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import { isAboutUsage } from '../../lib/contract/cluster-health.ts';
import type { LagSample } from './lag-chart.tsx';

/** Time after which a follower that is behind gets attention. After every write, followers are a few entries behind for a moment. */
const BEHIND_MS = 2_000;

export interface Health {
  readonly status: ClusterStatus | null;
  /** Samples of the lag, the oldest first. */
  readonly samples: readonly LagSample[];
  readonly nowMs: number;
}

/** Whether the cluster has a problem that even users who only want to change a value should know about. */
export function needsAttention({ status, samples, nowMs }: Health): boolean {
  if (status === null) return false;
  if (status.cluster.verdict !== 'healthy') return true;
  // A page that was loaded while a node was behind has never seen it up to date.
  const lastCaughtUp = samples.findLast(({ lag }) => lag === 0 || lag === null) ?? samples[0];
  const currentLag = samples.at(-1)?.lag ?? 0;
  return currentLag > 0 && lastCaughtUp !== undefined && nowMs - lastCaughtUp.atMs > BEHIND_MS;
}

/** Whether the lag of one node is all that is wrong with the cluster. */
export function isOnlyLagOf(id: string, { cluster, groups }: ClusterStatus): boolean {
  return (
    cluster.verdict !== 'unavailable' &&
    cluster.reasons
      .filter((reason) => !isAboutUsage(reason))
      .every(({ code, node }) => node === id && /apply-stalled|replica-stale/.test(code)) &&
    groups.every(({ members }) => members.every(({ node, lagMs }) => node === id || (lagMs ?? 0) <= BEHIND_MS))
  );
}
