/** Names and retention of the files that `backup --keep` writes into a directory. */
import { readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { BackupHeader } from '../../../../backup/format.ts';

const SCHEDULED = /^(\w+)-\d{8}T\d{9}Z\.confman-backup$/;
/** Name that a download has in the directory until its header is known. */
export const PENDING_NAME = 'confman-backup';
const PARTIAL = /^\.confman-backup\.[0-9a-f]{12}\.part$/;
/** Time without a write after which a partial file belongs to a process that was killed. */
const PARTIAL_MS_MAX = 3_600_000;

/** File name of a backup. Those of one cluster sort by time. */
export function scheduledName({ clusterId }: BackupHeader, now: Date): string {
  return `${clusterId.replaceAll(/\W/g, '')}-${now.toISOString().replaceAll(/\W/g, '')}.confman-backup`;
}

/**
 * Keeps the backup `saved` and the newest `keep - 1` others of its cluster. Backups of other clusters stay, so that a cluster which was
 * recreated empty cannot rotate out the data of its predecessor.
 *
 * @returns the names of the deleted backups, and of those that are dated after `saved`. A clock was wrong then, so they do not count
 */
export function prune(directory: string, saved: string, keep: number): Readonly<Record<'deleted' | 'future', readonly string[]>> {
  const names = readdirSync(directory);
  const cluster = SCHEDULED.exec(saved)?.[1] ?? '';
  const own = names.filter((name) => SCHEDULED.exec(name)?.[1] === cluster).toSorted();
  const expired = own
    .filter((name) => name < saved)
    .toReversed()
    .slice(keep - 1);
  const idleMs = (name: string): number => Date.now() - (statSync(join(directory, name), { throwIfNoEntry: false })?.mtimeMs ?? 0);
  const abandoned = names.filter((name) => PARTIAL.test(name) && idleMs(name) > PARTIAL_MS_MAX);
  for (const name of [...expired, ...abandoned]) rmSync(join(directory, name), { force: true });
  return { deleted: expired, future: own.filter((name) => name > saved) };
}
