import { randomBytes } from 'node:crypto';
import { closeSync, fsyncSync, openSync, renameSync, statfsSync, unlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { makeDirectory } from '../../../lib/client/node/make-directory.ts';

/**
 * Makes the names in a directory durable. This is needed after a file in it was created, renamed or removed.
 *
 * @throws the error of the operation; never retry, the process has to stop
 */
export function fsyncDir(dir: string): void {
  const fd = openSync(dir, 'r');
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

/** Creates a directory and its missing parents, and makes all their names durable. */
export function makeDirDurable(dir: string): void {
  const path = resolve(dir);
  const first = makeDirectory(path, 0o700);
  if (first === undefined) return;
  for (let created = path; ; created = dirname(created)) {
    fsyncDir(dirname(created));
    if (created === resolve(first) || created === dirname(created)) return;
  }
}

/**
 * Renames a file durably within one directory. After a crash it has the old name or the new one. Its contents are complete only if they
 * were synced before.
 */
export function renameDurable(from: string, to: string): void {
  renameSync(from, to);
  fsyncDir(dirname(to));
  if (resolve(dirname(from)) !== resolve(dirname(to))) fsyncDir(dirname(from));
}

/**
 * Replaces a file durably and as a whole. After a crash it contains either the old bytes or the new ones, never a mixture.
 *
 * @param mode permissions of the file; 0600 by default
 */
export function writeFileDurable(path: string, bytes: Uint8Array | string, mode = 0o600): void {
  const tempFile = join(dirname(path), `.${basename(path)}.${randomBytes(6).toString('hex')}.tmp`);
  const fd = openSync(tempFile, 'wx', mode);
  try {
    try {
      writeFileSync(fd, bytes);
      fsyncSync(fd);
    } finally {
      closeSync(fd);
    }
    renameSync(tempFile, path);
  } catch (error) {
    unlinkIfExists(tempFile);
    throw error;
  }
  fsyncDir(dirname(path));
}

/** Returns how many bytes this process may still write on the file system of `dir`. */
export function freeBytes(dir: string): number {
  const stats = statfsSync(dir);
  return stats.bavail * stats.bsize;
}

function unlinkIfExists(path: string): void {
  try {
    unlinkSync(path);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ENOENT')) throw error;
  }
}
