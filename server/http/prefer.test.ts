import fc from 'fast-check';
import { expect, test } from 'vitest';
import { preferredWaitMs } from './prefer.ts';

test.each([
  [undefined, 0],
  ['wait=60', 60_000],
  ['respond-async, WAIT = "7" ; x=1', 7000],
  ['wait=5, wait=9', 5000],
  ['note="a, wait=9, b", wait=2', 2000],
  ['wait=99999999999999999999999', 600_000],
  ['wait=1.5', 0],
  ['wait=-1', 0],
  ['await=5', 0],
])('%j waits for %i ms', (header, ms) => {
  expect(preferredWaitMs(header)).toBe(ms);
});

test('any header gives a bounded time, and quoted text hides no preference', () => {
  fc.assert(
    fc.property(fc.string(), fc.nat(600), (text, seconds) => {
      expect(preferredWaitMs(`wait=${text}`)).toSatisfy((ms: number) => ms >= 0 && ms <= 600_000);
      expect(preferredWaitMs(`note=${JSON.stringify(text)}, wait=${seconds}`)).toBe(seconds * 1000);
    }),
    { seed: 1 },
  );
});
