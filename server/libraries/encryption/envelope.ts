/**
 * The stored form of an encrypted value. Nothing here needs a key.
 *
 *     0x01 | key id (8 bytes) | salt (24) | AES-256-GCM ciphertext | tag (16)
 */

export const ENVELOPE_VERSION = 1;
export const KEY_ID_END = 9;
export const SALT_END = 33;
export const TAG_BYTES = 16;
/** Bytes by which an envelope is longer than its plaintext. */
export const ENVELOPE_OVERHEAD = SALT_END + TAG_BYTES;

/** What an envelope is bound to. It has no revision or group, so rollbacks, publications and moves copy envelopes unchanged. */
export interface ValueName {
  readonly namespace: string;
  readonly key: string;
}

/** A value as a state holds it: plaintext, or an envelope. */
export type Stored = string | Buffer;

/** Id of the key that encrypted a value, in hexadecimal; null for plaintext. */
export function keyIdOf(stored: Stored): string | null {
  return typeof stored === 'string' ? null : stored.toString('hex', 1, KEY_ID_END);
}

export function plaintextBytes(stored: Stored): number {
  return typeof stored === 'string' ? Buffer.byteLength(stored) : stored.length - ENVELOPE_OVERHEAD;
}

const HASH_PREFIX = 'envelope:';

/** What the request hash of an idempotency record is bound to. No namespace has an empty name. */
export function requestHashName(scope: string): ValueName {
  return { namespace: '', key: scope };
}

/** The text that an idempotency record holds for an encrypted request hash. */
export function formatRequestHash(envelope: Buffer): string {
  return `${HASH_PREFIX}${envelope.toString('base64')}`;
}

export function parseRequestHash(text: string): Stored {
  return text.startsWith(HASH_PREFIX) ? Buffer.from(text.slice(HASH_PREFIX.length), 'base64') : text;
}

/** A value cannot be encrypted or decrypted. The replica is intact, and stays in service. */
export class EncryptionError extends Error {
  override readonly name = 'EncryptionError';
  readonly code: 'encryption-key-missing' | 'decryption-failed';

  constructor(code: EncryptionError['code'], message: string) {
    super(message);
    this.code = code;
  }
}
