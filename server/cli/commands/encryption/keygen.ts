/** `encryption keygen`: creates or extends a key file. */
import { randomBytes } from 'node:crypto';
import { closeSync, existsSync, fstatSync, fsyncSync, ftruncateSync, openSync, statSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { makeDirectory } from '../../../../lib/client/node/make-directory.ts';
import { fsyncDir } from '../../../libraries/disk/durable.ts';
import { parseKeyFile, readKeyFile, readKeyText } from '../../../libraries/encryption/key-file.ts';
import { idOfKey, KEY_BYTES } from '../../../libraries/encryption/keyring.ts';
import { CommandError, EXIT } from '../../exit.ts';
import { requireConsent } from '../../confirm.ts';
import type { Run } from '../../declaration.ts';

export const KEEP_A_COPY = 'Keep a copy of the file apart from the backups: without it, the values cannot be recovered';

/** Reading and writing by others, and writing by the group. */
const EXPOSING_BITS = 0o026;

/** Appends instead of replacing the file, so that it keeps the owner and mode that let a node read it. */
function appendDurably(path: string, text: string): void {
  makeDirectory(dirname(path), 0o700);
  const file = openSync(path, 'a', 0o600);
  const { size } = fstatSync(file);
  try {
    writeFileSync(file, text);
    fsyncSync(file);
  } catch (error) {
    ftruncateSync(file, size);
    throw error;
  } finally {
    closeSync(file);
  }
  fsyncDir(dirname(path));
}

/** Adds a key after a comment with its id, and returns the id. A file that would not be valid afterwards stays unchanged. */
export function addKey(path: string): string {
  const key = randomBytes(KEY_BYTES);
  try {
    const before = existsSync(path) ? readKeyText(path) : '';
    const added = `${/[^\n]$/.test(before) ? '\n' : ''}# ${idOfKey(key)}\n${key.toString('base64')}\n`;
    parseKeyFile(before + added);
    appendDurably(path, added);
  } catch (cause) {
    throw new CommandError(`no key was added to ${path}: ${cause instanceof Error ? cause.message : String(cause)}`, EXIT.other, {
      cause,
    });
  }
  return idOfKey(key);
}

/** Whether a file has keys, and none of them has the comment that `addKey` writes. A cluster secret looks like such a file. */
function isForeign(path: string): boolean {
  try {
    const text = readKeyText(path);
    return !parseKeyFile(text).some((key) => text.includes(`# ${idOfKey(key)}`));
  } catch {
    // `addKey` creates the file, or says what is wrong with it.
    return false;
  }
}

export async function keygen(run: Run, [file = '']: readonly string[]): Promise<undefined> {
  const { io } = run;
  const path = resolve(io.cwd, file);
  if (isForeign(path)) {
    const doubt = `keygen did not write ${path}. If it is the cluster secret, adding a key damages it`;
    await requireConsent(run, `${doubt}. Add a key?`, 'no key was added', 'extending a file that may be the cluster secret');
  }
  await io.stdout.write(`${addKey(path)}\n`);
  const { length } = readKeyFile(path, null);
  const result =
    length === 1 ? `this is the only key in ${path}; to rotate, name the file that the nodes use` : `${path} now has ${length} keys`;
  await io.stderr.write(`confman: ${result}. ${KEEP_A_COPY}\n`);
  const mode = statSync(path).mode & 0o777;
  if ((mode & EXPOSING_BITS) !== 0 && process.platform !== 'win32')
    await io.stderr.write(
      `confman: WARNING: ${path} has the mode 0${mode.toString(8)}, so other users can read or change the keys: run chmod 600 on it, or 640 for a node's group\n`,
    );
}
