/** Entry of the consensus thread with an external log: the store, the state database, peer sockets, the tick loop. */
import { workerData } from 'node:worker_threads';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { CHECKPOINT_LIMITS } from '../node/snapshots/checkpoints.ts';
import { EngineHost } from '../node/threads/engine-host.ts';
import { LogNode } from '../external-log/log-node.ts';
import { completenessOf } from './data-directory.ts';
import { createBackups, fatal, logger, openFiles, runtime, onMainThreadMessage, postToMainThread, nodeOptions } from './engine-thread.ts';
import { openStore } from './open-store.ts';
import { compression } from './compression.ts';
import type { ConsensusThreadData } from './thread-messages.ts';
import { startEncryption } from './start-encryption.ts';

const data = workerData as ConsensusThreadData;
const { settings } = data;

async function start(): Promise<void> {
  const files = openFiles(data);
  const { directory, disk } = files;
  const { identities } = directory;
  const store = await openStore(settings);
  const node: LogNode = new LogNode({
    ...nodeOptions(data, files),
    tickIntervalMs: settings.tickMs,
    staleAfterMs: settings.electionTimeoutMs,
    checkpoints: { ...CHECKPOINT_LIMITS, intervalMs: settings.checkpointIntervalMs },
    encryption: startEncryption(data, files, () => engine, {
      node: () => ({ groups: node.group, log: node.snapshots }),
      status: () => node.status(),
    }),
    store,
    completeness: completenessOf(directory),
    replacedMark: {
      history: identities.load().replacedLog ?? null,
      save: (replacedLog) => identities.save({ ...identities.load(), replacedLog }),
    },
    compression,
    observer: {
      published: (group) => engine.publish(group),
      reopened: (group, state) => {
        engine.publishOpened(group, state);
        disk.watchState(group, state.machine);
      },
      membersChanged: () => engine.publishMembers(node.group.members()),
      fatal,
      beginAnew: (reason) => {
        disk.forgetState(DEFAULT_GROUP);
        postToMainThread({ type: 'begin-anew', reason });
      },
    },
    relayServer: (request) => engine.serveRelay(request),
  });
  const engine: EngineHost = new EngineHost({
    nodeId: settings.id,
    runtime,
    logger,
    hasOneGroup: true,
    lab: settings.lab,
    staleAfterMs: settings.electionTimeoutMs,
    waitersMax: settings.waitersMax,
    services: node,
    processMetrics: () => [...files.certificates.metrics(), ...files.overload.metrics(), ...files.disk.metrics()],
    journal: (group) => node.journal(group),
    backups: createBackups(data, files, {
      groups: () => {
        const machine = node.group.machine(DEFAULT_GROUP);
        return machine === null ? [] : [{ group: DEFAULT_GROUP, sizeBytes: machine.usedBytes() }];
      },
      // A cluster with a shared log has only one group, so nothing moves.
      consistency: () => ({ epoch: 0, missing: [], moving: false, purges: '' }),
      barrier: async () => undefined,
      damaged: (group, detail) => node.damaged(group, detail),
    }),
  });
  engine.publishOpened(DEFAULT_GROUP, null);
  engine.publish(DEFAULT_GROUP);
  onMainThreadMessage(
    settings,
    files,
    engine,
    () => node.transport,
    async (graceMs) => {
      await node.stop(graceMs);
      await store.close();
      await files.close();
    },
  );
  await node.start();
}

start().catch((error: unknown) => fatal('the node cannot start', error instanceof Error ? error : new Error(String(error))));
