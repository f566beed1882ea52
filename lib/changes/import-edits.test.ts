import { expect, test } from 'vitest';
import type { PolicyContent } from '../contract/policy.ts';
import type { ParsedEntry } from '../values/entry.ts';
import type { Edit } from './edit.ts';
import { parseDocument, writeDocument } from '../values/documents.ts';
import { importEdits } from './import-edits.ts';
import { operationOf } from './operation.ts';
import { planImport } from './plan-import.ts';
import { storedEntry } from './testing/entries.ts';

const text = (key: string, value = 'v', more: Partial<ParsedEntry> = {}): ParsedEntry => ({ key, value, type: 'text', ...more });

async function editsOf(entries: readonly ParsedEntry[], policy: PolicyContent, separator?: string): Promise<readonly Edit[]> {
  return importEdits('shop/dev', await planImport(entries, []), { overwrite: true, separator, policies: new Map([['shop', policy]]) });
}

test('a plan says what is added, changed, equal and refused, and is carried out only against what was seen', async () => {
  const rows = await planImport(
    [
      { key: 'new', value: '1', type: 'number' },
      text('same', 'x'),
      text('other', 'y', { description: 'Another one' }),
      { key: 'bad', value: '{', type: 'json' },
      text('/no', ''),
      { key: 'new', value: '2', type: 'number' },
    ],
    [storedEntry('same', 'x'), storedEntry('other', 'z', { version: '2:7' }), storedEntry('untouched', 'u')],
  );
  expect(rows.map(({ key, kind }) => [key, kind])).toEqual([
    // Programs that read a file with equal names take the last one.
    ['new', 'added'],
    ['same', 'equal'],
    ['other', 'changed'],
    ['bad', 'refused'],
    ['/no', 'refused'],
  ]);
  const operations = (overwrite: boolean): unknown => importEdits('shop', rows, { overwrite, policies: new Map() }).map(operationOf);
  const addition = { op: 'put', key: 'new', value: '2', type: 'number', ifNoneMatch: '*' };
  expect(operations(true)).toEqual([
    addition,
    { op: 'put', key: 'other', value: 'y', type: 'text', description: 'Another one', ifMatch: '2:7' },
  ]);
  expect(operations(false)).toEqual([addition]);
});

test('masks secrets, and values that expand or contain one', async () => {
  const entries = [
    text('PIN', '42'),
    text('DB_PASSWORD', 'Hunter-2000'),
    text('DIAL', '0042', { expands: ['PIN'] }),
    text('ARGS', '-p Hunter-2000'),
    text('HOST', 'db'),
  ];
  const edits = await editsOf(entries, { secret: ['PIN'] });
  expect(edits.filter(({ secret }) => secret).map(({ key }) => key)).toEqual(['PIN', 'DB_PASSWORD', 'DIAL', 'ARGS']);
});

test("warns where flattening takes a value out of its schema, unless the parser's note is there", async () => {
  const policy: PolicyContent = { schemas: ['limits', 'db*'].map((keys) => ({ keys, schema: { type: 'object' } })) };
  const entries = [text('limits.cpu.max'), text('limits.ram', 'v', { note: 'a note' }), text('db.url'), text('other.key')];
  const warnings = async (separator?: string): Promise<unknown> =>
    (await editsOf(entries, policy, separator)).map(({ warning }) => warning);
  expect(await warnings('.')).toEqual([expect.stringContaining('The schema for limits does not cover'), 'a note', undefined, undefined]);
  expect(await warnings()).toEqual([undefined, 'a note', undefined, undefined]);
});

test.for(['env', 'properties'] as const)('text stays text through %s, although types are suggested', async (format) => {
  const entries = ['8', 'true', '8\n', '{"a": 1}', 'plain'].map((value, at) => text(`K${at}`, value));
  const parsed = await parseDocument(format, writeDocument(format, 'shop', entries));
  const rows = await planImport(parsed.kind === 'error' ? [] : parsed.entries, [], { inferTypes: true });
  expect(rows.map(({ desired }) => desired)).toMatchObject(entries);
});
