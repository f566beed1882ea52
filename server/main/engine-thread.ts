/**
 * Code shared by the Raft and external-log engine threads: the clock, timers and random numbers that are injected into the engine, the data
 * directory, and the handling of messages from the main thread.
 */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parentPort } from 'node:worker_threads';
import { makeDirectory } from '../../lib/client/node/make-directory.ts';
import type { Warning } from '../../lib/contract/cluster.ts';
import type { NodeSettings } from '../libraries/config/node-settings.ts';
import { formatHostPort } from '../libraries/config/units.ts';
import { proxyAdvice } from '../libraries/outbound/proxy.ts';
import { Backups, type BackupsOptions } from '../node/snapshots/backups.ts';
import { WorkerSnapshotThread } from '../node/snapshots/snapshot-thread-client.ts';
import { type BackgroundCheckpoint, backgroundCheckpointOn } from '../node/snapshots/background-checkpoint.ts';
import { FileStateStorage } from '../node/snapshots/file-state-storage.ts';
import { HashThreads, type StateHashes } from '../node/snapshots/hash-jobs.ts';
import { BackgroundThreads, startBackgroundThread } from '../node/snapshots/background-threads.ts';
import type { Logger, Runtime } from '../node/runtime.ts';
import { processNowMs } from '../node/threads/shared-status.ts';
import type { EngineHost } from '../node/threads/engine-host.ts';
import { createPeerTransport } from '../peers/transport.ts';
import type { PeerHandlers, PeerTransport } from '../peers/types.ts';
import { type DataDirectory, openDataDirectory } from './data-directory.ts';
import { describeFailure } from './describe-failure.ts';
import { CertificateWatch } from './certificate-watch.ts';
import { DiskWatch } from './disk-watch.ts';
import { OverloadWatch } from './overload-watch.ts';
import { PeerCertificates, readTls } from './peer-tls.ts';
import type { ConsensusThreadData, FromConsensus, ToConsensus } from './thread-messages.ts';
import type { NodeOptions } from '../node/threads/node-options.ts';
import { randomBytes } from 'node:crypto';

export function postToMainThread(message: FromConsensus): void {
  parentPort?.postMessage(message);
}

export const logger: Logger = (level, event, fields = {}) => postToMainThread({ type: 'log', level, event, fields });

/** Reports an error after which this process must do nothing more (rules D5, D6). The main thread ends the process. */
export function fatal(reason: string, error: Error): never {
  postToMainThread({ type: 'fatal', message: `${reason}: ${describeFailure(error)}` });
  process.exit(1);
}

export const runtime: Runtime = {
  monotonicMs: processNowMs,
  wallMs: () => Date.now(),
  random: () => Math.random(),
  soon: queueMicrotask,
  defer: (run) => void setImmediate(run),
  after: (delayMs, run) => {
    const timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  },
};

function createNodeTransport(
  { settings, secret }: Pick<ConsensusThreadData, 'settings' | 'secret'>,
  handlers: PeerHandlers,
): PeerTransport {
  return createPeerTransport({
    name: settings.id,
    listen: formatHostPort(settings.peerListen),
    secret,
    acceptedSecrets: settings.acceptedSecrets,
    handlers,
    log: logger,
    timers: {
      now: processNowMs,
      setTimeout: (callback, delayMs) => setTimeout(callback, delayMs),
      clearTimeout: (timer) => clearTimeout(timer as NodeJS.Timeout),
    },
    random: () => Math.random(),
    tls: settings.peerTls === null ? undefined : readTls(settings.peerTls),
  });
}

/** The locked data directory of a node, and the threads that work on whole states in it. */
export interface NodeFiles {
  readonly directory: DataDirectory;
  readonly disk: DiskWatch;
  readonly certificates: CertificateWatch;
  readonly overload: OverloadWatch;
  readonly storage: FileStateStorage;
  readonly backgroundCheckpoint: BackgroundCheckpoint;
  readonly comparing: { readonly hashes: StateHashes; readonly everyMs: number };
  /** Aborts when `close` is called. */
  readonly closing: AbortSignal;
  /** Must be called only when nothing uses the states any more. */
  close(): Promise<void>;
}

export function openFiles({ settings, snapshotScript }: Pick<ConsensusThreadData, 'settings' | 'snapshotScript'>): NodeFiles {
  const directory = openDataDirectory(settings);
  const stateDir = join(settings.data, 'state');
  makeDirectory(stateDir, 0o700);
  const disk = new DiskWatch(settings.data, settings.diskReserveBytes, settings.stateBytesMax, logger);
  const storage = new FileStateStorage(stateDir, new WorkerSnapshotThread(pathToFileURL(snapshotScript)));
  const threads = new BackgroundThreads(() => startBackgroundThread(pathToFileURL(snapshotScript)));
  const hashThreads = new HashThreads(threads);
  const hashes = {
    prepare: (group: string) => hashThreads.prepare(storage.livePath(group)),
    markDiverged: (group: string, reason: string) => storage.markDiverged(group, reason),
  };
  const closing = new AbortController();
  return {
    certificates: new CertificateWatch(settings.id, logger),
    overload: new OverloadWatch(settings.id, logger, processNowMs),
    directory,
    disk,
    storage,
    backgroundCheckpoint: backgroundCheckpointOn(threads, (group) => storage.livePath(group)),
    comparing: { hashes, everyMs: settings.compareIntervalMs },
    closing: closing.signal,
    close: async () => {
      closing.abort();
      // The side threads may have a state open, which must be closed before another process uses the directory.
      await threads.end();
      disk.stop();
      directory.release();
    },
  };
}

export function createBackups(
  { settings, version }: Pick<ConsensusThreadData, 'settings' | 'version'>,
  { storage, disk }: NodeFiles,
  node: Pick<BackupsOptions, 'groups' | 'consistency' | 'barrier' | 'damaged'>,
): Backups {
  return new Backups({
    ...node,
    node: settings.id,
    clusterName: settings.clusterName,
    version,
    copy: (group, signal) => storage.backup(group, signal),
    freeBytes: () => disk.state.freeBytes,
    reserveBytes: settings.diskReserveBytes,
    wallMs: () => Date.now(),
    logger,
  });
}

/** Handles messages from the main thread, and notifies it that this thread has started. */
export function onMainThreadMessage(
  settings: NodeSettings,
  { certificates: watch, overload }: NodeFiles,
  engine: EngineHost,
  transport: () => PeerTransport,
  stop: (graceMs: number) => Promise<void>,
): void {
  const end = async (graceMs: number): Promise<void> => {
    await stop(graceMs);
    postToMainThread({ type: 'stopped' });
    parentPort?.close();
  };
  const { peerTls: files, advertisePeer } = settings;
  const certificates =
    files === null
      ? null
      : new PeerCertificates({
          files,
          advertisePeer,
          transport,
          logger,
          onUsed: (tls) => watch.usePeer(tls),
          onLoaded: (error) => watch.setRefusal('peer-tls-cert', error),
          onProbed: (errors) => watch.setPeerErrors(errors),
        });
  parentPort?.on('message', (message: ToConsensus) => {
    switch (message.type) {
      case 'connect':
        postToMainThread({ type: 'connected', id: message.id, init: engine.connect(message.port) });
        return;
      case 'reload-tls':
        if (message.publicCertificate !== null) {
          watch.use('tls-cert', message.publicCertificate);
          watch.setRefusal('tls-cert', message.refusal);
        }
        void certificates?.reload();
        return;
      case 'settings-checked':
        watch.setSettingsError(message.error);
        return;
      case 'port-load':
        overload.record(message.load);
        return;
      case 'stop':
        void end(message.graceMs);
    }
  });
  postToMainThread({ type: 'started', peer: formatHostPort(settings.peerListen) });
}

/** The options of a node that follow from its settings and files. */
export function nodeOptions(data: ConsensusThreadData, files: NodeFiles): Omit<NodeOptions, 'encryption' | 'relayServer'> {
  const { settings, seedKeyHash, version } = data;
  const { historyKeep, auditKeepMs } = settings;
  const { directory, disk, storage, backgroundCheckpoint, comparing } = files;
  return {
    name: settings.id,
    clusterName: settings.clusterName,
    peerAddress: settings.advertisePeer,
    url: settings.advertiseUrl,
    version,
    readyLagEntriesMax: settings.readyLagEntriesMax,
    defersFinalization: !settings.autoFinalize,
    seedKeyHash,
    retention: { revisionsPerKey: historyKeep.revisionsMax, revisionsMs: historyKeep.ageMsMax, auditMs: auditKeepMs },
    runtime,
    storage,
    clockStore: directory.clock,
    createTransport: (handlers) => createNodeTransport(data, handlers),
    logger,
    drawId: () => randomBytes(4).toString('hex'),
    disk: () => disk.state,
    processReasons: () => [...files.certificates.reasons(), ...files.overload.reasons()],
    processWarnings: () => [...disk.warnings(settings.id), ...proxyWarnings(settings)],
    backgroundCheckpoint,
    comparing,
  };
}

function proxyWarnings({ id, webhookProxy }: NodeSettings): readonly Warning[] {
  const advice = proxyAdvice(webhookProxy);
  if (advice === null) return [];
  return [{ code: 'proxy-invalid', node: id, text: `On ${id}, ${advice}.`, help: 'Correct its environment, and restart it.' }];
}
