/** Compares our readers and writers with the formats' own parsers, on generated texts. */
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type ImportFormat, parseDocument, writeDocument } from './documents.ts';
import { writeStructured } from './structured/structured.ts';
import { type Parser, bash, configparser, gitConfig, javaProperties, mysqlOptions, phpIni, pyYaml, tomllib } from './testing/parsers.ts';
import type { ParsedEntry } from './entry.ts';
import type { IniDialect, Shape } from './shape.ts';
import { jsonData } from './json-data.ts';

const sample = <T>(arbitrary: fc.Arbitrary<T>, numRuns: number): readonly T[] => fc.sample(arbitrary, { seed: 7, numRuns });
const oneOf = (...texts: readonly string[]): fc.Arbitrary<string> => fc.constantFrom(...texts);
const joined = (...parts: readonly fc.Arbitrary<string>[]): fc.Arbitrary<string> => fc.tuple(...parts).map((texts) => texts.join(''));
const some = (part: fc.Arbitrary<string>, maxLength: number): fc.Arbitrary<string> =>
  fc.array(part, { minLength: 1, maxLength }).map((texts) => texts.join(''));
const maybeQuoted = (text: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc.tuple(oneOf('', '', '"', "'"), text).map(([quote, inner]) => quote + inner + quote);

const iniValue = maybeQuoted(
  some(oneOf(...'a b 7 é = : # ; " \' \\ \\\\ \\n \\" [x] %(a)s Off E_ALL ${X}'.split(' '), ' ', ' ', ' #', ' ;'), 4),
);
const iniLine = fc.oneof(
  { weight: 6, arbitrary: joined(oneOf('', '', '', '  '), oneOf('k', 'l', 'm', 'n-o'), oneOf('=', ' = ', ' = ', ': '), iniValue) },
  {
    weight: 2,
    arbitrary: oneOf('', '; c', '# c', 'flag', 'p =', '  ["a", "b"]', '  more', '\n  more', 'q = a \\\nb', 'r[] = 1', '[t] ; c'),
  },
);
const INI = joined(oneOf('[s]\n'), some(joined(iniLine, oneOf('\n')), 3));
/** PHP skips lines without `=`, and everything after an open single quote. Only other programs' files have these. */
const INI_OF_PHP = INI.filter(
  (text) => !/^ *[\w-]+(?::|$)/m.test(text) && text.split('\n').every((line) => /^[^']*$|= ?'[^']*'$/.test(line)),
);

const envWord = oneOf(...'a b é $A ${A} $B \\$ \\\\ \\n \\" \\\' " \' # = ~ : ; & ` { } $ $$ $1'.split(' '), ' ', ' #', '\\\n');
const envDefault = joined(
  oneOf('${C:-', '${A:+', '${A:-', '${C-', '${X:-'),
  maybeQuoted(some(oneOf('q', ' ', '$A', '}', "'", '\\"'), 2)),
  oneOf('}'),
);
const envValue = maybeQuoted(some(fc.oneof({ weight: 4, arbitrary: envWord }, envDefault), 3));
const ENV = joined(oneOf('A=x\nC=\n'), some(joined(oneOf('B=', 'C=', 'export B='), envValue, oneOf('\n')), 2));

const PROPERTIES = some(
  oneOf(...'a b é = : # ! \\ \\\\ \\n \\t \\u00e9 \\u1 \\x " [a]'.split(' '), ' ', '\t', '\f', '\n', '\n', '\r\n', '\r', '\\\n'),
  12,
);

const YAML_SCALARS =
  'a yes No on y ~ null true TRUE 0 -1 +1 010 09 0o7 0x1F 0b1 1_000 1.10 1. .5 1e3 1.0e+3 1.0e3 12:30 1:2.5 .inf .nan 1.2.3 2026-03-01';
const yamlScalar = fc.oneof(
  maybeQuoted(oneOf(...YAML_SCALARS.split(' '), '')),
  maybeQuoted(some(oneOf('a', ' ', '#', ' #', ':', "''", '\\n', '\\x41', '\n    ', '\n\n    ', '-', 'é', '\u2028', '\u0085'), 4)),
  joined(oneOf('|', '|-', '|+', '>', '>-'), some(oneOf('\n    a', '\n      b', '\n', '\n    # c '), 4)),
  oneOf('!!str 1', '*x', '[1, a]', '{b: 1}', '{}', '{<<: *m, p: 3}', '{<<: [*m, {p: 4, r: 5}]}'),
  oneOf('{<<: *m, <<: {p: 4}}', '!!float 1', '!!bool yes', '!!int "7"', '!!int 1_0', '!!timestamp 2026-03-01'),
);
const YAML = joined(oneOf('x: &x 1\nm: &m {p: 1, q: 2}\na: '), yamlScalar, oneOf('\nb:\n  c: ', '\nb:\n  - '), yamlScalar, oneOf('\n'));

const tomlScalar = fc.oneof(
  oneOf(...'1 +1 -0 1_000 0x1F 0o7 0b1 1.10 +1.5 1e3 6_0.0E-1 inf -nan true 2026-03-01 07:32:00 1979-05-27T07:32:00Z [] {}'.split(' ')),
  fc
    .tuple(
      oneOf('"', "'", '"""', "'''"),
      some(oneOf('a', ' ', 'é', '#', '"', "'", '\\n', '\\\\', '\\u00e9', '\\U0001F600', '\n', '\\\n '), 4),
    )
    .map(([quote, text]) => quote + text + quote),
);
const tomlValue = fc.oneof(
  tomlScalar,
  tomlScalar,
  joined(oneOf('['), tomlScalar, oneOf(', 2,]')),
  joined(oneOf('{ x.y = '), tomlScalar, oneOf(' }')),
);
const TOML = some(
  joined(
    oneOf('', '', '[t]\n', '[t.u]\n', '[[v]]\n', '[v.w]\n'),
    oneOf('a', 'b', 'c.d', '"e.f"', '0'),
    oneOf(' = '),
    tomlValue,
    oneOf('\n', ' # c\n'),
  ),
  3,
);

function dataOf({ type, value }: ParsedEntry): unknown {
  return type === 'text' ? value : jsonData(value);
}

/** Flattens data as an import does, and drops the sign of zero. */
function flat(data: unknown, path: readonly string[] = []): readonly (readonly [string, unknown])[] {
  if (typeof data !== 'object' || data === null || (path.length > 0 && Object.keys(data).length === 0))
    return [[path.join('/'), data === 0 ? 0 : data]];
  return Object.entries(data).flatMap(([name, member]) => flat(member, [...path, name]));
}

/** Leaves out the empty key, which no entry may have, and the sections that `my_print_defaults` is not asked for. */
function compared(format: ImportFormat, data: object): ReadonlyMap<string, unknown> {
  return new Map(flat(data).filter(([key]) => (format === 'ini' ? key.startsWith('s/') : key !== '')));
}

describe('a text is read as its own parser reads it, or gets a note or an error with a line', () => {
  describe.each<[string, ImportFormat, Shape, fc.Arbitrary<string>, number, Parser]>([
    ['bash', 'env', {}, ENV, 400, bash],
    ['Properties', 'properties', {}, PROPERTIES, 1000, javaProperties],
    ['PyYAML', 'yaml', { separator: '/', lists: 'index' }, YAML, 400, pyYaml],
    ['tomllib', 'toml', { separator: '/', lists: 'index' }, TOML, 400, tomllib],
    ['configparser', 'ini', { dialect: 'python' }, INI, 400, configparser],
    ['configparser, without a dialect', 'ini', {}, INI, 400, configparser],
    ['git', 'ini', { dialect: 'git' }, INI, 150, gitConfig],
    ['git, without a dialect', 'ini', {}, INI, 150, gitConfig],
    ['MySQL', 'ini', { dialect: 'mysql' }, INI, 150, mysqlOptions],
    ['MySQL, without a dialect', 'ini', {}, INI, 150, mysqlOptions],
    ['PHP', 'ini', { dialect: 'php' }, INI, 400, phpIni],
    ['PHP, without a dialect', 'ini', {}, INI_OF_PHP, 400, phpIni],
  ])('%s', (_, format, shape, arbitrary, count, parser) => {
    test.runIf(parser.isInstalled)('on generated texts', async () => {
      const texts = sample(arbitrary, count);
      const readings = parser.read(texts);
      const misread: unknown[] = [];
      const accepted: { readonly text: string; readonly theirs: object; readonly entries: readonly ParsedEntry[] }[] = [];
      for (const [at, text] of texts.entries()) {
        const theirs = readings[at] ?? null;
        if (theirs === null) continue;
        const parsed = await parseDocument(format, text, shape);
        if (parsed.kind === 'error') {
          if (!/\bline \d/.test(parsed.message)) misread.push({ text, error: parsed.message });
          continue;
        }
        if (
          parsed.notes !== undefined ||
          parsed.entries.some(({ note, fault, line }) => (note ?? fault) !== undefined && line !== undefined)
        )
          continue;
        accepted.push({ text, theirs, entries: parsed.entries });
      }
      // A scalar such as `no` or a date is stored as it is written, so only the parser can tell what our output means.
      const results =
        format === 'yaml' || format === 'toml'
          ? parser.read(accepted.map(({ entries }) => writeStructured(format, entries, shape)))
          : accepted.map(({ entries }) => Object.fromEntries(entries.map((entry) => [entry.key, dataOf(entry)])));
      for (const [at, { text, theirs }] of accepted.entries()) {
        const ours = results[at] ?? {};
        if (!isDeepStrictEqual(compared(format, ours), compared(format, theirs))) misread.push({ text, ours, theirs });
      }
      expect(misread).toEqual([]);
      // Notes and errors on everything would pass the comparison too.
      expect(accepted.length).toBeGreaterThan(count / 30);
    });
  });
});

describe('a written text is read by its own parser as the same values', () => {
  const string = fc.oneof(
    some(oneOf(...'a 7 é 😀 = : # ; " \' \\ \\n $ [ ] { } - & ! | ~ ` %'.split(' '), ' ', '\t', '\n'), 5),
    oneOf(...YAML_SCALARS.split(' '), '', 'None', 'Off', '128M', 'C:\\dir\\', '---'),
  );
  const text = (key: string, value: string): ParsedEntry => ({ key, type: 'text', value });

  describe.each<[IniDialect, Parser]>([
    ['python', configparser],
    ['git', gitConfig],
    ['mysql', mysqlOptions],
    ['php', phpIni],
  ])('INI for %s', (dialect, parser) => {
    test.runIf(parser.isInstalled)('unless it is refused', () => {
      // PHP is meant to expand `${`.
      const values = sample(string, 300).filter((value) => !value.includes('${') && !value.includes('\n--'));
      const entries = values
        .map((value, at) => text(`s/k${at}`, value))
        .filter((entry) => {
          try {
            return writeStructured('ini', [entry], { dialect }) !== '';
          } catch {
            return false;
          }
        });
      expect(parser.read([writeStructured('ini', entries, { dialect })])).toEqual([
        Object.fromEntries(entries.map(({ key, value }) => [key, value])),
      ]);
      expect(entries.length).toBeGreaterThan(values.length * (dialect === 'python' ? 0.8 : 0.98));
    });
  });

  test.runIf(javaProperties.isInstalled)('properties', () => {
    const pairs = new Map(sample(fc.tuple(string, string), 300).filter(([key]) => key !== ''));
    const entries = Array.from(pairs, ([key, value]) => ({ ...text(key, value), type: 'number' as const, description: value }));
    expect(javaProperties.read([writeDocument('properties', 'a', entries)])).toEqual([Object.fromEntries(pairs)]);
  });

  const name = oneOf('a', 'b', 'no', '1', 'x y', 'c.d', '"', 'é');
  const { data } = fc.letrec<{ data: unknown }>((tie) => ({
    data: fc.oneof(
      { maxDepth: 3 },
      fc.oneof(string, fc.integer(), fc.boolean(), fc.constant(0.25)),
      fc.array(tie('data'), { maxLength: 3 }),
      fc.dictionary(name, tie('data'), { maxKeys: 3, noNullPrototype: true }),
    ),
  }));

  describe.each<['yaml' | 'toml', Parser]>([
    ['yaml', pyYaml],
    ['toml', tomllib],
  ])('%s', (format, parser) => {
    test.runIf(parser.isInstalled)('in every shape', async () => {
      const shapes: readonly Shape[] = [{}, { separator: '/' }, { separator: '__', lists: 'index' }, { separator: ':', lists: 'brackets' }];
      const documents = sample(fc.dictionary(name, data, { minKeys: 1, maxKeys: 3, noNullPrototype: true }), 300);
      const texts: string[] = [];
      for (const [at, document] of documents.entries()) {
        const shape = shapes[at % shapes.length] ?? {};
        const parsed = await parseDocument('json', JSON.stringify(document), shape);
        texts.push(parsed.kind === 'error' ? '' : writeStructured(format, parsed.entries.toReversed(), shape));
      }
      expect(parser.read(texts)).toEqual(documents);
    });
  });
});
