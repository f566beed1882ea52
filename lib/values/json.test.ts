import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { formatJson, jsonMembers } from './format-json.ts';
import { readJson } from './json.ts';

function parses(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

describe('reading JSON', () => {
  test('agrees with JSON.parse on documents, whole and damaged', () => {
    const damaged = fc
      .tuple(fc.json(), fc.nat(), fc.constantFrom('', ',', '"', '{', ']', 'x', '\\', '0', '\n', ':', '-', '\u00a0', '\u007f', '\ud800'))
      .map(([text, at, put]) => {
        const position = at % (text.length + 1);
        return text.slice(0, position) + put + text.slice(put === '' ? position + 1 : position);
      });
    fc.assert(
      fc.property(fc.oneof(fc.json({ maxDepth: 5 }), damaged), (text) => {
        expect(readJson(text) === null, text).toBe(parses(text));
      }),
      { seed: 7, numRuns: 300 },
    );
  });

  test.each([
    ['{"a": 1 "b": 2}', 8, 'a "," or "}" is missing'],
    ['[1, 2,]', 6, 'there is one comma too many before this "]"'],
    ['{"a": 1,}', 8, 'there is one comma too many before this "}"'],
    ['{"a": yes}', 6, 'a value is missing: "yes" is not a JSON value'],
    ['```json\n{}\n```', 0, 'a value is missing: "```json" is not a JSON value'],
    ['// why\n{}', 0, 'JSON has no comments'],
    ['{\n  # why\n  "a": 1}', 4, 'JSON has no comments'],
    ['{"a": 1} /* why */', 9, 'JSON has no comments'],
    ['{a: 1}', 1, 'a name in double quotes is missing'],
    ['{"a" 1}', 5, 'a ":" is missing after the name'],
    ['', 0, 'a value is missing: the text ends here'],
    ['{"a": ', 6, 'the text ends before its "}"'],
    ['"a\nb"', 2, 'the string is not closed on its line'],
    ['"a\\x"', 2, 'JSON has no such escape'],
    ['"a', 2, 'the string is not closed'],
    ['1 2', 2, 'nothing may follow the value'],
  ])('reports where %j stops being JSON, and why', (text, offset, detail) => {
    expect(readJson(text)).toEqual({ offset, detail });
  });

  test('handles any depth', () => {
    expect(readJson('['.repeat(200_000))).toMatchObject({ offset: 200_000 });
    expect(formatJson(`${'['.repeat(5_000)}${']'.repeat(5_000)}`)?.length).toBeLessThan(5_000 * 2 * 205);
  });
});

describe('formatting JSON', () => {
  test('changes white space and nothing else', () => {
    expect(formatJson('{"a":1e400,"b":1.0,"c":1.10,"id":12345678901234567890}')).toBe(
      '{\n  "a": 1e400,\n  "b": 1.0,\n  "c": 1.10,\n  "id": 12345678901234567890\n}\n',
    );
    expect(formatJson('{"dup":1,"dup":"\\u00e4\\/"}')).toBe('{\n  "dup": 1,\n  "dup": "\\u00e4\\/"\n}\n');
    expect(formatJson('{ "a" : [ ] , "b" : { } }')).toBe('{\n  "a": [],\n  "b": {}\n}\n');
    expect(formatJson('{')).toBeNull();
  });

  test('gives what JSON.stringify gives where that loses nothing', () => {
    fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 4 }), (value) => {
        const text = JSON.stringify(value);
        expect(formatJson(text)).toBe(`${JSON.stringify(value, null, 2)}\n`);
      }),
      { seed: 7 },
    );
  });

  test('splits members by their source text', () => {
    expect(jsonMembers(' {"a": {"b": [1, 2]}, "\\u0061": 1.10 }')).toMatchObject([
      { name: 'a', value: '{"b": [1, 2]}' },
      { name: 'a', value: '1.10' },
    ]);
    expect([jsonMembers('{}'), jsonMembers('[{"a": 1}]'), jsonMembers('"a"'), jsonMembers('{"a"}')]).toEqual([[], null, null, null]);
  });
});
