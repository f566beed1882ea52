import fc from 'fast-check';
import { expect, test } from 'vitest';
import { EncryptionError, keyIdOf, plaintextBytes } from './envelope.ts';
import { Keyring } from './keyring.ts';

const KEY = Buffer.from(Array.from({ length: 32 }, (_, at) => at));
const NAME = { namespace: 'shop', key: 'größe' };
// Computed from the format in README.md with Python's `hmac` and `cryptography`.
const ID = '4d42c005ae23c06d';
const ENVELOPE = Buffer.from('AU1CwAWuI8BtZGVmZ2hpamtsbW5vcHFyc3R1dnd4eXp7mJpmHqXZC6sXibFa2O25LwzC1yTiMSg6rw==', 'base64');
const keyring = new Keyring().replace([KEY]);

test('reads an envelope of an independent implementation', () => {
  expect([keyring.ids(), keyIdOf(ENVELOPE), keyring.decrypt(NAME, ENVELOPE)]).toEqual([[ID], ID, 'pässword']);
});

test('a subkey does not depend on earlier derivations', () => {
  const first = keyring.encrypt(ID, NAME, 'first');
  expect([keyring.decrypt(NAME, ENVELOPE), new Keyring(keyring.buffer).decrypt(NAME, first)]).toEqual(['pässword', 'first']);
});

test('every text comes back unchanged, and never has the same envelope twice', () => {
  fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (value) => {
      const envelope = keyring.encrypt(ID, NAME, value);
      expect([keyring.decrypt(NAME, envelope), plaintextBytes(envelope)]).toEqual([value, Buffer.byteLength(value)]);
      expect(keyring.encrypt(ID, NAME, value)).not.toEqual(envelope);
    }),
    { seed: 1, examples: [[''], ['\uFEFFa\0']] },
  );
});

test('an envelope that is altered, truncated or read under another name gives an error', () => {
  for (const [at, byte] of ENVELOPE.entries()) {
    expect(() => keyring.decrypt(NAME, Buffer.from(ENVELOPE).fill(byte ^ 1, at, at + 1))).toThrow(EncryptionError);
    expect(() => keyring.decrypt(NAME, ENVELOPE.subarray(0, at))).toThrow(EncryptionError);
  }
  for (const name of [
    { ...NAME, key: 'other' },
    { ...NAME, namespace: 'other' },
    { namespace: 'shopg', key: 'röße' },
  ])
    expect(() => keyring.decrypt(name, ENVELOPE)).toThrow(expect.objectContaining({ code: 'decryption-failed' }));
});

test('every view of the shared memory follows a reload', () => {
  const owner = new Keyring().replace([Buffer.alloc(32, 1), KEY]);
  const view = new Keyring(owner.buffer);
  expect(view.decrypt(NAME, ENVELOPE)).toBe('pässword');
  owner.replace([Buffer.alloc(32, 1)]);
  expect(() => view.decrypt(NAME, ENVELOPE)).toThrow(`lacks the encryption key ${ID}`);
  expect(() => view.encrypt(ID, NAME, 'v')).toThrow(`lacks the encryption key ${ID}`);
});
