import { lchownSync, lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type DataDirLock, lockDataDir } from '../../libraries/disk/data-dir-lock.ts';

/** The owners of files. Only root can change them, so a test that runs as another user has its own. */
export interface Ownership {
  readonly isRoot: boolean;
  ownerOf(path: string): { readonly uid: number; readonly gid: number };
  give(path: string, uid: number, gid: number): void;
}

const SYSTEM_OWNERSHIP: Ownership = { isRoot: process.geteuid?.() === 0, ownerOf: (path) => lstatSync(path), give: lchownSync };

/**
 * Locks a data directory for a command that works on it. With the release, every file in it gets the owner of the directory: if root runs
 * the command, a node that runs as another user could not read the new files otherwise.
 *
 * @throws DataDirError if a node runs on the directory
 */
export function lockOffline(path: string, ownership = SYSTEM_OWNERSHIP): DataDirLock {
  const lock = lockDataDir(path);
  return {
    dir: lock.dir,
    release: () => {
      try {
        if (ownership.isRoot) giveToOwner(lock.dir, ownership);
      } finally {
        lock.release();
      }
    },
  };
}

function giveToOwner(dir: string, ownership: Ownership): void {
  const { uid, gid } = ownership.ownerOf(dir);
  for (const name of readdirSync(dir, { recursive: true, encoding: 'utf8' })) {
    const path = join(dir, name);
    const file = lstatSync(path);
    // No file of a node has a second name. One that has may be a file of the system, to which that owner has linked.
    const isOurs = file.isDirectory() || file.nlink === 1;
    if (isOurs && ownership.ownerOf(path).uid !== uid) ownership.give(path, uid, gid);
  }
}
