/** Prepares new contents of a data directory in the folder `staging/`, and puts them in place by renames. */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { makeDirectory } from '../../../lib/client/node/make-directory.ts';
import { fsyncDir, writeFileDurable } from '../../libraries/disk/durable.ts';

const STAGING = 'staging';
/** Name that `staging/` gets when everything is in place, so that a crash during its removal does not look like unfinished work. */
const STAGING_ENDED = 'staging-ended';
/**
 * File that exists only if everything in `staging/` is complete and durable. It contains the name of the folder for the old files, or
 * nothing.
 */
const COMPLETE_MARKER = 'whole';
/**
 * Parts of a data directory, in the order in which they are put in place. The identity is last, because it makes the directory that of a
 * node.
 */
const PARTS = ['state', 'log', 'identity.json'] as const;

/** Whether a restore or recovery in this data directory has not ended. No node may start on it then. */
export function hasUnfinishedStaging(dir: string): boolean {
  return existsSync(join(dir, STAGING));
}

/** Removes unfinished work and begins again. @returns the directory in which new contents are prepared */
export function beginStaging(dir: string): string {
  const staging = join(dir, STAGING);
  rmSync(staging, { recursive: true, force: true });
  mkdirSync(staging, { mode: 0o700 });
  for (const part of ['state', 'log']) mkdirSync(join(staging, part), { mode: 0o700 });
  fsyncDir(dir);
  return staging;
}

/** Discards new contents that were prepared, and removes what a crash has left of finished work. */
export function dropStaging(dir: string): void {
  for (const name of [STAGING, STAGING_ENDED]) rmSync(join(dir, name), { recursive: true, force: true });
  fsyncDir(dir);
}

/**
 * Durably notes that everything is prepared, and puts it in place.
 *
 * @param archiveName folder within `dir` for the old contents; null if there are none
 */
export function commitStaging(dir: string, archiveName: string | null): void {
  const staging = join(dir, STAGING);
  for (const part of ['state', 'log']) fsyncDir(join(staging, part));
  fsyncDir(staging);
  writeFileDurable(join(staging, COMPLETE_MARKER), archiveName ?? '');
  finishStaging(dir);
}

/** Whether everything is prepared and only renames are missing. */
export function isFullyStaged(dir: string): boolean {
  return existsSync(join(dir, STAGING, COMPLETE_MARKER));
}

/** Makes the missing renames. Can be repeated after a crash at any of them. */
export function finishStaging(dir: string): void {
  const staging = join(dir, STAGING);
  const archiveName = readFileSync(join(staging, COMPLETE_MARKER), 'utf8');
  const archiveDir = join(dir, archiveName);
  if (archiveName !== '') {
    makeDirectory(archiveDir, 0o700);
    fsyncDir(dir);
    for (const part of PARTS) {
      // A part that is no longer in `staging/` is already in place, and must not be moved away as an old one.
      const isStaged = existsSync(join(staging, part));
      if (isStaged && existsSync(join(dir, part))) renameSync(join(dir, part), join(archiveDir, part));
    }
    fsyncDir(archiveDir);
    fsyncDir(dir);
  }
  for (const part of PARTS) if (existsSync(join(staging, part))) renameSync(join(staging, part), join(dir, part));
  fsyncDir(dir);
  rmSync(join(dir, STAGING_ENDED), { recursive: true, force: true });
  renameSync(staging, join(dir, STAGING_ENDED));
  fsyncDir(dir);
  dropStaging(dir);
}
