/** The document of a webhook has its URL and signing secrets, so it is encrypted as a whole. It is stored as text, like a request hash. */
import { EncryptionError, formatRequestHash, parseRequestHash, type ValueName } from '../../libraries/encryption/envelope.ts';
import type { Keyring } from '../../libraries/encryption/keyring.ts';

/** No namespace has an empty name, and no scope of an idempotency record has a colon. */
const nameOf = (webhook: string): ValueName => ({ namespace: '', key: `webhook:${webhook}` });

/** @param json null for a document that was altered, and stays unreadable */
export function encryptWebhook(keyring: Keyring, keyId: string, name: string, json: string | null): string {
  return formatRequestHash(keyring.encrypt(keyId, nameOf(name), json ?? ''));
}

/** @returns null if the document was altered. @throws EncryptionError `encryption-key-missing` */
export function decryptWebhook(keyring: Keyring, name: string, content: string): string | null {
  try {
    const json = keyring.decrypt(nameOf(name), parseRequestHash(content));
    return json === '' ? null : json;
  } catch (error) {
    if (error instanceof EncryptionError && error.code === 'decryption-failed') return null;
    throw error;
  }
}
