/**
 * Applies seeded histories of a file, with reverted commits. After each commit, every parser has to read from an export, a rendered
 * document and a template what it reads from the file. `CONFMAN_SEEDS=50` runs more seeds.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { typedPyYaml, typedTomllib } from '../../../../lib/values/testing/parsers.ts';
import { modelSeeds } from '../../../../testing/harness/seeds.ts';
import { Random } from '../../../../testing/sim/random.ts';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture();
const COMMITS = 6;
const NAMES = ['a', 'b', 'c', 'd', 'e', 'f'];

type Format = 'yaml' | 'json' | 'toml';
/** A scalar as the file has it, a list or a map. */
type Value = string | readonly Value[] | ReadonlyMap<string, Value>;
type Reader = (texts: readonly string[]) => readonly unknown[];

const words = (text: string): string[] => text.split(/\s+/);
const JSON_WORDS = words('0 -7 123 3.9 3.10 1e-05 1E3 1.5e+3 true false');
const BARE_YAML = words(`no NO off Yes y n True ~ null 0644 09 0o17 0x1F 0b11 1_000 +1 .5 1. 1234e56 .inf -.INF .nan 12:30 1:2.5
  2026-03-01 2026-03-01T10:00:00Z 12345678901234567890 a1b2c3d 8O 1.2.3 eu é`);
const BARE_TOML = words('0x1F 1_000 +1 inf -inf nan 2026-03-01 07:32:00 12:30:00.5 2026-03-01T10:00:00 2026-03-01T10:00:00+01:00');
const STRINGS = [...JSON_WORDS, ...BARE_YAML, ...BARE_TOML, '', '[1]', '{"a": 1}', 'a: b', 'a #b', '*a', ' a', 'a\nb\n'].map((text) =>
  JSON.stringify(text),
);
const BARE = {
  yaml: [...JSON_WORDS, ...BARE_YAML, '', '!!float 1.5', '!!str 1', '!!bool true', "'no'"],
  json: [...JSON_WORDS, 'null'],
  toml: [...JSON_WORDS, ...BARE_TOML],
};

/** Changes a part of a value: its quotes, its text or its kind. */
function edited(random: Random, format: Format, value: Value | undefined, depth: number): Value {
  if (value instanceof Map && (depth === 0 || random.chance(0.8))) {
    const members = value as ReadonlyMap<string, Value>;
    const names = NAMES.slice(0, NAMES.length - 2 * depth).filter(() => depth === 0 || random.chance(0.8));
    return new Map(
      names.map((name) => [name, random.chance(0.3) ? (members.get(name) ?? '0') : edited(random, format, members.get(name), depth + 1)]),
    );
  }
  if (typeof value === 'string' && random.chance(0.3)) {
    const unquoted = value.slice(1, -1);
    return value.startsWith('"') && BARE[format].includes(unquoted) ? unquoted : JSON.stringify(value);
  }
  if (depth < 3 && random.chance(0.25)) return edited(random, format, new Map(), depth);
  if (depth < 3 && random.chance(0.15))
    return Array.from({ length: random.pick([0, 1, 2]) }, () => edited(random, format, undefined, depth + 1));
  return random.pick(random.chance(0.6) ? BARE[format] : STRINGS);
}

function inline(value: Value, colon: string): string {
  if (typeof value === 'string') return value;
  if (Array.isArray(value)) return `[${value.map((item: Value) => inline(item, colon)).join(', ')}]`;
  return `{${Array.from(value as ReadonlyMap<string, Value>, ([name, member]) => `"${name}"${colon}${inline(member, colon)}`).join(', ')}}`;
}

function block(value: Value, indent: string): string {
  if (typeof value === 'string') return ` ${value}`;
  const children = Array.isArray(value)
    ? value.map((item: Value) => ['-', item] as const)
    : Array.from(value as ReadonlyMap<string, Value>, ([name, member]) => [`${name}:`, member] as const);
  return children.map(([start, child]) => `\n${indent}${start}${block(child, `${indent}  `)}`).join('') || ` ${inline(value, '')}`;
}

function fileOf(format: Format, root: Value): string {
  if (format !== 'toml') return `${format === 'json' ? inline(root, ': ') : block(root, '')}\n`;
  return Array.from(root as ReadonlyMap<string, Value>, ([name, member]) => `${name} = ${inline(member, ' = ')}\n`).join('');
}

const yamlReader =
  (version: '1.1' | '1.2'): Reader =>
  (texts) =>
    texts.map((text): unknown => parse(text, { version, intAsBigInt: true }));
const READERS: Record<Format, Record<string, Reader>> = {
  yaml: { PyYAML: typedPyYaml.read, 'YAML 1.1': yamlReader('1.1'), 'YAML 1.2': yamlReader('1.2') },
  json: { JSON: (texts) => texts.map((text): unknown => JSON.parse(text)) },
  toml: { tomllib: typedTomllib.read },
};

async function ok(line: string, stdin?: string): Promise<string> {
  const { code, stdout, stderr } = await cli.confman(line, stdin === undefined ? {} : { stdin });
  expect(code, `${line}\n${stdin}\n${stderr}`).toBe(0);
  return stdout;
}

async function outputsOf(format: Format, shape: string): Promise<readonly string[]> {
  const nesting = shape === '' ? (format === 'toml' ? '' : '--structured') : shape.replace('--flatten', '--unflatten');
  const outputs = [await ok(`export -n app --format ${format} ${nesting}`)];
  const hasTemplate = format !== 'toml' && shape === '';
  cli.write({ template: `{{ config | ${format} }}\n` });
  await ok(`render -n app --once --document out.${format} ${shape === '' ? '' : nesting} ${hasTemplate ? 'template:out' : ''}`);
  return [...outputs, ...[`out.${format}`, ...(hasTemplate ? ['out'] : [])].map((file) => readFileSync(cli.path(file), 'utf8'))];
}

const CASES = modelSeeds(1, 20).flatMap((seed) =>
  (['yaml', 'json', 'toml'] as const).flatMap((format) =>
    ['', '--flatten', '--flatten --lists index'].map((shape) => ({ format, shape, seed })),
  ),
);

test.runIf(typedPyYaml.isInstalled).each(CASES)('$format $shape, seed $seed', async ({ format, shape, seed }) => {
  const random = new Random(seed, format + shape);
  const commits: Value[] = [new Map()];
  const pairs: (readonly [file: string, output: string])[] = [];
  const storedAfter = new Map<string, unknown>();
  for (let count = 0; count < COMMITS; count += 1) {
    const isRevert = commits.length > 2 && (count === COMMITS - 1 || random.chance(0.3));
    if (isRevert) commits.pop();
    else commits.push(edited(random, format, commits.at(-1), 0));
    const file = fileOf(format, commits.at(-1)!);
    const source = `- --from ${format} -n app --prune ${shape}`;
    await ok(`apply ${source} --yes`, file);
    await ok(`plan ${source} --exit-code`, file);
    const stored = cli.api.entries('app').map(({ key, type, value }) => [key, type, value]);
    if (isRevert) expect(stored).toEqual(storedAfter.get(file));
    storedAfter.set(file, stored);
    for (const output of await outputsOf(format, shape)) pairs.push([file, output]);
  }
  for (const [name, read] of Object.entries(READERS[format])) {
    const readings = read(pairs.flat());
    expect(readings).not.toContain(null);
    for (const [at, [file, output]] of pairs.entries())
      expect(readings[2 * at + 1], `${name}\n${file}\n${output}`).toEqual(readings[2 * at]);
  }
});

test.runIf(typedPyYaml.isInstalled)('every parser reads a number of JSON as a number in YAML', async () => {
  const file = '{"a": 1e-05, "b": 1E3, "c": 1.5e3, "d": 3.10, "e": null, "f": "1e3"}';
  await ok('import - --from json -n app', file);
  const outputs = [...(await outputsOf('yaml', '')), await ok('export -n app --format yaml --plain')];
  const inPython = { a: '1e-05', b: '1000.0', c: '1500.0', d: '3.1', e: 'None', f: "'1e3'" };
  expect(typedPyYaml.read(outputs)).toEqual(outputs.map(() => inPython));
  expect(outputs.map((text): unknown => parse(text))).toEqual(outputs.map((): unknown => JSON.parse(file)));
});
