/** What `up --encryption-key-file` does before and after the nodes start. */
import { existsSync } from 'node:fs';
import type { ConfmanClient } from '../../../../../lib/client/create-client.ts';
import { isConfmanError } from '../../../../../lib/client/errors.ts';
import { isInside, readKeyFile } from '../../../../libraries/encryption/key-file.ts';
import { idOfKey } from '../../../../libraries/encryption/keyring.ts';
import { activateKey } from '../../encryption/activate.ts';
import { addKey, KEEP_A_COPY } from '../../encryption/keygen.ts';
import { UsageError } from '../../../exit.ts';
import type { Io } from '../../../io.ts';
import { hint } from '../../../hints.ts';

/** Nodes that have just started may have yet to report their keys. */
const KEY_WAIT_MS = 30_000;

/** Validates the key file and returns the id of its first key. A missing file is created, unless the cluster has had one. */
export async function ensureKeyFile(io: Io, path: string, directory: string, hadKeyFile: boolean): Promise<string> {
  if (isInside(path, directory)) throw new UsageError(`--encryption-key-file must be outside the data directory ${directory}`);
  if (!existsSync(path)) {
    if (hadKeyFile)
      throw new UsageError(`this cluster needs its keys, but ${path} does not exist: name their file with --encryption-key-file`);
    await io.stderr.write(`confman: created ${path} with the key ${addKey(path)}. ${KEEP_A_COPY}\n`);
  }
  try {
    return readKeyFile(path, directory).map(idOfKey)[0] ?? '';
  } catch (error) {
    throw new UsageError(`--encryption-key-file ${error instanceof Error ? error.message : String(error)}`);
  }
}

/** Enables encryption in a cluster that was formed without it. */
export async function ensureEncrypted(io: Io, client: ConfmanClient, keyId: string): Promise<void> {
  try {
    if ((await client.cluster.encryption({ consistency: 'linearizable' })).data.activeKeyId !== null) return;
  } catch (error) {
    if (!(isConfmanError(error) && error.status === 401)) throw error;
    await io.stderr.write(`confman: the first admin key is revoked, so encryption was not checked; see ${hint('encryption status')}\n`);
    return;
  }
  await activateKey(client, keyId, KEY_WAIT_MS, { signal: io.interrupted });
  await io.stderr.write(`confman: enabled encryption; stored values are rewritten in the background, see ${hint('encryption status')}\n`);
}
