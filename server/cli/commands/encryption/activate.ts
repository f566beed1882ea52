/** `encryption activate`. */
import { setTimeout as delay } from 'node:timers/promises';
import type { ConfmanClient } from '../../../../lib/client/create-client.ts';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import type { WriteOptions } from '../../../../lib/client/types.ts';
import { ActivateKeyRequest, type KeyActivated } from '../../../../lib/contract/schemas/encryption.ts';
import { flagOption } from '../../arguments.ts';
import { UsageError } from '../../exit.ts';
import { requireConsent } from '../../confirm.ts';
import type { Run } from '../../declaration.ts';
import { waitUntilIdle } from './status.ts';
import { hint } from '../../hints.ts';

const RETRY_MS = 250;
/** Nodes need a second to reload a key file that has just changed. */
const RELOAD_MS = 3000;

/** Activates a key, and retries for `waitMs` while nodes have yet to load it. */
export async function activateKey(client: ConfmanClient, keyId: string, waitMs: number, options: WriteOptions): Promise<KeyActivated> {
  for (const deadline = performance.now() + waitMs; ; await delay(RETRY_MS)) {
    try {
      return (await client.cluster.activateKey({ keyId }, options)).data;
    } catch (error) {
      if (!isConfmanError(error, 'key-not-distributed') || performance.now() > deadline) throw error;
    }
  }
}

export async function activate(run: Run, [keyId = '']: readonly string[]): Promise<undefined> {
  const { io } = run;
  const issue = ActivateKeyRequest.safeParse({ keyId }).error?.issues[0];
  if (issue !== undefined) throw new UsageError(issue.message);
  const connection = await run.connect();
  const { client, write, print } = connection;
  const { activeKeyId, keys } = (await client.cluster.encryption(write)).data;
  const question = 'Encryption cannot be turned off, and the values are lost if the key is. Enable it?';
  if (activeKeyId === null) await requireConsent(run, question, 'nothing was changed', 'enabling encryption');
  const activated = await activateKey(client, keyId, keys.length === 0 ? 0 : RELOAD_MS, write);
  await print(activated, () => `the key ${keyId} is active, version ${activated.version}\n`);
  if (activated.pending.length > 0)
    await io.stderr.write(`confman: these groups have not confirmed, and are retried: ${activated.pending.join(', ')}\n`);
  if (flagOption(run, 'wait')) {
    const idle = await waitUntilIdle(io, connection);
    await io.stderr.write(`Done: the stored values are encrypted with the key ${idle.activeKeyId}\n`);
  } else await io.stderr.write(`confman: stored values are rewritten in the background; see ${hint('encryption status --wait')}\n`);
}
