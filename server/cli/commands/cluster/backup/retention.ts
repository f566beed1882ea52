/** Names and retention of the files that `backup --keep-last` writes into a directory. */
import { randomBytes } from 'node:crypto';
import { readdirSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { BackupHeader } from '../../../../libraries/backup/format.ts';

const BACKUP_NAME = /^(\w+)-\d{8}T\d{9}Z\.confman-backup$/;
/** Name that a download has in the directory until its header is known. */
export const PENDING_NAME = 'confman-backup';
const PARTIAL_NAME = /^\.(.+)\.[0-9a-f]{12}\.part$/;
/** Time without a write after which a partial file belongs to a process that was killed. */
const PARTIAL_MS_MAX = 3_600_000;

/** File name of a backup. Those of one cluster sort by time. */
export function scheduledName({ clusterId }: BackupHeader, now: Date): string {
  return `${clusterId.replaceAll(/\W/g, '')}-${now.toISOString().replaceAll(/\W/g, '')}.confman-backup`;
}

/**
 * Keeps the backup `savedName` and the newest `keep - 1` others of its cluster. Backups of other clusters stay, so that a cluster which was
 * recreated empty cannot rotate out the data of its predecessor.
 *
 * @returns the names of the deleted backups, and of those that are dated after `savedName`. A clock was wrong then, so they do not count
 */
export function prune(directory: string, savedName: string, keep: number): Readonly<Record<'deleted' | 'future', readonly string[]>> {
  const cluster = BACKUP_NAME.exec(savedName)?.[1] ?? '';
  const clusterBackups = readdirSync(directory)
    .filter((name) => BACKUP_NAME.exec(name)?.[1] === cluster)
    .toSorted();
  const expired = clusterBackups
    .filter((name) => name < savedName)
    .toReversed()
    .slice(keep - 1);
  for (const name of expired) rmSync(join(directory, name), { force: true });
  return { deleted: expired, future: clusterBackups.filter((name) => name > savedName) };
}

/** Path of a new hidden file, in which the download for `path` stays until it is complete. */
export function partialPath(path: string): string {
  return join(dirname(path), `.${basename(path)}.${randomBytes(6).toString('hex')}.part`);
}

/** Removes what killed downloads for `path` have left. It comes before a download, which they could otherwise keep from ever fitting. */
export function removeAbandoned(path: string): void {
  try {
    for (const name of readdirSync(dirname(path)).filter((one) => PARTIAL_NAME.exec(one)?.[1] === basename(path))) {
      const file = join(dirname(path), name);
      if (Date.now() - statSync(file).mtimeMs > PARTIAL_MS_MAX) rmSync(file);
    }
  } catch {
    // A backup may still succeed, for example into a directory that may not be listed.
  }
}
