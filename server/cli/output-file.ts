/** Replaces a rendered file as a whole. Its readers see either the old text or the new one. */
import { randomBytes } from 'node:crypto';
import {
  closeSync,
  fchmodSync,
  fchownSync,
  fsyncSync,
  lstatSync,
  openSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { renameDurable } from '../libraries/disk/durable.ts';
import { UsageError } from './exit.ts';

export interface OutputFileOptions {
  /** Mode of a new file. It is private by default, because values may be secrets. */
  readonly mode: number;
  /** Whether to write into the existing file, for files that cannot be replaced. Readers may then see a part of the new text. */
  readonly inPlace: boolean;
}

/** Returns the present text of a file; null if it does not exist. */
export function currentText(path: string): string | null {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return null;
    throw error;
  }
}

/** Writes a file. @throws Error if that fails; the file is unchanged then, unless `inPlace` is set */
export function writeOutputFile(path: string, text: string, { mode, inPlace }: OutputFileOptions): void {
  const target = resolveLinks(path);
  const oldStats = statSync(target, { throwIfNoEntry: false });
  if (inPlace) {
    writeAndSync(openSync(target, 'w', mode), text);
    return;
  }
  // The name does not contain that of the file, which may be as long as a name can be.
  const tempFile = join(dirname(target), `.confman-${randomBytes(6).toString('hex')}.tmp`);
  try {
    const fd = openSync(tempFile, 'wx', 0o600);
    writeAndSync(fd, text, () => {
      const tempStats = statSync(tempFile);
      if (oldStats !== undefined && (oldStats.uid !== tempStats.uid || oldStats.gid !== tempStats.gid))
        fchownSync(fd, oldStats.uid, oldStats.gid);
      fchmodSync(fd, oldStats === undefined ? mode : oldStats.mode & 0o7777);
    });
    renameDurable(tempFile, target);
  } catch (error) {
    rmSync(tempFile, { force: true });
    throw writeErrorOf(error, path);
  }
}

function writeAndSync(fd: number, text: string, prepare = (): void => undefined): void {
  try {
    prepare();
    writeFileSync(fd, text);
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

/** Follows links to the real file, even if that does not exist yet. */
function resolveLinks(path: string): string {
  let target = resolve(path);
  for (let links = 0; links < 40; links++) {
    if (lstatSync(target, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return target;
    target = resolve(dirname(target), readlinkSync(target));
  }
  throw new Error(`${path} is a link that leads to itself`);
}

function writeErrorOf(error: unknown, path: string): Error {
  const code = codeOf(error);
  const message = error instanceof Error ? error.message : String(error);
  if (code === 'EBUSY' || code === 'EXDEV')
    return new Error(`${path} is a mount of its own and cannot be replaced: mount its folder instead, or use --in-place`, { cause: error });
  if (code === 'EPERM')
    return new Error(`${path} cannot keep its owner: run as that user, or use --in-place (${message})`, { cause: error });
  return new Error(`${path} cannot be written: ${message}`, { cause: error });
}

function codeOf(error: unknown): unknown {
  return error instanceof Error && 'code' in error ? error.code : undefined;
}

/** Parses an octal mode such as `0640`. The default is 0600. */
export function modeOption(text: string | undefined): number {
  if (text === undefined) return 0o600;
  if (!/^0?[0-7]{3}$/.test(text)) throw new UsageError('--mode is octal, such as 0640');
  return Number.parseInt(text, 8);
}
