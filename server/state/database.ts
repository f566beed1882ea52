/**
 * Opens connections to a group's state. Settings that safety depends on are set and read back at every opening, because SQLite silently
 * ignores settings that it does not understand.
 */
import type Sqlite from 'better-sqlite3';
import { drizzle, type BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { Database } from '../libraries/sqlite/driver.ts';
import { StateFormatError, withStateErrors } from './errors.ts';

/** One connection: drizzle for queries, and the driver below it for everything else. */
export interface Connection {
  readonly sqlite: Sqlite.Database;
  readonly db: BetterSQLite3Database;
}

/** Lowest version of SQLite without the corruption by a reset write-ahead log (rule D8). */
const SQLITE_VERSION_MIN = [3, 51, 3] as const;

type Pragmas = readonly (readonly [name: string, set: string, readBack: string | number])[];

const COMMON_PRAGMAS: Pragmas = [
  ['temp_store', 'MEMORY', 2],
  ['cell_size_check', 'ON', 1],
  ['trusted_schema', 'OFF', 0],
];

/** Size to which a write-ahead log shrinks when it starts over. Steady writes need less, so they do not make it grow again each time. */
const WAL_RETAINED_BYTES = 64 * 1024 * 1024;
const WRITER_BUSY_MS = 1000;

const WRITER_PRAGMAS: Pragmas = [
  ['journal_mode', 'WAL', 'wal'],
  // The log can rebuild the state, so a commit needs no fsync. A checkpoint still writes the write-ahead log before the file.
  ['synchronous', 'NORMAL', 1],
  // On macOS, a plain fsync leaves the pages in the drive's cache. Other systems ignore this.
  ['checkpoint_fullfsync', 'ON', 1],
  // Checkpoints happen when the owner asks for them, between turns of the loop.
  ['wal_autocheckpoint', '0', 0],
  ['journal_size_limit', String(WAL_RETAINED_BYTES), WAL_RETAINED_BYTES],
  // A larger page cache costs memory in every group, and makes applying no faster.
  ['cache_size', '-8192', -8192],
  // Readers delay the writer for moments only, when they first open the file. Anything that takes longer is a second writer.
  ['busy_timeout', String(WRITER_BUSY_MS), WRITER_BUSY_MS],
  ...COMMON_PRAGMAS,
];

/** Settings for copying a write-ahead log beside the writer. `synchronous` also applies to the syncs of a checkpoint. */
const CHECKPOINTER_PRAGMAS: Pragmas = [
  ['synchronous', 'NORMAL', 1],
  ['checkpoint_fullfsync', 'ON', 1],
  ['wal_autocheckpoint', '0', 0],
  ['busy_timeout', '1000', 1000],
  ...COMMON_PRAGMAS,
];

/**
 * Settings for copies. SQLite counts writing the new file as a write, so `query_only` cannot be set. The file is opened for reading only.
 */
const COPIER_PRAGMAS: Pragmas = [['cache_size', '-8192', -8192], ['busy_timeout', '5000', 5000], ...COMMON_PRAGMAS];

const READER_PRAGMAS: Pragmas = [['query_only', 'ON', 1], ...COPIER_PRAGMAS];

const MEMORY_PRAGMAS: Pragmas = [['cache_size', '-65536', -65_536], ...COMMON_PRAGMAS];

function setPragmas(sqlite: Sqlite.Database, pragmas: Pragmas): void {
  for (const [name, set, readBack] of pragmas) {
    sqlite.pragma(`${name} = ${set}`);
    const found = sqlite.pragma(name, { simple: true });
    if (found !== readBack) throw new StateFormatError(`SQLite did not take ${name} = ${set}: it reads back ${String(found)}`);
  }
}

/** @throws StateFormatError if `version` is too old to be safe */
export function checkSqliteVersion(version: string): void {
  const parts = version.split('.').map(Number);
  for (const [i, least] of SQLITE_VERSION_MIN.entries()) {
    const part = parts[i] ?? 0;
    if (part > least) return;
    if (part < least)
      throw new StateFormatError(`SQLite ${version} can damage a database in WAL mode; ${SQLITE_VERSION_MIN.join('.')} or later is needed`);
  }
}

/**
 * Stops SQLite from planning a statement again whenever a number is bound after `LIMIT`, even an equal one. Planning would cost more than
 * running most statements. SQLite does not look at a number after a sign.
 */
function keepPlans(sqlite: Sqlite.Database): void {
  const prepare = sqlite.prepare.bind(sqlite);
  sqlite.prepare = (source: string) => prepare(source.replaceAll(/\blimit \?/gi, 'LIMIT +?'));
}

function connect(sqlite: Sqlite.Database, pragmas: Pragmas): Connection {
  try {
    checkSqliteVersion(sqlite.prepare('SELECT sqlite_version()').pluck().get() as string);
    setPragmas(sqlite, pragmas);
    keepPlans(sqlite);
    return { sqlite, db: drizzle({ client: sqlite }) };
  } catch (error) {
    sqlite.close();
    throw error;
  }
}

/** Opens the one writing connection of a state file, and creates the file if there is none. */
export function connectWriter(path: string): Connection {
  return withStateErrors('write', () => connect(new Database(path), WRITER_PRAGMAS));
}

/** Empties the write-ahead log of the writer, unless a reader uses it. SQLite first makes its pages durable in the state's file. */
export function truncateWal({ sqlite }: Connection): void {
  // Waiting for a reader would stop the loop.
  sqlite.pragma('busy_timeout = 0');
  try {
    sqlite.pragma('wal_checkpoint(TRUNCATE)');
  } finally {
    sqlite.pragma(`busy_timeout = ${WRITER_BUSY_MS}`);
  }
}

/** Creates the index beside a state (`search-index/`). It is not synced: that would delay the log, and no later process reads the file. */
export function connectIndex(path: string): Connection['sqlite'] {
  const sqlite = new Database(path);
  try {
    // Returns freed pages to the file system. It takes effect only as the first setting of a new file.
    sqlite.pragma('auto_vacuum = FULL');
    for (const pragma of ['journal_mode = WAL', 'synchronous = OFF', 'cache_size = -8192', 'temp_store = MEMORY']) sqlite.pragma(pragma);
    // The index has automatic checkpoints, at 4 MiB.
    sqlite.pragma(`journal_size_limit = ${8 * 1024 * 1024}`);
    return sqlite;
  } catch (error) {
    sqlite.close();
    throw error;
  }
}

/** Opens a connection that copies the write-ahead log of a state into its file, while another one writes. The file must exist. */
export function connectCheckpointer(path: string): Connection {
  return withStateErrors('write', () => connect(new Database(path, { fileMustExist: true }), CHECKPOINTER_PRAGMAS));
}

/** Opens a connection that only reads. The file must exist. */
export function connectReader(path: string): Connection {
  return withStateErrors('read', () => connect(new Database(path, { readonly: true, fileMustExist: true }), READER_PRAGMAS));
}

/** Opens a connection that reads the file and may write a copy of it elsewhere. */
export function connectCopier(path: string): Connection {
  return withStateErrors('read', () => connect(new Database(path, { readonly: true, fileMustExist: true }), COPIER_PRAGMAS));
}

/** Opens a state in memory, empty or from the bytes of a database file. For the simulator and tests. */
export function connectMemory(serialized?: Uint8Array): Connection {
  return withStateErrors('write', () =>
    connect(serialized === undefined ? new Database(':memory:') : new Database(withoutWalMark(serialized)), MEMORY_PRAGMAS),
  );
}

/**
 * The same database without the mark of a write-ahead log, which a database in memory cannot have: bytes 18 and 19 of the file's header.
 */
function withoutWalMark(serialized: Uint8Array): Buffer {
  const bytes = Buffer.from(serialized);
  if (bytes[18] === 2) bytes[18] = 1;
  if (bytes[19] === 2) bytes[19] = 1;
  return bytes;
}
