import { rmSync } from 'node:fs';

/**
 * Suffixes of the files that SQLite keeps beside a database. A database in WAL mode has a rollback journal too, while it is switched to
 * that mode. SQLite applies a journal or WAL that it finds to whichever database has that name, so none may outlive its own.
 */
export const SIDE_SUFFIXES: readonly string[] = ['-journal', '-wal', '-shm'];

/** Removes a database and the files beside it. */
export function removeDatabase(path: string): void {
  for (const suffix of ['', ...SIDE_SUFFIXES]) rmSync(`${path}${suffix}`, { recursive: true, force: true });
}
