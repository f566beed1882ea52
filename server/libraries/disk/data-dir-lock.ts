import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { makeDirDurable } from './durable.ts';
import { DataDirError } from './errors.ts';
import { Database } from '../sqlite/driver.ts';

/** Name of the file that is locked. Only SQLite may open it: see `lockDataDir`. */
export const LOCK_FILE = 'lock.db';
/** Name of the file with the holder's process id, which only messages use. */
const HOLDER_FILE = 'lock.pid';

export interface DataDirLock {
  /** Absolute path of the directory. */
  readonly dir: string;
  /** Releases the lock. A second call does nothing. */
  release(): void;
}

/**
 * Takes the exclusive lock on a data directory, and creates the directory if it does not exist.
 *
 * Node.js has no file locks, so this uses those of SQLite. An open exclusive transaction on an empty database holds fcntl locks, and the
 * kernel releases them when the process dies, even by `kill -9`, so there is nothing to clean up. SQLite also keeps track of its locks
 * within the process, so a second call from the same process is refused, even from another thread. There are two limits. Closing any other
 * descriptor of the file in this process releases the lock (a rule of fcntl), so nothing else may open `lock.db`, not even to copy it. On
 * network file systems without working fcntl locks, the directory is not protected.
 *
 * @throws DataDirError of kind `locked` if the directory is in use, `not-writable` if the disk is full or another user owns the directory
 */
export function lockDataDir(path: string): DataDirLock {
  const dir = resolve(path);
  makeDirDurable(dir);
  let database: InstanceType<typeof Database> | null = null;
  try {
    database = new Database(join(dir, LOCK_FILE), { timeout: 0 });
    database.exec('BEGIN EXCLUSIVE');
  } catch (error) {
    database?.close();
    // The message of SQLite does not name the directory.
    if (error instanceof Database.SqliteError && !isBusy(error))
      throw new DataDirError('not-writable', `the data directory ${dir} cannot be written: ${error.message}`, { cause: error });
    if (!isBusy(error)) throw error;
    throw new DataDirError(
      'locked',
      `the data directory ${dir} is in use by ${describeHolder(dir)}; a data directory belongs to one process`,
      {
        cause: error,
      },
    );
  }
  writeFileSync(join(dir, HOLDER_FILE), `${process.pid}\n`, { mode: 0o600 });
  return {
    dir,
    // Closing ends the transaction, in which nothing was written.
    release: () => void database.close(),
  };
}

function isBusy(error: unknown): boolean {
  return error instanceof Database.SqliteError && error.code.startsWith('SQLITE_BUSY');
}

function describeHolder(dir: string): string {
  try {
    return `process ${readFileSync(join(dir, HOLDER_FILE), 'utf8').trim()}`;
  } catch {
    return 'another process';
  }
}
