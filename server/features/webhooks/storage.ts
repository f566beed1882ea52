/** Reads and writes the documents of webhooks, which an encrypted cluster encrypts. */
import { EncryptionError } from '../../libraries/encryption/envelope.ts';
import { decryptWebhook, encryptWebhook } from './encryption.ts';
import type { Engine } from '../../engine/types.ts';
import type { DocumentRow } from '../../state/types.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { StoredWebhook } from './model.ts';

type Row = Pick<DocumentRow, 'name' | 'content'> | null | undefined;

/** @returns null if there is no webhook, or its document was altered. @throws EncryptionError `encryption-key-missing` */
export function tryDecodeWebhook({ keyring }: Engine, row: Row): StoredWebhook | null {
  if (typeof row?.content !== 'string') return null;
  return JSON.parse(decryptWebhook(keyring, row.name, row.content) ?? 'null') as StoredWebhook | null;
}

/** @returns null if there is no webhook. @throws EncryptionError */
export function decodeWebhook(engine: Engine, row: Row): StoredWebhook | null {
  const hook = tryDecodeWebhook(engine, row);
  if (hook !== null || typeof row?.content !== 'string') return hook;
  throw new EncryptionError('decryption-failed', `the stored data of the webhook ${row.name} was altered: delete it, and create it again`);
}

/** The content to store. If a key is activated meanwhile, the command is refused for its epoch. */
export function encodeWebhook(engine: Engine, name: string, hook: StoredWebhook): string {
  const { keyId } = engine.read(CLUSTER_GROUP, { type: 'encryption' }).data;
  const json = JSON.stringify(hook);
  return keyId === null ? json : encryptWebhook(engine.keyring, keyId, name, json);
}

/** Whether a user has paused a webhook; false if this node cannot decrypt it. */
export function isKnownPaused(engine: Engine, row: Row): boolean {
  try {
    return tryDecodeWebhook(engine, row)?.state === 'paused';
  } catch (error) {
    if (error instanceof EncryptionError) return false;
    throw error;
  }
}
