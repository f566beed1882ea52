import fc from 'fast-check';
import { expect, test } from 'vitest';
import { compileSchema, lintSchema } from './compile.ts';
import { instancesOf } from './instances.ts';
import { mismatchesOf } from './mismatches.ts';

const json = fc.jsonValue({ maxDepth: 2 });

test('finds a member of any JSON document by its path', () => {
  const step = fc.oneof(
    fc.array(json),
    fc.tuple(fc.string(), json).map(([name, other]) => ({ name, other })),
  );
  fc.assert(
    fc.property(fc.array(step, { maxLength: 4 }), (steps) => {
      let data: unknown = 'the marked member';
      for (const one of steps) data = Array.isArray(one) ? [...one, data, 0] : { [`${one.name}x`]: one.other, [one.name]: data };
      const path = steps.map((one) => (Array.isArray(one) ? String(one.length) : one.name)).toReversed();
      const text = JSON.stringify(data, null, 1);
      for (const type of ['json', 'yaml'] as const)
        expect(instancesOf(type, text)[0]?.offsetOf(path)).toBe(text.indexOf('"the marked member"'));
    }),
    { seed: 1, numRuns: 100 },
  );
});

test('a schema that passes the lint validates any data without an exception', () => {
  const keyword = fc.constantFrom(...'type enum const required items properties anyOf not pattern minimum dependencies format'.split(' '));
  const accepted = fc
    .dictionary(keyword, fc.oneof(json, fc.dictionary(keyword, json, { maxKeys: 1 })), { minKeys: 1, maxKeys: 2 })
    .map((schema) => JSON.stringify(schema))
    .filter((text) => lintSchema(text).errors.length === 0);
  fc.assert(
    fc.property(accepted, json, (text, data) => {
      expect(() => mismatchesOf(compileSchema(text), data)).not.toThrow();
    }),
    { seed: 1, numRuns: 500 },
  );
});
