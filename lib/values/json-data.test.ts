import fc from 'fast-check';
import { expect, test } from 'vitest';
import { jsonData } from './json-data.ts';
import { formatManifest, parseManifest } from './manifest.ts';
import { instancesOf } from './schema/instances.ts';

test('data with escaped names survives a round trip', () => {
  const name = fc.string({ unit: fc.constantFrom('\\', '"', '\n', 'n', ':'), maxLength: 2 });
  fc.assert(
    fc.property(fc.array(fc.tuple(name, fc.jsonValue({ maxDepth: 2 }))), (members) => {
      const data = members.map(([key, value]) => ({ roundTrip: 1, [key]: value }));
      expect(JSON.stringify(jsonData(JSON.stringify(data, null, 1)))).toBe(JSON.stringify(data));
    }),
  );
});

test('repeated names, __proto__, deep nesting and errors are handled as by JSON.parse', () => {
  expect(JSON.stringify(jsonData(String.raw`{"\n":1,"__proto__":{"a":1},"\u000a" :2}`))).toBe(String.raw`{"\n":2,"__proto__":{"a":1}}`);
  expect(jsonData(`${'['.repeat(20_000)}{"\\n":1}${']'.repeat(20_000)}`)).toHaveLength(1);
  expect(() => jsonData(String.raw`{"\n":1,}`)).toThrow(SyntaxError);
});

// On Node.js 24 and 26, `JSON.parse` reads the second name as the first.
const CONFUSED = ['a\\', 'a"'];

test('a manifest keeps the names of its files', () => {
  const texts = CONFUSED.map((name) => formatManifest({ scope: null, files: new Map(['Manifest', name].map((path) => [path, {}])) }));
  expect(texts.map((text) => [...(parseManifest(text)?.files.keys() ?? [])][1])).toEqual(CONFUSED);
});

test('a schema validates the names that a value has', () => {
  const texts = CONFUSED.map((name) => `{"validated":1,${JSON.stringify(name)}:1}`);
  expect(texts.map((text) => JSON.stringify(instancesOf('json', text)[0]?.data))).toEqual(texts);
});
