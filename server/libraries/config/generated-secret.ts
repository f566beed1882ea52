/** Secrets that Confman generates when they are first needed. They are stored beside its data, and only their owner can read them. */
import { randomBytes } from 'node:crypto';
import { closeSync, fsyncSync, linkSync, openSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { makeDirectory } from '../../../lib/client/node/make-directory.ts';

/** Returns 256 random bits as text that is safe in headers, shells and URLs. */
export function newSecret(prefix = ''): string {
  return `${prefix}${randomBytes(32).toString('base64url')}`;
}

/**
 * Returns the secret in `file`. The first call generates it. If two first calls run at the same time, both return the same secret.
 *
 * @throws Error if the file is empty, or if users other than its owner may read it
 */
export function readOrCreateSecret(file: string, prefix = ''): string {
  const existing = readGeneratedSecret(file);
  if (existing !== null) return existing;
  makeDirectory(dirname(file), 0o700);
  const tempFile = `${file}.${process.pid}.tmp`;
  const fd = openSync(tempFile, 'wx', 0o600);
  try {
    writeFileSync(fd, `${newSecret(prefix)}\n`);
    fsyncSync(fd);
  } catch (error) {
    rmSync(tempFile, { force: true });
    throw error;
  } finally {
    closeSync(fd);
  }
  try {
    // Unlike a rename, a link never replaces a file that another process has just created.
    linkSync(tempFile, file);
  } catch (error) {
    if (!hasErrorCode(error, 'EEXIST')) throw error;
  } finally {
    rmSync(tempFile, { force: true });
  }
  const created = readGeneratedSecret(file);
  if (created === null) throw new Error(`${file} vanished while it was being made`);
  return created;
}

/**
 * Returns the secret in `file`, or null if the file does not exist.
 *
 * @throws Error if the file is empty, or if users other than its owner may read it
 */
export function readGeneratedSecret(file: string): string | null {
  let text: string;
  try {
    text = readFileSync(file, 'utf8').trim();
  } catch (error) {
    if (hasErrorCode(error, 'ENOENT') || hasErrorCode(error, 'ENOTDIR')) return null;
    throw error;
  }
  if (process.platform !== 'win32' && (statSync(file).mode & 0o077) !== 0)
    throw new Error(`${file} holds a secret, but not only its owner may read it: chmod 600 it`);
  if (text === '') throw new Error(`${file} is to hold a secret, but it is empty`);
  return text;
}

/** Whether an error of the operating system has this code, such as `ENOENT`. */
export function hasErrorCode(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code;
}
