/** Creates the groups of a measured cluster, routes namespaces to them, and makes a chosen node their leader. */
import type { ClusterStatus, GroupStatus } from '../../lib/contract/cluster.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { until } from '../../testing/harness/until.ts';
import type { ConfmanCluster, ConfmanNode } from './confman.ts';

const SETTLE_MS_MAX = 180_000;

/** A group besides `default`, with the namespaces that are routed to it, and the nodes that have a replica if not all do. */
export interface GroupPlan {
  readonly id: string;
  readonly prefix?: string | undefined;
  readonly members?: readonly string[] | undefined;
}

/** Creates groups and routes their namespaces to them. Resolves when all data is in place. */
export async function makeGroups(cluster: ConfmanCluster, plans: readonly GroupPlan[]): Promise<void> {
  const node = cluster.nodes[0] as ConfmanNode;
  for (const { id, members } of plans)
    // A new cluster needs a moment until it reaches the level that supports groups.
    await until(`${id} is made`, async () => {
      await cluster.request(node, '/cluster/groups', { method: 'POST', body: { id, members } });
      return true;
    });
  for (const { id, prefix } of plans) {
    if (prefix === undefined) continue;
    await cluster.request(node, '/cluster/routes', { method: 'PUT', body: { prefix, group: id } });
    await untilMovesEnd(cluster);
  }
  await settled(cluster);
}

/** Spreads the partitions over all groups, and waits until the data has moved. */
export async function rebalance(cluster: ConfmanCluster): Promise<void> {
  await cluster.request(cluster.nodes[0] as ConfmanNode, '/cluster/rebalance', { method: 'POST' });
  await untilMovesEnd(cluster);
  await settled(cluster);
}

async function untilMovesEnd(cluster: ConfmanCluster): Promise<void> {
  const poll = async (): Promise<boolean> => {
    const { moves } = await cluster.request<{ readonly moves: readonly unknown[] }>(cluster.nodes[0] as ConfmanNode, '/cluster/registry');
    return moves.length === 0;
  };
  await until('the moves are done', poll, SETTLE_MS_MAX);
}

/** Resolves when every group has a leader and every replica has applied all entries. */
export async function settled(cluster: ConfmanCluster): Promise<readonly GroupStatus[]> {
  return until(
    'all groups are settled',
    async () => {
      const { groups } = await cluster.request<ClusterStatus>(cluster.nodes[0] as ConfmanNode, '/cluster');
      const waiting = groups.filter(
        ({ leader, commitIndex, members }) => leader === null || members.some(({ appliedIndex }) => appliedIndex !== commitIndex),
      );
      if (waiting.length > 0) throw new Error(`${waiting.length} groups are not: ${JSON.stringify(waiting[0])}`);
      return groups;
    },
    SETTLE_MS_MAX,
  );
}

/**
 * Makes the leader of `default` the leader of all other groups too, because the cluster spreads its leaders by itself. @returns that node
 */
export async function colocateLeaders(cluster: ConfmanCluster): Promise<ConfmanNode> {
  const groups = await settled(cluster);
  const leaderId = groups.find(({ id }) => id === DEFAULT_GROUP)?.leader;
  const node = cluster.nodes.find(({ id }) => id === leaderId);
  if (node === undefined) throw new Error('the cluster has no leader');
  for (const { id, leader } of groups)
    if (leader !== node.id) await cluster.request(node, `/cluster/groups/${id}/leader`, { method: 'POST', body: { node: node.id } });
  return node;
}
