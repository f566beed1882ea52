/** Cluster status, journals of replicas, and transfers of leadership. */
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import { fullNodes, stalledNodes } from '../../../lib/contract/cluster-health.ts';
import type { TransferLeaderAnswer } from '../../../lib/contract/schemas/cluster.ts';
import type { ReplicaJournal } from '../../../lib/contract/schemas/journal.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireCluster, requireRight } from '../../services/guards.ts';
import { clusterWriteEpoch, requireStillAuthorized } from '../../services/reauthorize.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { CLUSTER_GROUP, wholeGroup } from '../../services/routing/placement.ts';
import type { StatusFeed } from '../../services/streams/status-feed.ts';

const TRANSFER_MS_MAX = 5_000;

export async function clusterStatus(statuses: StatusFeed, call: Call): Promise<ClusterStatus> {
  requireRight(call.principal, 'read');
  return statuses.current();
}

/** Recent events of this node's replica of a group. */
export async function replicaJournal(
  { engine }: Services,
  call: Call,
  { group, index }: { readonly group: string; readonly index: number | null },
): Promise<ReplicaJournal> {
  requireRight(call.principal, 'read');
  const journal = engine.groups().includes(group) ? await engine.journal(group, index) : null;
  if (journal === null) throw new ServiceError('group-not-found', `${engine.nodeId} has no replica of a group ${group} in service`);
  return journal;
}

/** A leader that has stopped applying cannot read linearizably, but has to be able to hand over. So it asks a follower for the epoch. */
async function leadsWithLatestRules({ engine, remote, rules }: Services, call: Call): Promise<boolean> {
  const { role, appliedIndex, commitIndex } = engine.view(CLUSTER_GROUP);
  if (role !== 'leader' || appliedIndex >= commitIndex) return false;
  const latest = await remote.read(wholeGroup(CLUSTER_GROUP), { type: 'guard' }, linearizable(call)).catch(() => null);
  return latest !== null && rules.hasReached(latest.data);
}

export async function transferLeader(
  services: Services,
  call: Call,
  { group, node }: { readonly group: string; readonly node: string },
): Promise<TransferLeaderAnswer> {
  const { engine } = services;
  requireCluster(call.principal);
  if (await leadsWithLatestRules(services, call)) clusterWriteEpoch(services, call);
  else await requireStillAuthorized(services, call);
  if (!engine.groups().includes(group)) {
    const noReplicaText = `${engine.nodeId} has no replica of ${group}: send the request to a member of it, or name one with X-Confman-Node (--node)`;
    throw new ServiceError('group-not-found', services.map.groups.includes(group) ? noReplicaText : `there is no group ${group}`);
  }
  const reasons = engine.view(group).leader?.node === node ? [] : (await engine.status()).cluster.reasons;
  if (stalledNodes(reasons).has(node))
    throw new ServiceError('invalid-parameter', `${node} cannot lead while it applies nothing: check its disk, or choose another node`, {
      node,
    });
  if (fullNodes(reasons).has(node))
    throw new ServiceError(
      'storage-full',
      `${node} cannot lead while its storage is nearly full: free some space, or choose another node`,
      { node },
    );
  const outcome = await engine.transferLeadership(group, node, { timeoutMs: call.consistency.maxWaitMs ?? TRANSFER_MS_MAX });
  switch (outcome.kind) {
    case 'done':
      return { group, leader: node };
    case 'not-a-voter':
      throw new ServiceError('not-a-voter', `${node} is not a voting member of ${group}`);
    case 'no-leader':
      throw new ServiceError('no-leader', `${group} has no leader that could hand over`, { leader: null, retryAfterMs: 500 });
    case 'timeout':
      throw new ServiceError('transfer-timeout', `${node} did not take over in time; it may still do so`, {
        leader: engine.view(group).leader?.node ?? null,
        retryAfterMs: 500,
      });
  }
}
