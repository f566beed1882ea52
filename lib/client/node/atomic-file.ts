/** Reads and replaces small files. They are always replaced as a whole, and only their owner can read them. */
import { closeSync, fsyncSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { makeDirectory } from './make-directory.ts';

let tempFileCount = 0;

/** Replaces a file. Readers find either the old text or the new one, even after a power loss. The mode is 0600. */
export function replaceFile(path: string, text: string): void {
  makeDirectory(dirname(path), 0o700);
  const tempPath = `${path}.${process.pid}.${tempFileCount++}.tmp`;
  const fd = openSync(tempPath, 'wx', 0o600);
  try {
    // `writeFileSync` writes the whole text or throws. A single `write` may end early on a full disk.
    writeFileSync(fd, text);
    fsyncSync(fd);
  } catch (error) {
    rmSync(tempPath, { force: true });
    throw error;
  } finally {
    closeSync(fd);
  }
  renameSync(tempPath, path);
}

/** Returns the text of a file; null when there is no such file. */
export function readFileIfAny(path: string): string | null {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (error instanceof Error && 'code' in error && (error.code === 'ENOENT' || error.code === 'ENOTDIR')) return null;
    throw error;
  }
}
