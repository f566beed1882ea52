import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { formatOfName, formatOfText, parseDocument, TRANSFER_FORMATS, writeDocument } from './documents.ts';
import type { ParsedEntry } from './entry.ts';

describe('documents', () => {
  const parsed: fc.Arbitrary<ParsedEntry> = fc.record({
    key: fc.string({ minLength: 1, unit: 'grapheme' }),
    value: fc.string({ unit: 'grapheme' }),
    type: fc.constantFrom('text', 'json', 'yaml', 'number', 'boolean'),
  });

  test.each(TRANSFER_FORMATS)('round-trip exactly as %s', async (format) => {
    await fc.assert(
      fc.asyncProperty(fc.array(parsed, { maxLength: 6 }), async (entries) => {
        expect(await parseDocument(format, writeDocument(format, 'shop/prod', entries))).toMatchObject({ kind: 'entries', entries });
      }),
      { seed: 7, numRuns: 60 },
    );
  });

  test('that are plain maps keep the kind of their values', async () => {
    expect(await parseDocument('json', '{"a": "x", "b": 1.5, "c": true, "d": {"e": [1]}, "f": null}')).toMatchObject({
      kind: 'entries',
      entries: [
        { key: 'a', value: 'x', type: 'text' },
        { key: 'b', value: '1.5', type: 'number' },
        { key: 'c', value: 'true', type: 'boolean' },
        { key: 'd', value: '{\n  "e": [\n    1\n  ]\n}', type: 'json' },
        { key: 'f', value: 'null', type: 'json' },
      ],
    });
    expect(await parseDocument('yaml', 'a: x\nd:\n  e: [1]\n')).toMatchObject({
      kind: 'entries',
      entries: [
        { key: 'a', value: 'x', type: 'text' },
        { key: 'd', value: 'e: [1]\n', type: 'yaml' },
      ],
    });
  });

  test('that are plain maps keep digits, in JSON too', async () => {
    expect(await parseDocument('json', '\ufeff{"account": 12345678901234567890, "release": 1.10, "in": {"release": 1.10}}')).toMatchObject({
      entries: [
        { value: '12345678901234567890', type: 'number' },
        { value: '1.10', type: 'number' },
        { value: '{\n  "release": 1.10\n}', type: 'json' },
      ],
    });
  });

  test('of JSON may have comments, as the settings of .NET have', async () => {
    const text = '// all\n{\n  "Urls": "http://*:80", // "open"\n  /* "Old": 1,\n */ "Log": {"Level": "a,]//b", /* c */ },\n}\n';
    expect(await parseDocument('json', text)).toMatchObject({
      kind: 'entries',
      entries: [
        { key: 'Urls', value: 'http://*:80', type: 'text' },
        { key: 'Log', value: '{\n  "Level": "a,]//b"\n}', type: 'json' },
      ],
    });
    expect(await parseDocument('json', '{ // one\n  "a": 1 "b": 2 }')).toEqual({
      kind: 'error',
      message: expect.stringMatching(/^line 2, column 10: /) as string,
    });
  });

  test('are read whatever their lines end with', async () => {
    for (const end of ['\r\n', '\r'])
      for (const [format, text] of [
        ['yaml', 'a: x\nb:\n  c: 1\n'],
        ['env', 'a=x\nb="y"\n'],
        ['properties', 'a=x\nb=y\n'],
      ] as const)
        expect(await parseDocument(format, text.replaceAll('\n', end))).toEqual(await parseDocument(format, text));
  });

  test('of YAML that earlier exports have written are still read', async () => {
    const text =
      'confman: 1\nnamespace: shop\nentries:\n  - key: a\n    type: text\n    value: NO\n  - key: b\n    type: json\n    value: |\n      {}\n';
    expect(await parseDocument('yaml', text)).toMatchObject({
      kind: 'entries',
      namespace: 'shop',
      entries: [
        { key: 'a', value: 'NO', type: 'text' },
        { key: 'b', value: '{}\n', type: 'json' },
      ],
    });
  });

  test.each([
    ['json', '{', /line 1, column 2: the text ends/],
    ['json', '[1]', /map of keys/],
    ['yaml', 'a: [', /line 1/i],
    ['env', 'A=1\nnot a variable\n', /line 2 is not NAME=value/],
    ['properties', 'a=\\u1', /line 1/],
    ['json', '{"confman": 1, "entries": [{"key": "a"}]}', /entry 1 needs/],
    ['env', 'title = "shop"\n[db] # one\nhost = "a"\n', /^line 2 begins a section, as in INI and TOML/],
    ['properties', '; said\n[db]\nhost=a\n[cache]\nhost=b\n', /^line 2 begins a section, as in INI and TOML/],
    ['properties', 'a=1\n#---\nspring.config.activate.on-profile=prod\na=2\n', /^it holds 2 documents/],
  ] as const)('of %s that cannot be read say why: %s', async (format, text, message) => {
    expect(await parseDocument(format, text)).toEqual({ kind: 'error', message: expect.stringMatching(message) as string });
  });

  test.each([
    ['a.json', 'json'],
    ['x/b.YML', 'yaml'],
    ['.env', 'env'],
    ['.env.local', 'env'],
    ['prod.env', 'env'],
    ['a.PROPERTIES', 'properties'],
    ['a.toml', 'toml'],
    ['a.xml', null],
  ])('get their format from the file name: %s', (name, format) => {
    expect(formatOfName(name)).toBe(format);
  });
});

test.each([
  ['{"a": 1}', 'json'],
  ['# confman: {"type":"number"}\nlimit=10\n', 'env'],
  ['\nexport DB_URL="postgres://db"\n', 'env'],
  ['! a comment\r\ndb.pool.size = 5\r\n', 'properties'],
  ['region = "eu-west-1"\nsize = 3\n', 'env'],
  ['[db]\nhost=a\n', 'properties'],
  ['["db"]', 'json'],
  ['// all\n/* of\n it */\n{"a": 1}', 'json'],
  ['title=K\\u00f6ln\ndb.folder=C:\\\\db\n', 'properties'],
  ['TITLE="a"\ndb.folder="b"\n', 'env'],
  ['db/url: a=b\n', null],
  ['- a\n', null],
  ['', null],
])('the first line of %j says that it is %s', (text, format) => {
  expect(formatOfText(text)).toBe(format);
});
