/** Loads the encryption keys of a node, and reloads them when their file changes. */
import type { NodeSettings } from '../config/node-settings.ts';
import { readKeyFile } from '../encryption/key-file.ts';
import { type Keyring, idOfKey } from '../encryption/keyring.ts';
import type { Logger } from '../node/runtime.ts';

const RELOAD_MS = 1_000;

/**
 * A failed reload keeps the loaded keys. The content is polled, because secret volumes replace a file by swapping a link above it.
 *
 * @returns the function that stops reloading
 * @throws Error if the first load fails
 */
export function loadKeys(
  { encryptionKeyFile: file, data }: Pick<NodeSettings, 'encryptionKeyFile' | 'data'>,
  keyring: Keyring,
  logger: Logger,
): () => void {
  if (file === null) return () => undefined;
  let failure = '';
  const load = (): void => {
    const keys = readKeyFile(file, data);
    if (failure === '' && keys.map(idOfKey).join() === keyring.ids().join()) return;
    failure = '';
    logger('info', 'encryption-keys-loaded', { keyIds: keyring.replace(keys).ids() });
  };
  load();
  const timer = setInterval(() => {
    try {
      load();
    } catch (error) {
      if (failure !== String(error)) logger('error', 'encryption-keys-not-reloaded', { error: String(error) });
      failure = String(error);
    }
  }, RELOAD_MS).unref();
  return () => clearInterval(timer);
}
