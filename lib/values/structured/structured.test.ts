import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseDocument } from '../documents.ts';
import { writeStructured } from './structured.ts';
import type { ParsedEntry } from '../entry.ts';
import type { Shape } from '../shape.ts';

const SHAPES: readonly Shape[] = [
  { separator: '.' },
  { separator: '.', lists: 'index' },
  { separator: '.', lists: 'brackets' },
  { separator: '..' },
];
const yaml = (value: string): readonly ParsedEntry[] => [{ key: 'k', type: 'yaml', value }];

test.each(['json', 'yaml', 'toml'] as const)('flattening undoes unflattening in %s, whatever the keys are', async (format) => {
  const key = fc.string({ unit: fc.constantFrom('a', '.b', '.0', '.1', '[0]', '[1]', '[01]', '.'), minLength: 1, maxLength: 4 });
  for (const [at, keys] of fc.sample(fc.uniqueArray(key, { maxLength: 8 }), { seed: 7, numRuns: 400 }).entries()) {
    const shape = SHAPES[at % SHAPES.length] ?? {};
    const entries = keys.map((each): ParsedEntry => ({ key: each, type: 'text', value: each }));
    const parsed = await parseDocument(format, writeStructured(format, entries, shape), shape);
    const read = parsed.kind === 'error' ? parsed.message : new Map(parsed.entries.map((entry) => [entry.key, entry.value]));
    expect(read).toEqual(new Map(keys.map((each) => [each, each])));
  }
});

test('YAML becomes JSON with its digits, aliases and merge keys', () => {
  const text = writeStructured('json', yaml('a: &a {x: 1.10, 01: 0644}\nb: {<<: *a, x: True}\nc:\n'), {});
  expect(text.replaceAll(/\s/g, '')).toBe('{"k":{"a":{"x":1.10,"01":"0644"},"b":{"x":true,"01":"0644"},"c":null}}');
});

test.each([
  ['a: !Ref b', 'has a tag'],
  ['a: 1\n---\na: 2', 'is not one document'],
  ['[a]: 1', 'has a key that is not text'],
  ['&a [*a]', 'has too many aliases'],
])('YAML that JSON cannot express is refused: %j', (value, reason) => {
  expect(() => writeStructured('json', yaml(value), {})).toThrow(`k: its YAML ${reason}`);
});

test("a name in brackets, as in Spring's maps, is not divided", () => {
  const entries: readonly ParsedEntry[] = [{ key: 'map.[a.b.c].d', type: 'text', value: 'x' }];
  expect(JSON.parse(writeStructured('json', entries, { separator: '.', lists: 'brackets' }))).toEqual({ map: { '[a.b.c]': { d: 'x' } } });
});

test.each<[Shape, readonly string[], unknown]>([
  [{ separator: '.' }, ['a.b', 'a.c.0'], { a: { b: 'v', c: { 0: 'v' } } }],
  [{ separator: '.' }, ['a.b', 'a.b.c'], { a: { b: 'v', 'b.c': 'v' } }],
  [{ separator: '.', lists: 'index' }, ['a.0', 'a.1.b', 'gap.1'], { a: ['v', { b: 'v' }], gap: { 1: 'v' } }],
  [{ separator: '.', lists: 'brackets' }, ['a[0]', 'a[1].b'], { a: ['v', { b: 'v' }] }],
])('unflattening by %j nests %j', (shape, keys, nested) => {
  const entries = keys.map((key): ParsedEntry => ({ key, type: 'text', value: 'v' }));
  expect(JSON.parse(writeStructured('json', entries, shape))).toEqual(nested);
});
