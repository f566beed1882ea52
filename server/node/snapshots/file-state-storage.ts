/**
 * State databases in files: `state-<group>-<generation>.db`, and a pointer `state-<group>.json` that names the present one. A copy from
 * another node becomes a new generation when the pointer is switched to it. Nothing ever overwrites a live file.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { open, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { LogPosition } from '../../../lib/contract/model.ts';
import { freeBytes, fsyncDir, writeFileDurable } from '../../libraries/disk/durable.ts';
import { removeDatabase, SIDE_SUFFIXES } from '../../state/database-files.ts';
import { StateCorruptionError, StateFormatError } from '../../state/errors.ts';
import { confOfMembers } from '../../state/member-info.ts';
import { SqliteStateMachine } from '../../state/sqlite-state-machine.ts';
import type { StateIdentity } from '../../state/types.ts';
import { type BackupSnapshotFacts, SnapshotSpaceError, type SnapshotThread } from './snapshot-thread-client.ts';
import { readStatePointer, removeStatePointer, type StatePointer, statePath, writeStatePointer } from './state-pointer.ts';
import type { AsideNote, FirstRows, OpenedState, OutgoingSnapshot, StagedState, StateStorage } from './state-storage.ts';
import { must } from '../../../lib/kernel/assert.ts';
import { CatchUp } from './catch-up.ts';

/** A copy for a backup with its path. The caller removes the file. */
export interface BackupSnapshot extends BackupSnapshotFacts {
  readonly path: string;
}

/** A staged copy with its path. */
interface StagedFile extends StagedState {
  readonly path: string;
}

/** Events of a switch to a fresh copy. */
export interface StateSwitch {
  /** Called in the turn of the switch. Readers have to open the new file. */
  readonly switched: (group: string, state: OpenedState) => void;
  /** The pointer could not be written, so nobody knows which file a restart would open. Both are complete, as long as nothing more is applied. */
  readonly fatal: (reason: string, error: Error) => never;
}

const CHUNK_BYTES = 64 * 1024;
/** Space that a snapshot leaves free, because a node exits when it cannot write its log. */
const SPARE_BYTES = 32 * 1024 * 1024;
/** Size up to which states are verified completely at every start. In larger ones, the hash of each value is checked when it is read. */
const QUICK_CHECK_BYTES_MAX = 256 * 1024 * 1024;

export class FileStateStorage implements StateStorage {
  readonly #dir: string;
  readonly #snapshotThread: SnapshotThread;
  /**
   * Highest generation of each group in this process. No number is used twice, not even after the group was removed, because another thread
   * may still be about to open the old file by its name.
   */
  readonly #generations = new Map<string, number>();
  readonly #liveStates = new Map<string, { readonly machine: SqliteStateMachine; scrubbedIndex: number | undefined }>();
  /** Settles when the running copy is done. Copies are made one after the other. */
  #lastCopy: Promise<unknown> = Promise.resolve();

  /** @param dir an existing directory, locked by this process */
  constructor(dir: string, snapshotThread: SnapshotThread) {
    this.#dir = dir;
    this.#snapshotThread = snapshotThread;
    // Unfinished copies of an earlier process are of no use. Its search indexes were not synced, and would keep deleted values.
    for (const name of readdirSync(dir))
      if (/^side-|^state-.*\.db-find/.test(name)) rmSync(join(dir, name), { recursive: true, force: true });
  }

  #path(group: string, generation: number): string {
    return statePath(this.#dir, group, generation);
  }

  #nextGeneration(group: string): number {
    const generation = (this.#generations.get(group) ?? 0) + 1;
    this.#generations.set(group, generation);
    return generation;
  }

  open(group: string): OpenedState | null {
    const pointer = readStatePointer(this.#dir, group);
    if (pointer === null) return null;
    if (pointer.diverged !== undefined) throw new StateCorruptionError(pointer.diverged);
    const path = this.#path(group, pointer.generation);
    if (!existsSync(path)) throw new StateCorruptionError(`${path} is missing`);
    this.#removeOtherGenerations(group, pointer.generation);
    return this.#openGeneration(group, pointer);
  }

  #openGeneration(group: string, pointer: StatePointer): OpenedState {
    const path = this.#path(group, pointer.generation);
    this.#generations.set(group, pointer.generation);
    const machine = SqliteStateMachine.open(path);
    if (machine.sizeBytes() <= QUICK_CHECK_BYTES_MAX) machine.quickCheck();
    this.#liveStates.set(group, { machine, scrubbedIndex: pointer.scrubbedIndex });
    return { machine, generation: pointer.generation, installedAt: pointer.installedAt };
  }

  create(identity: StateIdentity, first: FirstRows): void {
    const { group } = identity;
    const generation = this.#nextGeneration(group);
    const path = this.#path(group, generation);
    removeDatabase(path);
    const confState = confOfMembers(first.voters);
    const machine = SqliteStateMachine.open(path, {
      create: { identity, confState, members: first.voters, position: first.position, level: first.level },
    });
    const durable = machine.checkpoint();
    machine.close();
    if (durable === null) throw new Error(`the first state of group ${group} could not be made durable`);
    fsyncDir(this.#dir);
    writeStatePointer(this.#dir, group, { format: 1, generation, installedAt: null });
  }

  #requireSpace(group: string, sizeBytes: number, side: 'sender' | 'receiver'): void {
    if (freeBytes(this.#dir) < sizeBytes + SPARE_BYTES)
      throw new SnapshotSpaceError(`a snapshot of group ${group} needs ${sizeBytes + SPARE_BYTES} bytes of free disk space on the ${side}`);
  }

  async copy(group: string): Promise<OutgoingSnapshot> {
    this.#requireSpace(group, this.#liveStates.get(group)?.machine.usedBytes() ?? 0, 'sender');
    const tempPath = join(this.#dir, `side-out-${group}-${randomBytes(6).toString('hex')}.db`);
    const { applied, confState } = await this.#enqueue(() => this.#snapshotThread.copy(this.livePath(group), tempPath));
    const { size } = await stat(tempPath);
    return { position: applied, confState, sizeBytes: size, chunks: () => fileChunks(tempPath), dispose: () => removeDatabase(tempPath) };
  }

  /**
   * Copies the live state for a backup, then verifies and hashes the copy.
   *
   * @throws StateCorruptionError, SnapshotSpaceError, or any error if `signal` aborts; no file is left then
   */
  async backup(group: string, signal: AbortSignal): Promise<BackupSnapshot> {
    const tempPath = join(this.#dir, `side-backup-${group}-${randomBytes(6).toString('hex')}.db`);
    try {
      const facts = await this.#enqueue(async () => {
        const pointer = readStatePointer(this.#dir, group);
        if (pointer === null) throw new Error(`group ${group} has no state to copy`);
        return this.#snapshotThread.backup(this.#path(group, pointer.generation), tempPath, signal);
      });
      return { ...facts, path: tempPath };
    } catch (error) {
      removeDatabase(tempPath);
      throw error;
    }
  }

  /**
   * Path of the present state.
   *
   * @throws Error if there is none
   */
  livePath(group: string): string {
    const pointer = readStatePointer(this.#dir, group);
    if (pointer === null) throw new Error(`group ${group} has no state`);
    return this.#path(group, pointer.generation);
  }

  /** Marks the present state durably as wrong. Only a snapshot that is received as a new member replaces it. */
  markDiverged(group: string, reason: string): void {
    const pointer = readStatePointer(this.#dir, group);
    if (pointer !== null) writeStatePointer(this.#dir, group, { ...pointer, diverged: reason });
  }

  #enqueue<T>(work: () => Promise<T>): Promise<T> {
    const turn = this.#lastCopy.then(work, work);
    this.#lastCopy = turn.catch(() => undefined);
    return turn;
  }

  async stage(group: string, expected: LogPosition, chunks: AsyncIterable<Uint8Array>, sizeBytes?: number): Promise<StagedState> {
    if (sizeBytes !== undefined) this.#requireSpace(group, sizeBytes, 'receiver');
    const path = join(this.#dir, `side-in-${group}-${randomBytes(6).toString('hex')}.db`);
    try {
      const file = await open(path, 'wx', 0o600);
      try {
        for await (const chunk of chunks) await file.write(chunk);
        await file.sync();
      } finally {
        await file.close();
      }
      const found = await this.#snapshotThread.verify(path);
      if (found.identity.group !== group || found.applied.index !== expected.index || found.applied.term !== expected.term) {
        throw new StateFormatError(
          `the copy is of group ${found.identity.group} at ${found.applied.term}:${found.applied.index}, not of ${group} at ${expected.term}:${expected.index}`,
        );
      }
    } catch (error) {
      await rm(path, { force: true });
      throw error;
    }
    const staged: StagedFile = { position: expected, path, discard: () => removeDatabase(path) };
    return staged;
  }

  install(group: string, staged: StagedState, old: OpenedState, onSwitched?: (state: OpenedState) => void): OpenedState {
    const { path, position } = staged as StagedFile;
    const pointer: StatePointer = {
      format: 1,
      generation: this.#nextGeneration(group),
      scrubbedIndex: this.#liveStates.get(group)?.scrubbedIndex,
      installedAt: { term: position.term, index: position.index },
    };
    const target = this.#path(group, pointer.generation);
    old.machine.close();
    removeDatabase(target);
    renameSync(path, target);
    fsyncDir(this.#dir);
    writeStatePointer(this.#dir, group, pointer);
    const opened = this.#openGeneration(group, pointer);
    onSwitched?.(opened);
    this.#removeOtherGenerations(group, pointer.generation);
    return opened;
  }

  /**
   * Replaces the file of the live state by a fresh copy, while entries go on being applied. The state machine stays the same object. After
   * a failure or a crash, the pointer names one complete file, and the other is removed.
   */
  switchToFreshCopy(group: string, { switched, fatal }: StateSwitch): Promise<void> {
    return this.#enqueue(async () => {
      const { machine } = must(this.#liveStates.get(group), `group ${group} is open`);
      const tempPath = join(this.#dir, `side-scrub-${group}-${randomBytes(6).toString('hex')}.db`);
      const generation = this.#nextGeneration(group);
      const path = this.#path(group, generation);
      const catchUp = new CatchUp(machine);
      let copy: SqliteStateMachine | null = null;
      try {
        await this.#snapshotThread.copy(this.livePath(group), tempPath);
        await this.#snapshotThread.verify(tempPath);
        if (!machine.isUsable) throw new Error('the state was closed or replaced meanwhile');
        renameSync(tempPath, path);
        fsyncDir(this.#dir);
        const freshCopy = SqliteStateMachine.open(path);
        copy = freshCopy;
        await catchUp.run(freshCopy, () => {
          const pointer = { ...must(readStatePointer(this.#dir, group), 'an open state has a pointer'), generation };
          try {
            writeStatePointer(this.#dir, group, pointer);
            machine.switchTo(freshCopy);
            switched(group, { machine, generation, installedAt: pointer.installedAt });
          } catch (error) {
            fatal(`group ${group} could not switch to its scrubbed state`, error as Error);
          }
        });
      } catch (error) {
        copy?.close();
        removeDatabase(tempPath);
        if (readStatePointer(this.#dir, group)?.generation !== generation) removeDatabase(path);
        throw error;
      } finally {
        catchUp.end();
      }
      await this.removeStale(group);
    });
  }

  /** Removes the files of replaced states. @returns false if a copy for a snapshot or backup is left, which may be as old */
  async removeStale(group: string): Promise<boolean> {
    const pointer = readStatePointer(this.#dir, group);
    for (const path of pointer === null ? [] : this.#otherGenerationPaths(group, pointer.generation)) await rm(path, { force: true });
    fsyncDir(this.#dir);
    return !readdirSync(this.#dir).some((name) => new RegExp(`^side-[a-z]+-${group}-[0-9a-f]{12}\\.db$`).test(name));
  }

  scrubbedIndex(group: string): number {
    return this.#liveStates.get(group)?.scrubbedIndex ?? 0;
  }

  markScrubbed(group: string, scrubbedIndex: number): void {
    const [live, pointer] = [this.#liveStates.get(group), readStatePointer(this.#dir, group)];
    if (live === undefined || pointer === null) return;
    writeStatePointer(this.#dir, group, { ...pointer, scrubbedIndex });
    live.scrubbedIndex = scrubbedIndex;
  }

  remove(group: string): void {
    this.#liveStates.delete(group);
    removeStatePointer(this.#dir, group);
    // A state file without a pointer counts as absent. If a crash leaves one, the next start removes it.
    this.#removeOtherGenerations(group, null);
    fsyncDir(this.#dir);
  }

  setAside(group: string, note: AsideNote): void {
    const pointer = pointerIfValid(this.#dir, group);
    const asidePath = join(this.#dir, `aside-${group}.db`);
    removeDatabase(asidePath);
    // The note is written first, so that a crash cannot hide a loss.
    this.updateAside(group, note);
    removeStatePointer(this.#dir, group);
    if (pointer === null) return;
    this.#generations.set(group, Math.max(pointer.generation, this.#generations.get(group) ?? 0));
    const path = this.#path(group, pointer.generation);
    for (const suffix of [...SIDE_SUFFIXES, ''])
      if (existsSync(`${path}${suffix}`)) renameSync(`${path}${suffix}`, `${asidePath}${suffix}`);
    this.#removeOtherGenerations(group, null);
    fsyncDir(this.#dir);
  }

  asideNote(group: string): AsideNote | null {
    const path = asideNotePath(this.#dir, group);
    return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as AsideNote) : null;
  }

  updateAside(group: string, note: AsideNote | null): void {
    const path = asideNotePath(this.#dir, group);
    if (note !== null) return writeFileDurable(path, `${JSON.stringify(note)}\n`);
    removeDatabase(join(this.#dir, `aside-${group}.db`));
    rmSync(path, { force: true });
  }

  /** Removes older generations. Readers that have one open can read on until they close it. */
  #removeOtherGenerations(group: string, generation: number | null): void {
    for (const path of this.#otherGenerationPaths(group, generation)) rmSync(path, { force: true });
  }

  #otherGenerationPaths(group: string, generation: number | null): readonly string[] {
    const filePattern = new RegExp(`^state-${group}-(\\d+)\\.db(-find)?(${SIDE_SUFFIXES.join('|')})?$`);
    return readdirSync(this.#dir).flatMap((name) => {
      const match = filePattern.exec(name);
      return match !== null && Number(match[1]) !== generation ? join(this.#dir, name) : [];
    });
  }
}

function asideNotePath(dir: string, group: string): string {
  return join(dir, `aside-${group}.json`);
}

/** Reads the pointer; null if it is damaged, which may be the reason for setting the state aside. */
function pointerIfValid(dir: string, group: string): StatePointer | null {
  try {
    return readStatePointer(dir, group);
  } catch (error) {
    if (error instanceof StateCorruptionError) return null;
    throw error;
  }
}

async function* fileChunks(path: string): AsyncIterable<Uint8Array> {
  const file = await open(path, 'r');
  try {
    for (;;) {
      const { bytesRead, buffer } = await file.read(Buffer.alloc(CHUNK_BYTES), 0, CHUNK_BYTES, null);
      if (bytesRead === 0) return;
      yield buffer.subarray(0, bytesRead);
    }
  } finally {
    await file.close();
  }
}
