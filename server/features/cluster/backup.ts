/** Backups of the whole cluster, made from this node's replicas. */
import type { NodeRow } from '../../../lib/contract/cluster.ts';
import { keysOnlyInMemory } from '../../../lib/contract/encryption-warnings.ts';
import type { Backup } from '../../engine/types.ts';
import { abandonedError } from '../../services/abandoned-node.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { CLUSTER_GROUP, tokenOfRead } from '../../services/routing/placement.ts';
import { maxWaitOf } from '../../services/routing/replica-reads.ts';
import { isReachable } from '../encryption/status.ts';
import { ClientGone, ServiceError } from '../../services/errors.ts';
import { requireCluster } from '../../services/guards.ts';
import { narrowedCaller } from '../../services/reauthorize.ts';

const BUSY_RETRY_MS = 5_000;

/**
 * Starts a backup that holds every group as it was at one applied index. By default it is linearizable: it holds every write that was
 * acknowledged before the backup was asked for. In `eventual` mode it holds what this node has, even without a quorum.
 *
 * @param signal aborts when the backup is no longer wanted
 */
export async function startBackup(services: Services, call: Call, signal: AbortSignal): Promise<ReadResult<Backup>> {
  if (call.principal.backupOnly !== true) requireCluster(call.principal);
  const { engine, placements, replicas, waits } = services;
  const { mode, onTimeout } = call.consistency;
  // A scheduled backup must not take this node's data for the cluster's, and then delete good backups in favour of it.
  const refusal = mode === 'eventual' ? null : abandonedError(engine);
  if (refusal !== null)
    throw new ServiceError(refusal.code, `${refusal.message}, or rescue this one's own data with the consistency eventual`, refusal.extras);
  const consistency = {
    ...call.consistency,
    mode: mode ?? 'linearizable',
    // Backups are never relayed: they can be of any size.
    onTimeout: onTimeout === 'forward' ? 'fail' : onTimeout,
  } as const;
  // Applied indexes never fall, so the copies hold at least what the following reads have seen.
  const backupCall: Call = { ...call, consistency };
  await placements.waitForGroups(tokenOfRead(backupCall), backupCall, waits.monotonicMs() + maxWaitOf(backupCall));
  const readGroup = async (group: string): Promise<ReadResult<unknown>> =>
    replicas
      .read(placements.ofGroup(group, tokenOfRead(backupCall)), { type: 'keyById', id: call.principal.keyId }, backupCall)
      .catch((error: unknown) => {
        throw error instanceof ServiceError && error.code === 'read-index-timeout' ? withEventualHint(error, engine.nodeId) : error;
      });
  const clusterRead = await readGroup(CLUSTER_GROUP);
  for (const group of engine.groups()) if (group !== CLUSTER_GROUP) await readGroup(group);
  const outcome = await engine.backup(signal);
  const retryLater = { node: engine.nodeId, retryAfterMs: BUSY_RETRY_MS };
  switch (outcome.kind) {
    case 'ready':
      break;
    case 'busy':
      throw new ServiceError('backup-running', `${engine.nodeId} is already making a backup: one at a time per node`, retryLater);
    case 'no-space':
      throw new ServiceError(
        'storage-full',
        `a backup needs a temporary copy of the state: ${outcome.neededBytes} bytes have to be free on ${engine.nodeId}, but only ${outcome.freeBytes} are; free some space, or ask another node`,
        { node: engine.nodeId },
      );
    case 'not-ready':
      throw new ServiceError(
        'node-not-ready',
        `${engine.nodeId} has no replica in service (${engine.view(CLUSTER_GROUP).condition}): ask another node`,
        retryLater,
      );
    case 'failed':
      throw new ServiceError('node-not-ready', `${engine.nodeId} could not take a snapshot of ${outcome.detail}`, retryLater);
    case 'moving':
      throw new ServiceError(
        'move-in-progress',
        'namespaces are moving from one group to another: a backup made now could hold neither copy of them; try again when the move is done',
        retryLater,
      );
    case 'incomplete':
      throw new ServiceError(
        'node-not-ready',
        `${engine.nodeId} has no state of ${outcome.missing.join(', ')} that could be copied: ask a node that has all groups`,
        retryLater,
      );
    case 'aborted':
      throw new ClientGone();
  }
  const { backup } = outcome;
  await requireRulesOfCopies(services, backupCall).catch(async (error: unknown) => {
    await backup.close();
    throw error;
  });
  services.rules.epoch();
  if (services.rules.restrictions.length > 0) services.readAudit.backup(call);
  const applied = backup.groups.find(({ group }) => group === CLUSTER_GROUP)?.applied ?? clusterRead.applied;
  return { ...clusterRead, applied, data: backup };
}

/** Records that the caller has saved and verified a backup. Any node accepts this, because a load balancer may choose another one. */
export function confirmBackup({ engine }: Services, { principal }: Call): void {
  if (principal.backupOnly !== true) requireCluster(principal);
  engine.recordBackup();
}

/** A copy may be newer than a revocation that this node has not applied. So the caller is checked by the rules that each group has seen. */
async function requireRulesOfCopies(services: Services, call: Call): Promise<void> {
  const { engine, gate } = services;
  const query = { type: 'guard' } as const;
  for (const group of engine.groups()) await gate.pass(query, engine.read(group, query), call);
  const principal = narrowedCaller(services, call);
  if (principal !== null) requireCluster(principal);
}

/** Returns the keys of a backup that no reachable node has in its key file. */
export async function keysAtRisk({ engine }: Services, backup: Backup): Promise<readonly string[]> {
  if (backup.keyIds.length === 0) return [];
  const { nodes } = await engine.status().catch(async (error: unknown) => {
    await backup.close();
    throw error;
  });
  const isInFile = (node: NodeRow, id: string): boolean =>
    node.encryption?.keyIds.includes(id) === true && !keysOnlyInMemory(node).includes(id);
  return backup.keyIds.filter((id) => !nodes.some((node) => isReachable(node) && isInFile(node, id)));
}

/** Adds to the problem of a missing quorum which backup can be made all the same, and what that one may lack. */
function withEventualHint({ code, message, extras }: ServiceError, node: string): ServiceError {
  return new ServiceError(
    code,
    `${message}; a backup with X-Confman-Consistency: eventual needs none: it holds what ${node} has, and may lack the newest writes`,
    extras,
  );
}
