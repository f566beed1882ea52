import { expect, test } from 'vitest';
import type { EntryType } from '../../../lib/contract/model.ts';
import { lintSchema } from '../../../lib/values/schema/compile.ts';
import { matchValues } from './match-job.ts';

function errorsOf(schema: object, type: EntryType, value: string): readonly string[] {
  const text = JSON.stringify(schema);
  expect(lintSchema(text).errors).toEqual([]);
  const [found = []] = matchValues({ kind: 'match', schemas: [text], values: [{ type, value, schemas: [0] }] });
  return found.map(({ line, detail }) => `${line}: ${detail}`);
}

test.each([
  [{ properties: { port: { maximum: 100 } } }, '!!omap\n- host: db\n- port: 999', ['3: must be at most 100']],
  [{ properties: { port: { maximum: 100 } } }, '!!omap\n- port: 99', []],
  [{ maxProperties: 1 }, '!!set\n? a\n? b', ['2: must have at most 1 properties']],
  [{ const: 'aGk=' }, '!!binary aGk=', []],
])('validates the content of tagged YAML: %j on %j', (schema, value, errors) => {
  expect(errorsOf(schema, 'yaml', value)).toEqual(errors);
});

test.each([
  [{ type: 'integer' }, '1e999', false],
  [{ type: 'integer' }, '1.0000000000000000001', false],
  [{ type: 'integer' }, '1e-999', false],
  [{ type: 'integer' }, '9007199254740992.5', false],
  [{ maximum: 9_007_199_254_740_992 }, '9007199254740993', false],
  [{ minimum: -9_007_199_254_740_992 }, '-9007199254740993', false],
  [{ const: 9_007_199_254_740_992 }, '9007199254740993', false],
  [{ multipleOf: 2 }, '9007199254740993', false],
  [{ maximum: 9_007_199_254_740_992 }, '9007199254740992', true],
  [{ type: 'integer', maximum: 100 }, '1.000e2', true],
  [{ type: 'integer', minimum: 0 }, '-0.0', true],
  [{ const: 0.1 }, '0.1', true],
  [{ type: 'integer', minimum: 1 }, '1234567890123456789', true],
  [{ maximum: 4 }, '3.14159265358979323846', true],
])('refuses a number whose rounding could decide the result: %j on %s', (schema, number, isValid) => {
  const errors = (line: number): unknown => (isValid ? [] : [expect.stringMatching(`^${line}: .*validated exactly`)]);
  expect(errorsOf(schema, 'number', number)).toEqual(errors(1));
  expect(errorsOf({ items: schema }, 'json', `[\n${number}]`)).toEqual(errors(2));
  expect(errorsOf({ items: schema }, 'yaml', `\n- ${number}`)).toEqual(errors(2));
});

test('finds an inexact hexadecimal number in YAML', () => {
  expect(errorsOf({ maximum: 9_007_199_254_740_992 }, 'yaml', '0x20000000000001')).toHaveLength(1);
  expect(errorsOf({ maximum: 255 }, 'yaml', '0xff')).toEqual([]);
});

test.each([
  ['postgres://db1:5432,db2:5432/x', true],
  ['mongodb://app:p,w@[::1]:27017,b:27017/?replicaSet=a,b', true],
  ['postgres://db1:5432,db2:port/x', false],
  ['postgres://db1:5432,/x', false],
  ['db1:5432,db2:5432', false],
])('the format url accepts %s: %s', (url, isValid) => {
  expect(errorsOf({ format: 'url' }, 'text', url).length === 0).toBe(isValid);
});

// From version 4.6.0 on, the validator refuses these values, which stored schemas accept.
test.each([
  ['hostname', 'db--replica.example.com'],
  ['idn-hostname', 'my_db'],
  ['iri', '/health'],
])('the format %s keeps accepting %s', (format, value) => {
  expect(errorsOf({ format }, 'text', value)).toEqual([]);
});

test.each(['type', 'id', 'properties'])('resolves a reference below the dependency %s', (name) => {
  const schema = {
    $schema: 'http://json-schema.org/draft-07/schema#',
    definitions: { port: { required: ['port'] } },
    dependencies: { [name]: { $ref: '#/definitions/port' } },
  };
  expect(errorsOf(schema, 'json', `{"${name}": 1}`)).toEqual(['1: must have the property "port"']);
});
