import { expect, test } from 'vitest';
import { parseDocument } from '../documents.ts';
import { planImport } from './plan-import.ts';
import { suggestType } from './suggest-type.ts';
import type { Entry, EntryType } from '../../contract/model.ts';
import type { ImportFormat } from '../documents.ts';
import type { PlanOptions } from './plan-import.ts';

const about = { revision: 1, version: '1:1', createdAt: '', updatedAt: '', updatedBy: '', message: '' };
const port: Entry = { namespace: 'shop', key: 'port', value: '80', type: 'number', ...about };

test.each<[ImportFormat, string, PlanOptions, string]>([
  ['env', 'port=80', {}, 'equal number'],
  ['env', 'port=81', {}, 'changed number'],
  ['env', 'port=8O', {}, 'refused number'],
  ['properties', 'port=8O', {}, 'refused number'],
  ['ini', 'port=8O', {}, 'refused number'],
  ['json', '{"port": "8O"}', {}, 'refused number'],
  ['json', '{"port": null}', {}, 'refused number'],
  ['yaml', 'port: 8O', {}, 'refused number'],
  ['yaml', 'port:', {}, 'refused number'],
  ['toml', 'port = "8O"', {}, 'refused number'],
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
  expect(rows.map(({ kind, wanted }) => `${kind} ${wanted.type}`)).toEqual([expected]);
});

test.each<[EntryType, readonly string[]]>([
  ['number', ['0', '-1.5', '8080']],
  ['boolean', ['true', 'false']],
  ['json', ['{"a": 1}', '[]']],
  ['text', ['', '007', '1.10', '1e5', '12345678901234567000', 'True', 'null', '[::1]', '"a"']],
])('suggests %s for %j', (type, values) => {
  expect(values.filter((value) => suggestType(value) !== type)).toEqual([]);
});
