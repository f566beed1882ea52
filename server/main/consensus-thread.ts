/** Entry of the consensus thread: Raft groups, the log, the state databases, peer sockets, the tick loop. */
import { join } from 'node:path';
import { workerData } from 'node:worker_threads';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { FileLogStore } from '../log/file-log-store.ts';
import { LogCorruptionError, type LogStore } from '../log/types.ts';
import { backupBarrier } from '../node/snapshots/backup-barrier.ts';
import { backupConsistency } from '../node/snapshots/backup-consistency.ts';
import { CHECKPOINT_LIMITS } from '../node/snapshots/checkpoints.ts';
import { EngineHost } from '../node/threads/engine-host.ts';
import { ConsensusNode } from '../replica/consensus-node.ts';
import { LOG_TAIL_LIMITS } from '../replica/loop/log-compactor.ts';
import { UnreadableLog } from '../replica/loop/unreadable-log.ts';
import { createBackups, fatal, logger, openFiles, runtime, onMainThreadMessage, postToMainThread, nodeOptions } from './engine-thread.ts';
import { findPeers } from './find-peers.ts';
import type { ConsensusThreadData } from './thread-messages.ts';
import { startEncryption } from './start-encryption.ts';

const data = workerData as ConsensusThreadData;
const { settings, secret } = data;

function timing(): { electionTicks: number; heartbeatTicks: number; tickIntervalMs: number } {
  return { electionTicks: Math.round(settings.electionTimeoutMs / settings.tickMs), heartbeatTicks: 1, tickIntervalMs: settings.tickMs };
}

/**
 * Opens the log. A node with a damaged log starts all the same, but is quarantined, so that its status and its logs can report the damage.
 */
function openLog(dir: string): LogStore {
  try {
    return FileLogStore.open(dir);
  } catch (error) {
    if (error instanceof LogCorruptionError) return new UnreadableLog(error.message);
    throw error;
  }
}

async function start(): Promise<void> {
  const files = openFiles(data);
  const { directory, disk } = files;
  const log = openLog(join(settings.data, 'log'));
  const node: ConsensusNode = new ConsensusNode({
    ...nodeOptions(data, files),
    initialMembers: settings.initialMembers.map(({ node: name, peer }) => ({ name, peer })),
    // Nobody else knows a secret that the node has generated.
    formAloneAfterMs: settings.clusterSecret === null ? 0 : settings.formAloneAfterMs,
    join: settings.join.length === 0 ? null : findPeers(settings, secret),
    votersMax: settings.votersMax,
    timing: timing(),
    checkpoints: {
      ...CHECKPOINT_LIMITS,
      ...LOG_TAIL_LIMITS,
      intervalMs: settings.checkpointIntervalMs,
      tailEntries: settings.logTailEntries,
    },
    encryption: startEncryption(data, files, () => engine, {
      node: () => node.host && { groups: node.host, log: node.host.scrubbedLog },
      status: () => node.status(),
    }),
    log,
    identities: directory.identities,
    observer: {
      published: (group) => engine.publish(group),
      awaited: (group) => engine.hasWaiters(group),
      reopened: (group, state) => {
        engine.publishOpened(group, state);
        disk.watchState(group, state.machine);
      },
      closed: (group) => {
        disk.forgetState(group);
        engine.publishClosed(group);
      },
      membersChanged: () => engine.publishMembers(node.host?.members() ?? []),
      fatal,
    },
    relayServer: (request) => engine.serveRelay(request),
    onRemoved: (reason) => postToMainThread({ type: 'removed', reason }),
  });
  const engine: EngineHost = new EngineHost({
    nodeId: settings.id,
    runtime,
    logger,
    hasOneGroup: false,
    lab: settings.lab,
    staleAfterMs: settings.electionTimeoutMs,
    waitersMax: settings.waitersMax,
    services: node,
    processMetrics: () => [...files.certificates.metrics(), ...files.overload.metrics(), ...files.disk.metrics()],
    journal: (group, index) => node.host?.journal(group, index) ?? null,
    backups: createBackups(data, files, replicasOf(node)),
  });
  engine.publishOpened('default', null);
  engine.publish('default');
  onMainThreadMessage(
    settings,
    files,
    engine,
    () => node.transport,
    async (graceMs) => {
      await node.stop(graceMs);
      log.close();
      await files.close();
    },
  );
  await node.start();
}

start().catch((error: unknown) => fatal('the node cannot start', error instanceof Error ? error : new Error(String(error))));

/** What a backup has to know of this node's replicas. */
function replicasOf(node: ConsensusNode): Parameters<typeof createBackups>[2] {
  const servingReplica = (group: string): NonNullable<ReturnType<NonNullable<ConsensusNode['host']>['replica']>> | null => {
    const replica = node.host?.replica(group) ?? null;
    return replica?.serving === true ? replica : null;
  };
  const appliedIndexOf = (group: string): number | null => {
    const index = servingReplica(group)?.machine.applied().index ?? 0;
    return index > 0 ? index : null;
  };
  return {
    groups: () =>
      (node.host?.groups() ?? []).flatMap((group) => {
        const replica = servingReplica(group);
        return replica === null ? [] : [{ group, sizeBytes: replica.machine.usedBytes() }];
      }),
    consistency: () => {
      const purges = JSON.stringify(node.host?.groups().map((group) => servingReplica(group)?.machine.encryption().purged));
      return backupConsistency(node.host?.replica(DEFAULT_GROUP)?.machine.registry() ?? null, appliedIndexOf, purges);
    },
    barrier: backupBarrier(node, appliedIndexOf, runtime),
    damaged: (group, detail) => node.damaged(group, detail),
  };
}
