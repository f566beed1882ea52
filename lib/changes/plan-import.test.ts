import { expect, onTestFinished, test, vi } from 'vitest';
import { Lexer } from 'yaml';
import { type ImportFormat, parseDocument } from '../values/documents.ts';
import { type ImportRow, type PlanOptions, planEntry, planImport } from './plan-import.ts';
import { suggestType } from '../values/suggest-type.ts';
import type { Entry, EntryType } from '../contract/model.ts';

const about = { revision: 1, version: '1:1', createdAt: '', updatedAt: '', updatedBy: '', message: '' };
const port: Entry = { namespace: 'shop', key: 'port', value: '80', type: 'number', ...about };

test.each<[ImportFormat, string, PlanOptions, string]>([
  ['env', 'port=80', {}, 'equal number'],
  ['env', 'port=81', {}, 'changed number'],
  ['env', 'port=8O', {}, 'refused number'],
  ['properties', 'port=8O', {}, 'refused number'],
  ['ini', 'port=8O', {}, 'refused number'],
  ['json', '{"port": "80"}', {}, 'changed text'],
  ['json', '{"port": null}', {}, 'changed json'],
  ['yaml', 'port: 8O', {}, 'changed text'],
  ['yaml', 'port: "80"', {}, 'changed text'],
  ['yaml', 'port: 80', {}, 'equal number'],
  ['yaml', 'port: 0120', {}, 'changed yaml'],
  ['yaml', 'port: 8e1', {}, 'changed yaml'],
  ['yaml', 'port:', {}, 'changed yaml'],
  ['yaml', '# confman: {"type":"text"}\nport: 80', {}, 'changed text'],
  ['toml', 'port = "80"', {}, 'changed text'],
  ['toml', 'day = 2026-03-01', {}, 'added yaml'],
  ['json', '{"id": "0"}', { inferTypes: true }, 'added text'],
  ['yaml', 'debug: "false"', { inferTypes: true }, 'added text'],
  ['toml', 'list = "[1]"', { inferTypes: true }, 'added text'],
  ['yaml', 'port: false', {}, 'changed boolean'],
  ['json', '{"port": [80]}', {}, 'changed json'],
  ['json', '{"confman": 1, "entries": [{"key": "port", "type": "text", "value": "80"}]}', {}, 'changed text'],
  ['env', '# confman: {"type":"text"}\nport=http', {}, 'changed text'],
  ['env', 'port=http', { retype: true }, 'changed text'],
  ['env', 'port=true', { inferTypes: true }, 'refused number'],
  ['env', 'debug=false', {}, 'added text'],
  ['env', 'debug=false', { inferTypes: true }, 'added boolean'],
])('an entry keeps its type unless the source states one: %s %j %j', async (format, text, options, expected) => {
  const parsed = await parseDocument(format, text);
  const rows = await planImport(parsed.kind === 'entries' ? parsed.entries : [], [port], options);
  expect(rows.map(({ kind, desired }) => `${kind} ${desired.type}`)).toEqual([expected]);
});

test.each<[EntryType, readonly string[]]>([
  ['number', ['0', '-1.5', '8080']],
  ['boolean', ['true', 'false']],
  ['json', ['{"a": 1}', '[]']],
  ['text', ['', '007', '1.10', '1e5', '12345678901234567000', 'True', 'null', '[::1]', '"a"']],
])('suggests %s for %j', (type, values) => {
  expect(values.filter((value) => suggestType(value) !== type)).toEqual([]);
});

/** Imports documents one after the other, and returns the last row of their only key. */
async function importAll(
  documents: readonly (readonly [ImportFormat, string])[],
  options: PlanOptions = {},
): Promise<ImportRow | undefined> {
  let row: ImportRow | undefined;
  for (const [format, text] of documents) {
    const parsed = await parseDocument(format, text);
    if (parsed.kind === 'error') throw new Error(parsed.message);
    const existing = row === undefined ? [] : [{ ...port, key: row.key, type: row.desired.type, value: row.desired.value }];
    [row] = await planImport(parsed.entries, existing, options);
  }
  return row;
}

test.each<[ImportFormat, string, string, string]>([
  ['yaml', 'a:', 'a="ab #cd"', 'changed text ab #cd'],
  ['yaml', 'a: ~', 'a=x', 'changed text x'],
  ['json', '{"a": null}', 'a=hello', 'changed text hello'],
  ['json', '{"a": null}', 'a=null', 'equal json null'],
  ['yaml', 'a: no', 'a=yes', 'changed yaml yes'],
])('an untyped value keeps any type but that of null: in %s %j, and then %j', async (format, first, second, expected) => {
  const row = await importAll([
    [format, first],
    ['env', second],
  ]);
  expect(`${row?.kind} ${row?.desired.type} ${row?.desired.value}`).toBe(expected);
});

test.each([
  ['#ff0000', 'refused'],
  ['closed today #1', 'refused'],
  ['#Xy: 7', 'refused'],
  ['closed #1: sorry', 'refused'],
  ['&Xy7', 'refused'],
  ['!Xy7 a', 'refused'],
  ['-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n', 'refused'],
  ['ff#000', 'changed'],
  ['"a #1"', 'changed'],
  ['a: 1 # one', 'changed'],
  ['# all off\n# a, b\n', 'changed'],
  ['- a\n- b\n', 'changed'],
])('the untyped value %j over a yaml entry is %s', async (value, kind) => {
  const row = await planEntry({ key: 'port', type: 'text', value }, { ...port, type: 'yaml', value: '000000' }, {});
  expect(row.kind).toBe(kind);
});

test('a long untyped value over a yaml entry is planned without backtracking', async () => {
  expect(
    (
      await importAll([
        ['yaml', 'a: [1]'],
        ['env', `a='"${'a: '.repeat(300_000)}"\n'`],
      ])
    )?.kind,
  ).toBe('changed');
});

test('an untyped value of another type is refused with the ways to change this one type', async () => {
  const documents = [
    ['yaml', 'timeout: 30'],
    ['env', 'timeout=30s'],
  ] as const;
  expect((await importAll(documents))?.reason).toMatch(/# confman: \{"type":"text"\}.*--retype-key/);
  expect((await importAll(documents, { retypeKeys: ['other'] }))?.kind).toBe('refused');
  expect((await importAll(documents, { retypeKeys: ['timeout'] }))?.desired.type).toBe('text');
});

test.each<[ImportFormat, string, string]>([
  ['yaml', 'a: 1', 'b: 2'],
  ['json', '{"a": 1,', '"b": 2}'],
  ['toml', 'a = 1', 'b = 2'],
  ['ini', 'a = 1', 'b = 2'],
  ['env', 'a=1', 'b=2'],
  ['properties', 'a=1', 'b=2'],
])('a merge conflict in %s is named, with its line', async (format, before, line) => {
  const text = `${before}\n<<<<<<< HEAD\n${line}\n=======\n${line}\n>>>>>>> topic\n`;
  expect(await parseDocument(format, text)).toEqual({ kind: 'error', message: 'line 2: it contains the markers of a merge conflict' });
  const [row] = await planImport([{ key: 'file', type: format === 'json' ? 'json' : 'yaml', value: text }], []);
  if (format === 'json' || format === 'yaml')
    expect(row).toMatchObject({ reason: 'it contains the markers of a merge conflict', valueLine: 2 });
});

test.each([
  ['a: !Xk29secret', 'refused'],
  ['a: !!Xk29secret', 'refused'],
  ['a: "!Xk29secret"', 'added'],
  ['a: !Ref name', 'added'],
  ['a: !!null', 'added'],
])('a tag without a value needs quotes: %s', async (text, kind) => {
  const row = await importAll([['yaml', text]]);
  expect([row?.kind, row?.reason?.includes('needs quotes') === true]).toEqual([kind, kind === 'refused']);
});

test('a value is not parsed again for the type that the caller has validated, but for any other', async () => {
  const lex = vi.spyOn(Lexer.prototype, 'lex');
  onTestFinished(() => lex.mockRestore());
  const file = { key: 'port', value: 'size: 20\n', type: 'yaml', validType: 'yaml' } as const;
  expect((await planEntry(file, null, {})).kind).toBe('added');
  expect(lex).not.toHaveBeenCalled();
  expect((await planEntry(file, port, {})).kind).toBe('refused');
});
