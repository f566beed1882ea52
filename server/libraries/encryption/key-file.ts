/** The key file: one key per line in base64. Empty lines and lines that begin with `#` are ignored. Errors never quote its content. */
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { resolve, sep } from 'node:path';
import { KEY_BYTES, KEYS_MAX } from './keyring.ts';

const FILE_BYTES_MAX = 64 * 1024;
const KEY_LINE = /^[A-Za-z0-9+/]{43}=$/;
const ADVICE = 'create one with "confman encryption keygen FILE"';

/** Returns the distinct keys, in their order. @throws Error that says what is wrong */
export function parseKeyFile(text: string): readonly Buffer[] {
  const keys = new Set<string>();
  for (const [at, line] of text
    .split(/\r\n?|\n/)
    .map((one) => one.trim())
    .entries()) {
    if (line === '' || line.startsWith('#')) continue;
    if (!KEY_LINE.test(line))
      throw new Error(`line ${at + 1} is not a key, which is ${KEY_BYTES} bytes in base64 in a UTF-8 file: ${ADVICE}`);
    keys.add(line);
  }
  if (keys.size === 0) throw new Error(`it has no key: ${ADVICE}`);
  if (keys.size > KEYS_MAX) throw new Error(`${keys.size} keys are too many, at most ${KEYS_MAX} are allowed: remove unused ones`);
  return [...keys].map((key) => Buffer.from(key, 'base64'));
}

export function isInside(path: string, directory: string): boolean {
  if (resolve(path).startsWith(`${resolve(directory)}${sep}`)) return true;
  return existsSync(directory) && existsSync(path) && realpathSync(path).startsWith(`${realpathSync(directory)}${sep}`);
}

export function readKeyText(path: string): string {
  const file = statSync(path, { throwIfNoEntry: false });
  if (file === undefined) throw new Error('there is no such file');
  if (!file.isFile() || file.size > FILE_BYTES_MAX) throw new Error(`it is not a regular file of at most ${FILE_BYTES_MAX} bytes`);
  return readFileSync(path, 'utf8');
}

/**
 * @param dataDir data directory that the file must not be in; null if there is none
 * @throws Error that names the file and says what is wrong
 */
export function readKeyFile(path: string, dataDir: string | null): readonly Buffer[] {
  try {
    const text = readKeyText(path);
    if (dataDir !== null && isInside(path, dataDir))
      throw new Error('it is inside the data directory, so every copy of the data would include the keys: move it elsewhere');
    return parseKeyFile(text);
  } catch (error) {
    throw new Error(`${path}: ${error instanceof Error ? error.message : String(error)}`, { cause: error });
  }
}
