import { replaceFile } from '../../lib/client/node/atomic-file.ts';

/** Replaces a file of encryption keys atomically, because running nodes read it. */
export function writeKeyFile(file: string, keys: readonly Buffer[]): void {
  replaceFile(file, keys.map((key) => `${key.toString('base64')}\n`).join(''));
}
