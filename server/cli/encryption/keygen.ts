/** `encryption keygen`: creates or extends a key file. */
import { randomBytes } from 'node:crypto';
import { closeSync, existsSync, fstatSync, fsyncSync, ftruncateSync, openSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { makeDirectory } from '../../../lib/client/node/make-directory.ts';
import { fsyncDir } from '../../disk/durable.ts';
import { parseKeyFile, readKeyFile, readKeyText } from '../../encryption/key-file.ts';
import { idOfKey, KEY_BYTES } from '../../encryption/keyring.ts';
import { CommandError, EXIT } from '../exit.ts';
import type { Run } from '../program.ts';

export const KEEP_A_COPY = 'Keep a copy of the file apart from the backups: without it, the values cannot be recovered';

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

export async function keygen({ io }: Run, [file = '']: readonly string[]): Promise<undefined> {
  const path = resolve(io.cwd, file);
  await io.stdout.write(`${addKey(path)}\n`);
  const { length } = readKeyFile(path, null);
  const result =
    length === 1 ? `this is the only key in ${path}; to rotate, name the file that the nodes use` : `${path} now has ${length} keys`;
  await io.stderr.write(`confman: ${result}. ${KEEP_A_COPY}\n`);
}
