/** Reloads the encryption keys of a node when their file changes, and logs the keys that it lacks. */
import type { NodeSettings } from '../config/node-settings.ts';
import { readKeyFile } from '../encryption/key-file.ts';
import { type Keyring, idOfKey } from '../encryption/keyring.ts';
import type { Logger } from '../node/runtime.ts';

/**
 * Returns a function to call periodically with the ids of the keys in use. The content is polled, because secret volumes replace a file by
 * swapping a link above it. That function returns false if the reload failed, which keeps the loaded keys.
 */
export function keyReloader(
  { encryptionKeyFile: file, data }: Pick<NodeSettings, 'encryptionKeyFile' | 'data'>,
  keyring: Keyring,
  logger: Logger,
): (inUse: readonly string[]) => boolean {
  let [failure, missing] = ['', ''];
  const load = (path: string, inUse: readonly string[]): void => {
    const keys = readKeyFile(path, data);
    const [before, after] = [keyring.ids(), keys.map(idOfKey)];
    // Memory may hold the last copy of such a key.
    const dropped = inUse.find((id) => before.includes(id) && !after.includes(id));
    if (dropped !== undefined) throw new Error(`${path}: it lacks the key ${dropped}, which is in use: put that key back`);
    if (failure === '' && before.join() === after.join()) return;
    failure = '';
    logger('info', 'encryption-keys-loaded', { keyIds: keyring.replace(keys).ids() });
  };
  return (inUse) => {
    try {
      if (file !== null) load(file, inUse);
    } catch (error) {
      if (failure !== String(error)) logger('error', 'encryption-keys-not-reloaded', { error: String(error) });
      failure = String(error);
    }
    const keyIds = inUse.filter((id) => !keyring.ids().includes(id));
    if (keyIds.length > 0 && keyIds.join() !== missing) logger('error', 'encryption-key-missing', { keyIds });
    missing = keyIds.join();
    return failure === '';
  };
}
