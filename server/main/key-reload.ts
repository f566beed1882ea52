/** Reloads the encryption keys of a node when their file changes, and logs the keys that it lacks. */
import type { NodeSettings } from '../libraries/config/node-settings.ts';
import { readKeyFile } from '../libraries/encryption/key-file.ts';
import { type Keyring, idOfKey, missingKeyIds } from '../libraries/encryption/keyring.ts';
import type { Logger } from '../node/runtime.ts';
import type { EncryptionState } from '../state/types.ts';

/**
 * Returns a function to call periodically with the state of `default`. The content is polled, because secret volumes replace a file by
 * swapping a link above it. That function returns null, unless the reload failed. The loaded keys are kept then, and it returns
 * those that the file lacks.
 *
 * @param inheritedKeyIds keys that count as in use until a state has an active key
 */
export function keyReloader(
  { encryptionKeyFile: file, data }: Pick<NodeSettings, 'encryptionKeyFile' | 'data'>,
  keyring: Keyring,
  inheritedKeyIds: readonly string[],
  logger: Logger,
): (state: EncryptionState | undefined) => readonly string[] | null {
  let [lastError, loggedMissingIds, idsInUse] = ['', '', inheritedKeyIds];
  let idsInFile: readonly string[] = [];
  const load = (path: string): void => {
    idsInFile = [];
    const keys = readKeyFile(path, data);
    const [before, after] = [keyring.ids(), keys.map(idOfKey)];
    idsInFile = after;
    // Memory may hold the last copy of such a key.
    const dropped = idsInUse.find((id) => before.includes(id) && !after.includes(id));
    if (dropped !== undefined) throw new Error(`${path}: it lacks the key ${dropped}, which is in use: put that key back`);
    if (lastError === '' && before.join() === after.join()) return;
    lastError = '';
    logger('info', 'encryption-keys-loaded', { keyIds: keyring.replace(keys).ids() });
  };
  return (state) => {
    if (state !== undefined && state.keyId !== null) idsInUse = [state.keyId, ...state.previousKeyIds];
    try {
      if (file !== null) load(file);
    } catch (error) {
      if (lastError !== String(error)) logger('error', 'encryption-keys-not-reloaded', { error: String(error) });
      lastError = String(error);
    }
    const keyIds = state === undefined ? [] : missingKeyIds(state, keyring.ids());
    if (keyIds.length > 0 && keyIds.join() !== loggedMissingIds) logger('error', 'encryption-key-missing', { keyIds });
    loggedMissingIds = keyIds.join();
    return lastError === '' ? null : keyring.ids().filter((id) => !idsInFile.includes(id));
  };
}
