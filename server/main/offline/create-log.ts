/** Creates the log of a cluster in a store: an empty one, or one that continues from a data directory. */
import { createReadStream, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { FIRST_LEVEL } from '../../../lib/contract/command-levels.ts';
import type { LogPosition } from '../../../lib/contract/model.ts';
import { must } from '../../../lib/kernel/assert.ts';
import { encodeRecord } from '../../external-log/record.ts';
import { uploadSnapshot } from '../../external-log/snapshots.ts';
import { historyId, isUnfinished, LogReplacedError } from '../../external-log/succession.ts';
import { LOG_BEGINNING, type LogIdentity, type ManagedLog } from '../../external-log/types.ts';
import { isSamePosition } from '../../external-log/writer.ts';
import { SqliteStateMachine } from '../../state/sqlite-state-machine.ts';
import { type StoreSettings, withStore } from '../open-store.ts';
import { compression } from '../compression.ts';
import { raisedTerm } from './new-lineage.ts';
import { Recovery } from './recovery.ts';

export { SCHEMA } from '../../external-log/postgres/schema.ts';

/** Folder in the data directory for the copy that is uploaded. Earlier versions added a random suffix. */
const COPY_FOLDER = 'for-store-';

/** The name belongs to another log, which is left alone. */
export type NameTaken = 'taken' | 'taken-unfinished';

/** Creates the log of a new cluster in the store, unless it already has a log with this name. */
export function createLog(settings: StoreSettings, generateId: () => string): Promise<'created' | NameTaken> {
  return withStore(settings, async (store) => {
    const lineages = [{ id: generateId(), forkIndex: null }];
    const outcome = await store.create({ clusterId: generateId(), lineages, level: FIRST_LEVEL }, LOG_BEGINNING);
    return outcome === 'created' ? outcome : nameTaken(store);
  });
}

async function nameTaken(store: ManagedLog): Promise<NameTaken> {
  const current = await store.identity();
  return current !== null && (await isUnfinished(store, current)) ? 'taken-unfinished' : 'taken';
}

/** A log that continues from a data directory. */
export interface MovedLog {
  /** `finished`: an earlier run has done everything. `used`: nodes have also written to the log since. */
  readonly outcome: 'created' | 'finished' | 'used';
  readonly clusterId: string;
  readonly position: LogPosition;
  /** Name of the cluster in the data directory. */
  readonly formerName: string;
  /** Whether the log has replaced another one. */
  readonly hasReplaced: boolean;
}

export interface MoveOptions {
  readonly dir: string;
  /** Whether another log with this name is to be ended. */
  readonly replace: boolean;
  readonly generateId: () => string;
}

/** A call has failed that may have changed the store. Repeating the command completes the log. */
export class UnfinishedLogError extends Error {
  override readonly name = 'UnfinishedLogError';
}

/** A copy of a data directory's state, as the beginning of a new lineage. */
interface Seed {
  readonly path: string;
  readonly identity: LogIdentity;
  readonly fork: LogPosition;
  /** Last term that the old cluster is known to have used. */
  readonly term: number;
}

/**
 * Creates a log that continues where the data directory of a stopped node ends, or completes the one that an earlier run has begun from
 * there. History, keys and versions are kept, and the directory does not change.
 *
 * @throws DataDirError if a node runs on the directory; RecoveryRefusedError if its state cannot continue in a store; UnfinishedLogError
 */
export function moveToLog(settings: StoreSettings, options: MoveOptions): Promise<MovedLog | NameTaken> {
  const { dir, replace, generateId } = options;
  return withStore(settings, async (store) => {
    const current = await store.identity();
    const recovery = openRecovery(dir);
    try {
      const seed = makeSeed(recovery, dir, generateId());
      const isOwn = current !== null && (await beginsWith(store, current, seed));
      if (current !== null && !isOwn && !replace) return await nameTaken(store);
      const outcome = await changingStore(async () => {
        if (isOwn) return resume(store, current, seed, (lineageId) => makeSeed(recovery, dir, lineageId), generateId());
        const { identity, fork } = seed;
        const isBegun = current === null ? (await store.create(identity, fork)) === 'created' : await store.replace(identity, fork);
        return isBegun ? finish(store, seed, generateId()) : null;
      });
      if (outcome === null) throw new Error('another command has changed the log with this name meanwhile');
      const hasReplaced = isOwn ? current.replaced !== undefined : current !== null;
      const formerName = recovery.findings().clusterName;
      return { outcome, clusterId: seed.identity.clusterId, position: seed.fork, formerName, hasReplaced };
    } finally {
      removeCopies(dir);
      recovery.close();
    }
  });
}

/** @returns null if another log has taken the name meanwhile */
async function changingStore<T>(work: () => Promise<T>): Promise<T | null> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof LogReplacedError) return null;
    throw new UnfinishedLogError(error instanceof Error ? error.message : String(error), { cause: error });
  }
}

/** Also removes the copy of a run that was killed. */
function removeCopies(dir: string): void {
  for (const name of readdirSync(dir)) if (name.startsWith(COPY_FOLDER)) rmSync(join(dir, name), { recursive: true, force: true });
}

function makeSeed(recovery: Recovery, dir: string, lineageId: string): Seed {
  removeCopies(dir);
  const folder = join(dir, `${COPY_FOLDER}copy`);
  mkdirSync(folder, { mode: 0o700 });
  const path = join(folder, 'state.db');
  const { fork, term } = recovery.copyForStore(path, lineageId);
  return { path, fork, term, identity: { ...readLogIdentity(path), anchor: fork } };
}

/** Whether a log was begun from the same entry of the same history as a seed. Each run draws another id for the new lineage. */
async function beginsWith(store: ManagedLog, log: LogIdentity, { identity, fork }: Seed): Promise<boolean> {
  const originOf = ({ clusterId, lineages }: LogIdentity): string =>
    [clusterId, ...lineages.slice(0, -1).map(({ id, forkIndex }) => `${id}:${forkIndex}`)].join();
  if (originOf(log) !== originOf(identity)) return false;
  if (log.anchor !== undefined) return isSamePosition(log.anchor, fork);
  const [record] = await store.read(fork.index, 1);
  return record?.first === fork.index && record.term === fork.term;
}

/** Does what an earlier run from the same data has left undone. */
async function resume(
  store: ManagedLog,
  log: LogIdentity,
  seed: Seed,
  seedOf: (lineageId: string) => Seed,
  suffix: string,
): Promise<MovedLog['outcome'] | null> {
  if (await isUnfinished(store, log)) return finish(store, seedOf(must(log.lineages.at(-1), 'a log has a lineage').id), suffix);
  const head = await store.head();
  if (!isSamePosition(head, seed.fork)) return head.writer === '' ? 'finished' : 'used';
  // Versions up to 0.9.0 stored the snapshot and this record in two steps.
  const result = await store.append(seed.fork, openingRecord(seed));
  if ('detail' in result) throw new Error(result.detail);
  return 'created';
}

/** An entry whose term is higher than any that the old cluster can have used. */
function openingRecord({ fork, term }: Seed): ReturnType<typeof encodeRecord> {
  return encodeRecord(fork, raisedTerm(term), '', [new Uint8Array(0)]);
}

/** Uploads the state, for which nodes wait. @returns null if another log has taken the name meanwhile */
async function finish(store: ManagedLog, seed: Seed, suffix: string): Promise<'created' | 'finished' | null> {
  const chunks = createReadStream(seed.path);
  const snapshot = await uploadSnapshot(store, compression, { position: seed.fork, chunks, maker: 'offline', suffix });
  if (await store.finish(snapshot, openingRecord(seed))) return 'created';
  await store.dropSnapshot(snapshot.id);
  const current = await store.identity();
  if (current === null || historyId(current) !== historyId(seed.identity)) return null;
  if (await isUnfinished(store, current)) throw new Error('another command is uploading the same data, or the store has lost a part');
  return 'finished';
}

function openRecovery(dir: string): Recovery {
  const opened = Recovery.open(dir);
  // The call has only finished an interrupted recovery, so its result is opened again.
  const recovery = opened === 'went-on' ? Recovery.open(dir) : opened;
  if (recovery === 'went-on') throw new Error(`the recovery of ${dir} does not end`);
  return recovery;
}

function readLogIdentity(path: string): LogIdentity {
  const machine = SqliteStateMachine.open(path);
  try {
    const { clusterId, lineages } = machine.identity;
    return { clusterId, lineages, level: machine.level() };
  } finally {
    machine.close();
  }
}
