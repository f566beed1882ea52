/** Writes a new folder as a whole, or not at all. */
import { chmodSync, lstatSync, mkdtempSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { makeDirDurable, renameDurable, writeFileDurable } from '../../../../libraries/disk/durable.ts';
import { CommandError, EXIT } from '../../../exit.ts';

export interface NewFile {
  /** Path within the folder. */
  readonly path: string;
  readonly text: string;
  /** Whether other users may read it once it is copied out of its folder, which only the owner can enter. */
  readonly isPublic?: boolean;
}

/** Whether anything has this name, even a link that leads nowhere. */
export const isTaken = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false }) !== undefined;

export function below(folder: string, files: readonly NewFile[]): readonly NewFile[] {
  return files.map((file) => ({ ...file, path: join(folder, file.path) }));
}

/** @throws CommandError if the folder exists or cannot be written */
export function writeNewFolder(folder: string, files: readonly NewFile[]): void {
  if (isTaken(folder)) throw new CommandError(`${folder} exists already, and is not overwritten`, EXIT.conflict);
  let draft: string | undefined;
  try {
    makeDirDurable(dirname(folder));
    draft = mkdtempSync(join(dirname(folder), '.confman-'));
    for (const { path, text, isPublic = false } of files) {
      const file = join(draft, path);
      makeDirDurable(dirname(file));
      writeFileDurable(file, text);
      if (isPublic) chmodSync(file, 0o644);
    }
    // This fails if another process has put files there meanwhile.
    renameDurable(draft, folder);
  } catch (cause) {
    if (draft !== undefined) rmSync(draft, { recursive: true, force: true });
    throw new CommandError(`${folder} cannot be written: ${cause instanceof Error ? cause.message : String(cause)}`, EXIT.other, { cause });
  }
}
