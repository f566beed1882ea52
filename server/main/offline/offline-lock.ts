import { lchownSync, lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type DataDirLock, lockDataDir } from '../../libraries/disk/data-dir-lock.ts';

/**
 * Locks a data directory for a command that works on it. With the release, every file in it gets the owner of the directory: if root runs
 * the command, a node that runs as another user could not read the new files otherwise.
 *
 * @throws DataDirError if a node runs on the directory
 */
export function lockOffline(path: string): DataDirLock {
  const lock = lockDataDir(path);
  return {
    dir: lock.dir,
    release: () => {
      try {
        if (process.geteuid?.() === 0) giveToOwner(lock.dir);
      } finally {
        lock.release();
      }
    },
  };
}

function giveToOwner(dir: string): void {
  const { uid, gid } = lstatSync(dir);
  for (const name of readdirSync(dir, { recursive: true, encoding: 'utf8' })) {
    const file = lstatSync(join(dir, name));
    // No file of a node has a second name. One that has may be a file of the system, to which that owner has linked.
    const isOurs = file.isDirectory() || file.nlink === 1;
    if (isOurs && file.uid !== uid) lchownSync(join(dir, name), uid, gid);
  }
}
