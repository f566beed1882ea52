/** Helpers for a cluster of real processes that may be killed, like those of the fault tests, and for the metrics of its nodes. */
import type { RealCluster } from '../../e2e/cluster/cluster.ts';
import type { NodeProcess } from '../../e2e/cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';
import type { RequestPlan } from '../load/plan.ts';
import { ENTRY_PATH, VALUE } from '../payload.ts';
import { metricOf } from './metrics.ts';

const KEYS_MAX = 10_000_000;
const MINUTES_MAX = 10;

/** Figures that show whether a node took part in an election. */
export interface ElectionStats {
  readonly term: number;
  readonly elections: number;
}

export async function metricsOf(cluster: RealCluster, node: NodeProcess): Promise<string> {
  return (await cluster.api(node, '/metrics')).text;
}

export async function electionStatsOf(cluster: RealCluster, node: NodeProcess): Promise<ElectionStats> {
  const text = await metricsOf(cluster, node);
  return { term: metricOf(text, 'confman_raft_term'), elections: metricOf(text, 'confman_raft_elections_total') };
}

export function plan(cluster: RealCluster, prefix: string): RequestPlan {
  const headers = { Authorization: `Bearer ${cluster.adminKey}`, 'Content-Type': 'application/json' };
  return { method: 'PUT', path: `${ENTRY_PATH}/${prefix}{n}`, headers, body: JSON.stringify({ value: VALUE }), first: 0, count: KEYS_MAX };
}

/** Returns the milliseconds from now until a node has applied an index. */
export async function msUntilApplied(cluster: RealCluster, node: NodeProcess, index: number): Promise<number> {
  const startMs = performance.now();
  await until(
    `${node.id} has applied ${index}`,
    async () => metricOf(await metricsOf(cluster, node), 'confman_raft_applied_index') >= index,
    MINUTES_MAX * 60_000,
  );
  return performance.now() - startMs;
}

/** Waits until the leader's log begins after an index. */
export async function untilCompactedPast(cluster: RealCluster, leader: NodeProcess, index: number): Promise<void> {
  await until(`the log of ${leader.id} begins behind ${index}`, async () => {
    const row = (await cluster.status(leader)).groups[0]?.members.find(({ node }) => node === leader.id);
    return row !== undefined && row.snapshotIndex > index;
  });
}
