import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Chain, TextStore, storedBytes } from './text-store.ts';

const BYTES_MAX = 4_000;
const text = fc.tuple(fc.string({ unit: 'grapheme', maxLength: 8 }), fc.nat(40)).map(([piece, count]) => piece.repeat(count));

test('every stored text is read back unchanged, however full and fragmented the store is', () => {
  const property = fc.property(fc.array(fc.tuple(text, fc.nat()), { minLength: 60, maxLength: 60 }), (steps) => {
    const store = new TextStore(BYTES_MAX);
    const stored: { readonly text: string; readonly chain: Chain }[] = [];
    const used = (): number => stored.reduce((sum, { chain }) => sum + storedBytes(chain.bytes), 0);
    for (const [added, victim] of steps) {
      const bytes = Buffer.byteLength(added);
      while (used() + storedBytes(bytes) > BYTES_MAX) for (const { chain } of stored.splice(victim % stored.length, 1)) store.remove(chain);
      stored.push({ text: added, chain: store.add(added, bytes) });
      expect(stored.map(({ chain }) => store.read(chain))).toEqual(stored.map((one) => one.text));
    }
  });
  fc.assert(property, { numRuns: 20, seed: 1 });
});

test('a removed text is erased', () => {
  const store = new TextStore(BYTES_MAX);
  const chain = store.add('secret', 6);
  store.remove(chain);
  expect(store.read(chain)).toBe('\0'.repeat(6));
});
