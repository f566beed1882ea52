import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readProperties, writeProperties } from './properties.ts';

/** Characters for random texts, control characters included. The units of fast-check omit these or take long to list. */
const character = fc.integer({ min: 0, max: 0x2fff }).map((code) => String.fromCodePoint(code));

test('properties are read as Java reads them', () => {
  const text = [
    '# comment',
    '! comment',
    '#---',
    'server.port=8080',
    'a : 1',
    'b 2 ',
    'long = one, \\',
    '       two',
    'folder=C:\\\\app\\\\',
    'unicode=K\\u00f6ln \\t.',
    'spaced\\ key\\:x==y',
    'empty',
    '#---',
    '',
  ].join('\r\n');
  expect(readProperties(text).map(({ key, value }) => [key, value])).toMatchObject([
    ['server.port', '8080'],
    ['a', '1'],
    ['b', '2 '],
    ['long', 'one, two'],
    ['folder', 'C:\\app\\'],
    ['unicode', 'Köln \t.'],
    ['spaced key:x', '=y'],
    ['empty', ''],
  ]);
  expect(() => readProperties('a=1\npath=C:\\users')).toThrow('line 2 has \\u without four hexadecimal digits');
});

test('properties round-trip exactly, in ASCII', () => {
  const entry = fc.record({
    key: fc.string({ minLength: 1, unit: character }),
    value: fc.oneof(fc.string({ unit: character }), fc.stringMatching(/^[ \\=:#!\t\n]*$/)),
    type: fc.constantFrom('text' as const, 'json' as const, 'boolean' as const),
  });
  fc.assert(
    fc.property(fc.array(entry, { maxLength: 6 }), (entries) => {
      const text = writeProperties(entries);
      expect(text).toMatch(/^[\n -~]*$/);
      expect(readProperties(text)).toMatchObject(entries);
    }),
    { seed: 7, numRuns: 60 },
  );
});

test('null is written as the empty value, and read back as null', () => {
  const entries = [{ key: 'a', type: 'yaml', value: '~' }] as const;
  const text = writeProperties(entries);
  expect(text).toMatch(/^a=\n/m);
  expect(readProperties(text)).toMatchObject(entries);
});
