/**
 * The replicated state machine of one group on SQLite. The consensus thread is its only writer.
 *
 * Each `apply` commits its effects and the applied position in one transaction (rule D13). That needs no fsync, because the log can repeat
 * it. `checkpoint` makes everything applied so far durable and returns its index. The log may only be compacted up to there (R13).
 */
import type { Statement } from 'better-sqlite3';
import type { LogPosition } from '../../lib/contract/model.ts';
import { assert, must } from '../../lib/kernel/assert.ts';
import type { WallMs } from '../clock/clock.ts';
import type { ConfState } from '../raft/types.ts';
import { applyCommand } from './apply/command.ts';
import { applyConfChange } from './apply/conf-change.ts';
import { ApplyContext, SYSTEM_ACTOR } from './apply/context.ts';
import { type Progress, readProgress } from './apply/progress.ts';
import { prepareStatements } from './apply/statements.ts';
import { decodeCommand } from './codec.ts';
import { contentHash } from './content-hash.ts';
import { type Connection, connectMemory, connectWriter, truncateWal } from './database.ts';
import { isBlank, migrate } from './ddl.ts';
import { StateCorruptionError, StateFormatError, toStateError, withStateErrors } from './errors.ts';
import { spaceUsage } from './space-usage.ts';
import { type ExpiringKeys, readExpiringKeys } from './identity/read/expiring-keys.ts';
import { COMMAND_LEVEL_MAX } from '../../lib/contract/command-levels.ts';
import { type Genesis, readCluster, writeGenesis } from './genesis.ts';
import { prepareRegistry } from './shards/read/registry.ts';
import { readTerms } from './read/terms.ts';
import { SqliteStateReader } from './sqlite-state-reader.ts';
import type { MemberInfo } from './member-info.ts';
import type { Registry } from '../shards/registry.ts';
import type { Applied, ApplyInput, EncryptionState, Stamp, StateIdentity, StateMachine, StateReader, TermRow } from './types.ts';
import type { Keyring } from '../libraries/encryption/keyring.ts';

/** Maximum number of terms that are remembered. Tokens of older terms are accepted without proof. */
export const TERMS_KEPT = 10_000;

/** Header of a frame in the write-ahead log, which also contains one page. */
const WAL_FRAME_HEADER_BYTES = 24;

export interface OpenOptions {
  /** First state to create if there is none. An existing state must belong to the same group, cluster and lineage. */
  readonly create?: Genesis | undefined;
  /** Whether SQLite checks the whole file for damage before it is used. Takes time in proportion to its size. */
  readonly quickCheck?: boolean | undefined;
  /** Maximum number of entries that the deletion of a namespace deletes in one step. For tests. */
  readonly endedAtOnceMax?: number | undefined;
}

interface WalFrames {
  readonly busy: number;
  readonly log: number;
  readonly checkpointed: number;
}

/** The state machine. States in memory serve the simulator and tests: they have no path, and their checkpoints cost nothing. */
export class SqliteStateMachine implements StateMachine {
  path: string | null;
  /** Receives the inputs of each `apply` while a copy of this state has to catch up with it. */
  onApplied: ((inputs: readonly ApplyInput[]) => void) | null = null;
  readonly identity: StateIdentity;
  #connection: Connection;
  #context: ApplyContext;
  readonly #pageBytes: number;
  /** Number of pages in the database; null if it has changed since they were counted. */
  #usedPages: number | null = null;
  #begin: Statement;
  #commit: Statement;
  #confState: ConfState;
  #members: readonly MemberInfo[];
  #readRegistry: () => Registry;
  /** The registry; undefined if it has to be read again. */
  #registry: Registry | null | undefined;
  #commonIndex: number;
  /** Error after which this machine accepts nothing more; null if there was none. */
  #failure: unknown = null;

  /**
   * Opens a state from a path, from `:memory:`, or from the bytes that `serialize` returned.
   *
   * @throws StateFormatError if there is no state, or it belongs to another group or a newer program
   * @throws StateCorruptionError if the file is damaged
   * @throws StateWriteError if it cannot be opened for writing
   */
  static open(source: string | Uint8Array, options: OpenOptions = {}): SqliteStateMachine {
    const inMemory = typeof source !== 'string' || source === ':memory:';
    const connection = inMemory ? connectMemory(typeof source === 'string' ? undefined : source) : connectWriter(source);
    try {
      return withStateErrors('write', () => new SqliteStateMachine(connection, inMemory ? null : source, options));
    } catch (error) {
      connection.sqlite.close();
      throw error;
    }
  }

  private constructor(connection: Connection, path: string | null, options: OpenOptions) {
    this.#connection = connection;
    this.path = path;
    if (isBlank(connection.sqlite)) {
      if (options.create === undefined) throw new StateFormatError(`there is no state at ${path ?? ':memory:'}`);
      writeGenesis(connection, options.create);
    } else {
      migrate(connection.sqlite);
    }
    if (options.quickCheck === true) this.quickCheck();
    const record = readCluster(connection);
    if (options.create !== undefined) assertSameIdentity(record.identity, options.create.identity);
    this.identity = record.identity;
    this.#confState = record.confState;
    this.#members = record.members;
    this.#pageBytes = connection.sqlite.pragma('page_size', { simple: true }) as number;
    this.#begin = connection.sqlite.prepare('BEGIN IMMEDIATE');
    this.#commit = connection.sqlite.prepare('COMMIT');
    this.#readRegistry = prepareRegistry(connection.db);
    const statements = prepareStatements(connection);
    const progress = readProgress(must(statements.meta.get(), 'a state has its meta row'));
    this.#context = new ApplyContext(record.identity.group, statements, progress, options.endedAtOnceMax);
    assertKnownLevel(this.#progress.level);
    this.#commonIndex = this.#progress.appliedIndex;
  }

  get #progress(): Progress {
    return this.#context.progress;
  }

  applied(): LogPosition {
    const { appliedTerm, appliedIndex } = this.#progress;
    return { term: appliedTerm, index: appliedIndex };
  }

  commonIndex(): number {
    return this.#commonIndex;
  }

  terms(): readonly TermRow[] {
    return withStateErrors('read', () => readTerms(this.#connection.db));
  }

  confState(): ConfState {
    return this.#confState;
  }

  members(): readonly MemberInfo[] {
    return this.#members;
  }

  lastStamp(): Stamp | null {
    return this.#progress.stamp;
  }

  level(): number {
    return this.#progress.level;
  }

  encryption(): EncryptionState {
    return this.#context.encryption;
  }

  isSweeping(): boolean {
    return this.#progress.deletionsIndex > 0;
  }

  expiringKeys(wallMs: WallMs): ExpiringKeys | null {
    return withStateErrors('read', () => readExpiringKeys(this.#connection, wallMs));
  }

  hasPausedRollout(): boolean {
    return withStateErrors('read', () => this.#context.statements.rollouts.active.all().some(({ state }) => state === 'paused'));
  }

  registry(): Registry | null {
    if (this.#registry !== undefined) return this.#registry;
    const registry = withStateErrors('read', () => this.#readRegistry());
    this.#registry = registry.epoch === 0 ? null : registry;
    return this.#registry;
  }

  /**
   * Applies entries in one transaction. If anything fails, all of them are rolled back and the machine accepts nothing more. The owner then
   * stops the replica.
   *
   * @throws UnknownCommandError or MalformedCommandError for a command that must not be skipped
   * @throws StateCorruptionError, StateWriteError for disk errors
   * @throws InvariantError for entries out of order
   */
  apply(inputs: readonly ApplyInput[]): readonly Applied[] {
    assert(this.#failure === null, () => `the state machine has failed before: ${String(this.#failure)}`);
    if (inputs.length === 0) return [];
    const { sqlite } = this.#connection;
    this.#usedPages = null;
    try {
      this.#begin.run();
      const applied = inputs.map((input) => this.#applyOne(input));
      this.#context.flushCounts();
      this.#writeProgress();
      this.#commit.run();
      if (applied.some(({ result }) => result?.kind === 'registry')) this.#registry = undefined;
      this.onApplied?.(inputs);
      return applied;
    } catch (error) {
      this.#failure = error;
      if (sqlite.inTransaction) sqlite.exec('ROLLBACK');
      throw toStateError(error, 'write');
    }
  }

  #applyOne(input: ApplyInput): Applied {
    const context = this.#context;
    const { progress, statements } = context;
    const { term, index, type, data } = input.entry;
    assert(index === progress.appliedIndex + 1, () => `entry ${index} does not follow on applied index ${progress.appliedIndex}`);
    assert(term >= progress.appliedTerm, () => `entry ${index} has term ${term}, the applied entry before it ${progress.appliedTerm}`);
    if (term > progress.appliedTerm) {
      statements.insertTerm.run({ term, firstIndex: index });
      statements.trimTerms.run({ keep: TERMS_KEPT });
    }
    progress.appliedTerm = term;
    progress.appliedIndex = index;

    const position: LogPosition = { term, index };
    if (type === 'conf-change') {
      this.#commonIndex = index;
      const changeStamp = input.stamp ?? null;
      context.beginEntry(position, changeStamp, input.by?.actor ?? SYSTEM_ACTOR, input.by?.requestId ?? '');
      this.#members = applyConfChange(context, input, this.#members, this.#confState);
      this.#confState = must(input.confState, 'checked by applyConfChange');
      this.#registry = undefined;
      return { position, result: null, replayed: false, resultPosition: position, stamp: changeStamp };
    }
    if (data.length === 0) return { position, result: null, replayed: false, resultPosition: position, stamp: null };

    const { command, stamp } = decodeCommand(data);
    if (command.body.type !== 'write') this.#commonIndex = index;
    assert(stamp !== null, () => `the command at ${index} was proposed without a stamp`);
    context.beginEntry(position, stamp, command.actor, command.requestId);
    const outcome = applyCommand(context, command);
    const { result, replayed, resultPosition, change } = outcome;
    if (replayed) return { position, ...outcome, stamp };
    return { position, result, replayed, resultPosition, stamp, change };
  }

  #writeProgress(): void {
    const { stamp, ...row } = this.#context.progress;
    // V8 is slow at adding properties after a spread.
    this.#context.statements.updateMeta.run({
      stampMs: stamp?.ms ?? null,
      stampCounter: stamp?.counter ?? null,
      stampNode: stamp?.node ?? null,
      ...row,
    });
  }

  /** Index that is durable after a checkpoint. In memory that is the applied index, because nothing can be made durable. */
  checkpoint(shouldTruncate = false): number | null {
    const { appliedIndex } = this.#progress;
    if (this.path === null) return appliedIndex;
    return withStateErrors('write', () => {
      const { busy, log, checkpointed } = this.#walFrames('PASSIVE');
      if (busy !== 0 || log !== checkpointed) return null;
      if (shouldTruncate) truncateWal(this.#connection);
      return appliedIndex;
    });
  }

  walBytes(): number {
    if (this.path === null) return 0;
    const { log, checkpointed } = this.#walFrames('NOOP');
    return Math.max(0, log - checkpointed) * (this.#pageBytes + WAL_FRAME_HEADER_BYTES);
  }

  #walFrames(mode: 'PASSIVE' | 'NOOP'): WalFrames {
    const [frames] = this.#connection.sqlite.pragma(`wal_checkpoint(${mode})`) as readonly WalFrames[];
    return must(frames, 'a checkpoint answers with one row');
  }

  /**
   * Checks the structure of the whole file.
   *
   * @throws StateCorruptionError with the first problem found
   */
  quickCheck(): void {
    withStateErrors('read', () => checkStructure(this.#connection));
  }

  hash(): string {
    return withStateErrors('read', () => contentHash(this.#connection));
  }

  sizeBytes(): number {
    return this.#readPragma('page_count') * this.#pageBytes;
  }

  usedBytes(): number {
    // This is read twice a second for every group of the node.
    this.#usedPages ??= this.#readPragma('page_count') - this.#readPragma('freelist_count');
    return this.#usedPages * this.#pageBytes;
  }

  spaceUsage(): ReturnType<typeof spaceUsage> {
    return spaceUsage(this.#connection.sqlite);
  }

  #readPragma(pragma: string): number {
    return this.#connection.sqlite.pragma(pragma, { simple: true }) as number;
  }

  /** The whole state as the bytes of a database file, for `open`. */
  serialize(): Uint8Array {
    return this.#connection.sqlite.serialize();
  }

  /**
   * A reader on this machine's own connection, for states in memory. It must not be used during `apply`.
   * Closing it closes nothing.
   */
  reader(keyring?: Keyring): StateReader {
    return new SqliteStateReader(this.#connection, { owned: false, keyring });
  }

  /** Whether the machine is open and has not failed. */
  get isUsable(): boolean {
    return this.#failure === null && this.#connection.sqlite.open;
  }

  /** Continues on the file of a copy that has applied the same entries, and closes the old one. `copy` must not be used again. */
  switchTo(copy: SqliteStateMachine): void {
    assert(copy.applied().index === this.applied().index, 'a copy has caught up before it takes over');
    const old = this.#connection;
    this.path = copy.path;
    this.#connection = copy.#connection;
    this.#context = copy.#context;
    this.#begin = copy.#begin;
    this.#commit = copy.#commit;
    this.#readRegistry = copy.#readRegistry;
    this.#usedPages = null;
    old.sqlite.close();
  }

  close(): void {
    this.#connection.sqlite.close();
  }
}

/** Refuses a state whose level this program does not know. A program of an older version would not understand the next command. */
function assertKnownLevel(level: number): void {
  if (level <= COMMAND_LEVEL_MAX) return;
  throw new StateFormatError(
    `this cluster has risen to level ${level}, this program knows levels up to ${COMMAND_LEVEL_MAX}: start a newer version of Confman`,
  );
}

function assertSameIdentity(found: StateIdentity, expected: StateIdentity): void {
  const lineage = (identity: StateIdentity): string => identity.lineages.at(-1)?.id ?? '';
  if (found.group === expected.group && found.clusterId === expected.clusterId && lineage(found) === lineage(expected)) return;
  throw new StateFormatError(
    `the state is of group ${found.group} in cluster ${found.clusterId}.${lineage(found)}, not of ${expected.group} in ${expected.clusterId}.${lineage(expected)}`,
  );
}

/** @throws StateCorruptionError if SQLite finds the structure of the file damaged */
export function checkStructure({ sqlite }: Connection): void {
  const found = sqlite.pragma('quick_check(1)', { simple: true }) as string;
  if (found !== 'ok') throw new StateCorruptionError(`the state database is damaged: ${found}`);
}
