import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type ImportFormat, TRANSFER_FORMATS, parseDocument, writeDocument, writePlainDocument } from './documents.ts';
import { readEnv } from './env.ts';
import { readIni } from './ini/ini.ts';

/** Returns `line key=value` for each entry, or the error. */
async function read(format: ImportFormat, text: string, separator: string | null = '/'): Promise<readonly string[] | string> {
  const parsed = await parseDocument(format, text, separator);
  if (parsed.kind === 'error') return parsed.message;
  return parsed.entries.map(({ line, key, value }) => `${line} ${key}=${value.replaceAll(/\n */g, '')}`);
}

test.each<[ImportFormat, string]>([
  ['json', '{"db": {\n"rate": 1.10,\n"pool": {\n"ids": [1]}}}'],
  ['yaml', 'db:\n  rate: 1.10\n  pool:\n    ids: [1]\n'],
  ['toml', '[db]\nrate = 1.10\n[db.pool]\nids = [1]\n'],
  ['ini', '[db]\r\nrate = 1.10\r\n[db "pool"]\r\nids: [1]\r\n'],
])('flattens %s, with line numbers and the digits as written', async (format, text) => {
  expect(await read(format, text, '__')).toEqual(['2 db__rate=1.10', '4 db__pool__ids=[1]']);
});

test('flattening resolves YAML merge keys, and refuses collisions and unbounded aliases', async () => {
  expect(await read('yaml', 'a: &a {x: 1, y: 2}\nb: {<<: *a, y: 3}\n')).toEqual(['1 a/x=1', '1 a/y=2', '1 b/x=1', '2 b/y=3']);
  expect(await read('yaml', 'a/b: 1\na: {b: 2}\n')).toBe('line 2: the key a/b is also set in line 1');
  expect(await read('yaml', 'a: &a {x: *a, y: *a}\n')).toContain('aliases');
});

test('TOML tables become JSON without flattening', async () => {
  const text = 'id = 9_007_199_254_740_993\nday = 2026-03-01\nmax = inf\n[[hosts]]\nname = "a"\n[[hosts]]\n[db]\npool.max = 0x10\n';
  expect(await read('toml', text, null)).toEqual([
    '1 id=9007199254740993',
    '2 day=2026-03-01',
    '3 max=.inf',
    '4 hosts=[{"name": "a"},{}]',
    '7 db={"pool": {"max": 16}}',
  ]);
  expect(await read('toml', 'a = 1\na = 2\n')).toMatch(/^line 2, column 1: /);
});

test('INI has comments, switches and continuation lines', async () => {
  const text = '; top\n[a]\ncolour = #fff\nport = 80 # http\ndsn = a=1;b=2\nfast\nlist =\n  x\n  y\n';
  expect(readIni(text, {}).map(({ value }) => value)).toEqual(['#fff', '80', 'a=1;b=2', '', 'x\ny']);
  expect(await read('ini', '[a]\n<<<<<<< HEAD\n')).toBe('line 2 is neither [section] nor name = value');
});

test('a quoted INI value is read unchanged', () => {
  const values = fc.sample(fc.stringMatching(/^[ -[\]-~]*$/), { seed: 7, numRuns: 300 });
  const text = values.map((value, at) => `k${at} = "${value.replaceAll('"', '\\"')}" ; comment\n`).join('');
  expect(readIni(text, {}).map(({ value }) => value)).toEqual(values);
});

test('nested .env references expand as in a shell', () => {
  const step = fc.tuple(fc.constantFrom('SET', 'EMPTY'), fc.constantFrom('-', ':-', '+', ':+'), fc.constantFrom('', 'x'));
  const words = fc
    .sample(fc.array(step, { maxLength: 4 }), { seed: 7, numRuns: 200 })
    .map((steps) => steps.reduce((inner, [name, operator, text]) => `\${${name}${operator}${text}${inner}}`, '${SET}'));
  const head = 'SET=db\nEMPTY=\n';
  const printed = execFileSync('sh', ['-c', head + words.map((word) => `echo "${word}"\n`).join('')], { encoding: 'utf8' });
  const entries = readEnv(head + words.map((word) => `V="${word}"\n`).join('')).slice(2);
  expect(entries.map(({ value }) => `${value}\n`).join('')).toBe(printed);
});

test('.env references that cannot be expanded stay, with a note', () => {
  for (const value of ['$B', '${B}', '${B:?required}', '${B#x}', '$(date)', '${B:-x'])
    expect(readEnv(`A=${value}`).map((entry) => [entry.value, typeof entry.note])).toEqual([[value, 'string']]);
  expect(readEnv("A={a:{}}}$\nB='$C'").map(({ note }) => note)).toEqual([undefined, undefined]);
  expect(() => readEnv(`A=x\n${'A=$A$A\n'.repeat(40)}`)).toThrow('more than 8 MiB');
});

test.each(['json', 'yaml'] as const)('a plain %s map is read back unchanged', async (format) => {
  const texts = fc.sample(fc.string({ unit: fc.constantFrom('a', '1', ' ', '\n', '"', ':', '#') }), { seed: 7, numRuns: 100 });
  const entries = [
    { key: 'no', type: 'number' as const, value: '1.10' },
    ...texts.map((value, at) => ({ key: `${at}`, type: 'text' as const, value })),
  ];
  expect(await parseDocument(format, writePlainDocument(format, entries))).toMatchObject({ entries });
});

test('the comment directly above a variable is its description, unless it is code or has a credential', () => {
  const text = '# Title\n\n# -----\n# Pool size\n# per node\nA=1\n# Old\n# B=hunter2\nB=1\n# was pg://app:hunter2@db\nC=1\nD=1\n';
  expect(readEnv(text).map(({ description }) => description)).toEqual(['Pool size\nper node', undefined, undefined, undefined]);
});

test.each(TRANSFER_FORMATS)('descriptions survive an export as %s', async (format) => {
  const unit = fc.constantFrom('a', 'é', ' ', '\n', '\r\n', '=', '#', '\\', '---', 'confman: {"key":"x"}');
  const entries = fc
    .sample(fc.string({ unit, minLength: 1 }), { seed: 7, numRuns: 300 })
    .map((description, at) => ({ key: `k${at}`, type: 'text' as const, value: '${A}', description }));
  expect(await parseDocument(format, writeDocument(format, 'a', entries))).toMatchObject({ entries });
});
