import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { EntryRow } from '../../state/types.ts';
import { entryJson, listJson, parseEntry, parseList } from './cached-rows.ts';

const text = fc
  .array(fc.oneof(fc.string({ unit: 'binary' }), fc.constantFrom(',"version":"', '\\', '"', '}', '\ud800')))
  .map((parts) => parts.join(''));
const timeMs = fc.integer({ min: 0, max: 2 ** 42 });
const GROUPS = ['default', 'eu-1'];

test('rows are parsed from their JSON as they were', () => {
  const row: fc.Arbitrary<EntryRow> = fc.record({
    namespace: text,
    key: text,
    type: fc.constantFrom('text', 'json'),
    revision: fc.nat(),
    position: fc.record({ term: fc.nat(), index: fc.maxSafeNat() }),
    createdAtMs: timeMs,
    updatedAtMs: timeMs,
    updatedBy: text,
    message: text,
    description: fc.option(text, { nil: undefined }),
    value: text,
  });
  const property = fc.property(
    row,
    fc.constantFrom(...GROUPS),
    fc.constantFrom(...GROUPS),
    fc.boolean(),
    (fields, group, origin, isBuffer) => {
      const stored = (json: string): string | Buffer => (isBuffer ? Buffer.from(json) : json);
      const one = { ...fields, group: origin === group ? undefined : origin };
      const entry = parseEntry(group, stored(entryJson(group, one)));
      expect([entry.position, entry.group]).toEqual([one.position, one.group]);
      expect({ ...entry }).toEqual(one);
      expect(parseList(group, stored(listJson(group, [one, one])), true).rows).toEqual([one, one]);
    },
  );
  fc.assert(property, { numRuns: 100, seed: 1 });
});
