import { Validator } from '@cfworker/json-schema';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { deriveSchema, formOf, schemaOf } from './rule-form.ts';

test.each([
  [{ type: 'integer', minimum: 0, maximum: 100 }, 'range'],
  [{ enum: ['debug', 'info'] }, 'values'],
  [{ enum: [1, 2] }, 'values'],
  [{ type: 'string', pattern: '^a' }, 'pattern'],
  [{ type: 'string', format: 'url' }, 'url'],
  [{ enum: ['a, b'] }, 'json'],
  [{ enum: ['1'] }, 'values'],
  [{ enum: [true, false] }, 'values'],
  [{ enum: [1, '1'] }, 'values'],
  [{ enum: [1, '2'] }, 'json'],
  [{ type: 'integer', multipleOf: 2 }, 'json'],
  [false, 'json'],
])('shows %j as %s, and saves it unchanged', (schema, kind) => {
  const form = formOf({ keys: 'k', schema });
  expect([form.kind, schemaOf(form)]).toEqual([kind, schema]);
});

test('a derived schema accepts its value, and rejects another shape', () => {
  fc.assert(
    fc.property(fc.jsonValue({ maxDepth: 3 }), (data) => {
      expect(new Validator(deriveSchema(data)).validate(data).valid).toBe(true);
    }),
    { seed: 1 },
  );
  expect(new Validator(deriveSchema({ ports: [80] })).validate({ ports: ['80'] }).valid).toBe(false);
});
