/**
 * The encryption keys of a node, and the only code that encrypts and decrypts values. The keys are in shared memory, so a reload takes
 * effect in all threads at once.
 */
import { createCipheriv, createDecipheriv, createHmac, randomFillSync } from 'node:crypto';
import { assert } from '../../../lib/kernel/assert.ts';
import { ENVELOPE_VERSION, EncryptionError, KEY_ID_END, SALT_END, type Stored, TAG_BYTES, type ValueName, keyIdOf } from './envelope.ts';

export const KEYS_MAX = 8;
export const KEY_BYTES = 32;

const LABEL = 'confman value 1';
/** Reserves the bytes for the envelope's header, so that the associated data takes one buffer. */
const HEADER_SPACE = ' '.repeat(KEY_ID_END);
/** Each subkey is used once, so the nonce can be constant. */
const NONCE = Buffer.alloc(12);
/** Slots before the keys. The sequence number is odd while they are being replaced. */
const [SEQUENCE, COUNT, SLOTS_BYTES] = [0, 1, 8];

export function idOfKey(key: Uint8Array): string {
  return createHmac('sha256', key).update('confman key id 1').digest().toString('hex', 0, 8);
}

/** Returns the subkey for the salt of an envelope. */
function subkeyOf(key: Buffer, envelope: Buffer): Buffer {
  assert(envelope.length >= SALT_END, 'an envelope has a whole salt');
  return createHmac('sha256', key).update(LABEL).update(envelope.subarray(KEY_ID_END, SALT_END)).digest();
}

function associatedData(envelope: Buffer, { namespace, key }: ValueName): Buffer {
  const data = Buffer.from(`${HEADER_SPACE}${namespace}\0${key}`);
  for (let at = 0; at < KEY_ID_END; at += 1) data[at] = envelope.readUInt8(at);
  return data;
}

export function keyMissingError(id: string): EncryptionError {
  return new EncryptionError('encryption-key-missing', `this node lacks the encryption key ${id}: add it to its encryption-key-file`);
}

export class Keyring {
  /** Another thread constructs its view of the same keys from this. */
  readonly buffer: SharedArrayBuffer;
  readonly #slots: Int32Array;
  #keys: ReadonlyMap<string, Buffer> = new Map();
  #sequence = 0;

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(SLOTS_BYTES + KEYS_MAX * KEY_BYTES)) {
    this.buffer = buffer;
    this.#slots = new Int32Array(buffer, 0, 2);
  }

  /** Replaces all keys. Only one thread may call this. */
  replace(keys: readonly Uint8Array[]): this {
    assert(keys.length <= KEYS_MAX && keys.every(({ length }) => length === KEY_BYTES), 'keys were validated when they were read');
    Atomics.add(this.#slots, SEQUENCE, 1);
    new Uint8Array(this.buffer, SLOTS_BYTES).fill(0).set(Buffer.concat(keys));
    Atomics.store(this.#slots, COUNT, keys.length);
    Atomics.add(this.#slots, SEQUENCE, 1);
    return this;
  }

  /** Ids of the keys, in the order of the key file. */
  ids(): readonly string[] {
    return [...this.#currentKeys().keys()];
  }

  /** @throws EncryptionError `encryption-key-missing` */
  encrypt(keyId: string, name: ValueName, value: string): Buffer {
    // UTF-8 cannot encode lone surrogates, so the value would change.
    assert(value.isWellFormed(), 'a value is not well-formed Unicode');
    const head = randomFillSync(Buffer.allocUnsafe(SALT_END));
    head[0] = ENVELOPE_VERSION;
    head.write(keyId, 1, 'hex');
    const cipher = createCipheriv('aes-256-gcm', subkeyOf(this.#key(keyId), head), NONCE).setAAD(associatedData(head, name));
    return Buffer.concat([head, cipher.update(value, 'utf8'), cipher.final(), cipher.getAuthTag()]);
  }

  /** Returns the plaintext of a stored value. @throws EncryptionError */
  decrypt(name: ValueName, stored: Stored): string {
    if (typeof stored === 'string') return stored;
    const key = this.#key(keyIdOf(stored) ?? '');
    try {
      const decipher = createDecipheriv('aes-256-gcm', subkeyOf(key, stored), NONCE, { authTagLength: TAG_BYTES });
      decipher.setAAD(associatedData(stored, name)).setAuthTag(stored.subarray(-TAG_BYTES));
      const plaintext = decipher.update(stored.subarray(SALT_END, -TAG_BYTES));
      decipher.final();
      return plaintext.toString('utf8');
    } catch {
      const what = name.namespace === '' ? 'an idempotency record' : `a value of ${name.key} in ${name.namespace}`;
      throw new EncryptionError('decryption-failed', `${what} cannot be decrypted: its stored data was altered`);
    }
  }

  #key(id: string): Buffer {
    const key = this.#currentKeys().get(id);
    if (key !== undefined) return key;
    throw keyMissingError(id);
  }

  #currentKeys(): ReadonlyMap<string, Buffer> {
    for (let seen = Atomics.load(this.#slots, SEQUENCE); seen !== this.#sequence; seen = Atomics.load(this.#slots, SEQUENCE)) {
      if (seen % 2 !== 0) continue;
      // If the keys are replaced during this copy, the sequence number changes, and the loop copies them again.
      const keys = Array.from({ length: Atomics.load(this.#slots, COUNT) }, (_, at) =>
        Buffer.alloc(KEY_BYTES, new Uint8Array(this.buffer, SLOTS_BYTES + at * KEY_BYTES, KEY_BYTES)),
      );
      this.#keys = new Map(keys.map((key) => [idOfKey(key), key]));
      this.#sequence = seen;
    }
    return this.#keys;
  }
}

/** Ids of the keys that a node lacks, given the encryption state of `default`. Previous keys are needed until the rewrite has finished. */
export function missingKeyIds(
  {
    keyId,
    previousKeyIds,
    cursor,
  }: { readonly keyId: string | null; readonly previousKeyIds: readonly string[]; readonly cursor: unknown },
  loadedIds: readonly string[],
): readonly string[] {
  return keyId === null ? [] : [keyId, ...(cursor === null ? [] : previousKeyIds)].filter((id) => !loadedIds.includes(id));
}
