import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type ImportFormat, parseDocument, writeDocument } from './documents.ts';
import type { ParsedEntry } from './entry.ts';

const ENTRIES: readonly ParsedEntry[] = [
  { key: 'db/host', type: 'text', value: 'db1', description: 'Primary' },
  { key: 'hosts', type: 'yaml', value: '[a]' },
  { key: 'region', type: 'text', value: 'eu' },
];

/** Returns `key:type=value` of each entry with its description, and the lines of the notes. */
async function read(format: ImportFormat, text: string): Promise<readonly string[]> {
  const parsed = await parseDocument(format, text, '/');
  if (parsed.kind === 'error') return [parsed.message];
  return [
    ...parsed.entries.map(({ key, type, value, description = '' }) => `${key}:${type}=${value} ${description}`.trim()),
    ...(parsed.notes ?? []).map(({ line }) => `note ${line}`),
  ];
}

test.each([
  ['deleted', '', ['note 2']],
  ['renamed', 'HOST=db1\n', ['HOST:text=db1', 'note 2']],
  ['renamed to the name of a second key', 'DB_HOST_2=db1\n', ['DB_HOST_2:text=db1', 'note 2']],
  ['separated from it', 'NEW=1\nDB_HOST=db1\n', ['NEW:text=1', 'DB_HOST:text=db1', 'note 2']],
])('an annotation is ignored with a note when its variable is %s', async (_, lines, expected) => {
  const others = ['hosts:yaml=[a]', 'region:text=eu'];
  const found = await read('env', writeDocument('env', 'a', ENTRIES).replace('DB_HOST=db1\n', lines));
  expect(found.toSorted()).toEqual([...others, ...expected].toSorted());
});

test.each(['env', 'properties'] as const)('the type of a deleted line of %s does not pass to the next one', async (format) => {
  const text = writeDocument(format, 'a', ENTRIES.slice(1)).replace(/^hosts=.*\n/m, '');
  expect(await read(format, text)).toEqual(['region:text=eu', 'note 1']);
});

test('a numbered variable keeps its key, also in an export that does not record its name', async () => {
  const text = writeDocument(
    'env',
    'a',
    ['db.url', 'db/url'].map((key) => ({ key, type: 'text', value: 'x' })),
  );
  expect(await read('env', text.replace(/^.*\nDB_URL=x\n/, ''))).toEqual(['db/url:text=x']);
  expect(await read('env', 'DB_URL=a\n# confman: {"key":"db/url"}\nDB_URL_2=b\n')).toEqual(['DB_URL:text=a', 'db/url:text=b']);
});

test.each<[ImportFormat, string]>([
  ['yaml', 'db:\n  # confman: {"type":"text"}\n  timeout: 30\n  pool: 5\n'],
  ['json', '{"db": {\n  // confman: {"type":"text"}\n  "timeout": 30,\n  "pool": 5}}'],
  ['toml', '[db]\n# confman: {"type":"text"}\ntimeout = 30\npool = 5\n'],
  ['ini', '[db]\n; confman: {"type":"text"}\ntimeout = 30\n; confman: {"type":"number"}\npool = 5\n'],
])('an annotation states the type of one entry of %s', async (format, text) => {
  expect(await parseDocument(format, text, '/')).toMatchObject({
    entries: [
      { key: 'db/timeout', type: 'text', explicitType: true },
      { key: 'db/pool', type: 'number', explicitType: true },
    ],
  });
});

test('an annotation that cannot be read gets a note', async () => {
  expect(await read('env', '# confman: {"type":"string"}\nA=1\n# confman: {type:text}\nB=1\n')).toEqual([
    'A:text=1',
    'B:text=1',
    'note 1',
    'note 3',
  ]);
  expect(await read('yaml', 'a: 1\n# confman: {"type":"string"}\nb: 1\n')).toEqual(['a:number=1', 'b:number=1', 'note 2']);
});

test.each(['env', 'properties'] as const)('a comment of %s in any script becomes a description, or gets a note', async (format) => {
  const prose = '決済\u3000障害, 30\u00a0s, 🧑\u200d💻, می\u200cخواهم';
  expect(await read(format, `# ${prose}\nA=1\n`)).toEqual([`A:text=1 ${prose}`]);
  for (const comment of ['a \u202e b', 'a \u001b[0m', 'a'.repeat(2001), 'was postgres://app:hunter2secret@db/shop'])
    expect(await read(format, `B=2\n# ${comment}\nA=1\n`)).toEqual(['B:text=2', 'A:text=1', 'note 3']);
});

test.each(['env', 'properties', 'yaml', 'json'] as const)('an export as %s keeps every description', async (format) => {
  const part = fc.constantFrom(
    'a',
    '決',
    'B=1',
    '#',
    ' ',
    '\n',
    '\t',
    '\u3000',
    '\u00a0',
    '\u200d',
    '\u200f',
    '\u2028',
    '\u2029',
    '\ufeff',
  );
  for (const description of fc.sample(fc.string({ unit: part, minLength: 1, maxLength: 5 }), { seed: 7, numRuns: 300 })) {
    const text = writeDocument(format, 'a', [{ key: 'A', type: 'text', value: 'x', description }]);
    expect(await parseDocument(format, text), text).toMatchObject({ entries: [{ key: 'A', value: 'x', description }] });
    // For dotenv, these end a comment.
    if (format === 'env') expect(text).not.toMatch(/[\u2028\u2029]/);
  }
});
