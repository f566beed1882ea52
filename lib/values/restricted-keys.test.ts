import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { TRANSFER_FORMATS, parseDocument, writeDocument } from './documents.ts';
import type { ParsedEntry } from './entry.ts';
import { hasRestrictedKeys } from './restricted-keys.ts';
import type { Shape } from './shape.ts';
import { writeStructured } from './structured/structured.ts';

async function read(...input: Parameters<typeof parseDocument>): Promise<readonly ParsedEntry[]> {
  const parsed = await parseDocument(...input);
  if (parsed.kind === 'error') throw new Error(parsed.message);
  return parsed.entries;
}

test.for(TRANSFER_FORMATS)('exactly the restricted keys come back as secrets from %s, with their descriptions', async (format) => {
  const entry = fc.record({
    key: fc.oneof(fc.string({ minLength: 1, unit: 'grapheme' }), fc.constantFrom('db', 'db/pin', 'DB_PIN', 'db.pin', 'db/pin/old')),
    value: fc.string({ unit: 'grapheme' }),
    type: fc.constantFrom('text', 'json'),
    description: fc.constantFrom(undefined, 'Ask sales'),
    isSecret: fc.constantFrom(undefined, true),
  });
  await fc.assert(
    fc.asyncProperty(fc.uniqueArray(entry, { selector: ({ key }) => key, maxLength: 6 }), async (entries) => {
      const text = writeDocument(format, 'shop', entries);
      const found = await read(format, text);
      expect(found.map(({ key, value, type, description, isSecret }) => ({ key, value, type, description, isSecret }))).toEqual(entries);
      expect(found.filter(({ isSecret, isCommented }) => isSecret === true && isCommented === true)).toEqual([]);
      expect(hasRestrictedKeys(text)).toBe(entries.some(({ isSecret }) => isSecret));
    }),
    { seed: 7, numRuns: 100 },
  );
});

const NESTED: readonly ParsedEntry[] = [
  { key: 'db/host', type: 'text', value: 'plain' },
  { key: 'db/pin', type: 'text', value: 'plum', isSecret: true },
  { key: 'ring', type: 'json', value: '{"a": ["plum"]}', isSecret: true },
  { key: 'ring_size', type: 'text', value: 'plain' },
];
const SHAPES: readonly Shape[] = [{}, { separator: '/' }, { separator: '__', lists: 'index' }, { separator: '.', lists: 'brackets' }];

test.for(['yaml', 'toml'] as const)('a secret stays one in whichever shape %s is read', async (format) => {
  for (const written of SHAPES.slice(0, 2))
    for (const shape of [...SHAPES, ...(format === 'yaml' ? [{ springProfiles: ['default'] }] : [])]) {
      const entries = await read(format, writeStructured(format, NESTED, written), shape);
      expect(entries.filter(({ isSecret }) => isSecret)).toEqual(entries.filter(({ value }) => value.includes('plum')));
      expect(entries.filter(({ value }) => value.includes('confman'))).toEqual([]);
    }
});

test('INI gets the comment that PHP knows too', () => {
  expect(writeStructured('ini', NESTED.slice(1, 2), { dialect: 'php' })).toMatch(/\n; confman-restricted = "db\/pin"\n$/);
});
