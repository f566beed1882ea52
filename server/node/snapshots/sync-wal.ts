import { type FileHandle, open } from 'node:fs/promises';

/**
 * Makes the write-ahead log of the state at `path` durable as far as it is written.
 *
 * @throws Error if the disk could not store what was written. A log that cannot be opened is left to the next checkpoint: the state may have
 * been removed, or the process may have no descriptor to spare.
 */
export async function syncWal(path: string): Promise<void> {
  let file: FileHandle;
  try {
    file = await open(`${path}-wal`, 'r+');
  } catch {
    return;
  }
  try {
    await file.datasync();
  } finally {
    await file.close();
  }
}
