import fc from 'fast-check';
import { expect, test } from 'vitest';
import { covers, enclosingScope, overlap } from './scope.ts';

const pathOf = (...segments: string[]) =>
  fc.array(fc.constantFrom(...segments), { minLength: 1, maxLength: 3 }).map((all) => all.join('/'));

test('patterns match by segments, an overlap covers what both cover, and an enclosing scope loses nothing', () => {
  const property = fc.property(pathOf('a', 'ab', '*'), pathOf('a', 'ab', '*'), pathOf('a', 'ab'), (one, other, namespace) => {
    const isCovered = new RegExp(`^${one.replaceAll('*', '[^/]+')}(/|$)`).test(namespace);
    const both = overlap(one, other);
    expect(covers([one], namespace)).toBe(isCovered);
    expect(both !== null && covers([both], namespace)).toBe(isCovered && covers([other], namespace));
    expect(!isCovered || covers(enclosingScope([one]), namespace)).toBe(true);
  });
  fc.assert(property, { seed: 1, numRuns: 1000 });
});
