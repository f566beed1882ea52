/** Random numbers from a seed, and password hashes without the thread pool. */
import nodeCrypto, { type ScryptOptions } from 'node:crypto';
import type { Random } from '../random.ts';
import { after, currentThread } from './kernel.ts';
import { replace } from './replace.ts';

/** Virtual time that a password hash takes. It is computed at the lowest cost. */
const SCRYPT_MS = 200;

/** That of the present host, also for modules that have kept a function of an earlier one. */
let random: Random;

export function simulateCrypto(seeded: Random): void {
  random = seeded;
  const fill = <View extends ArrayBufferView>(view: View, offset = 0, size = view.byteLength - offset): View => {
    const bytes = new Uint8Array(view.buffer, view.byteOffset + offset, size);
    for (let at = 0; at < size; at++) bytes[at] = random.u32();
    return view;
  };
  const randomBytes = (count: number): Buffer => fill(Buffer.alloc(count));
  const hex = (): string => randomBytes(16).toString('hex');
  const randomUUID = (): string => hex().replace(/(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-8$4-');
  replace(Math, { random: () => random.next() });
  replace(crypto, { getRandomValues: fill, randomUUID });
  replace(nodeCrypto, {
    randomBytes,
    randomUUID,
    randomFillSync: fill,
    randomInt: (first: number, end?: number) => (end === undefined ? random.int(first) : first + random.int(end - first)),
    scrypt: (password: string, salt: Buffer, bytes: number, _cost: ScryptOptions, done: (error: null, key: Buffer) => void) =>
      void after(SCRYPT_MS, currentThread(), () => done(null, nodeCrypto.scryptSync(password, salt, bytes, { N: 2 }))),
  });
}
