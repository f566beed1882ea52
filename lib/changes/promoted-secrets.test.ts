import { expect, test } from 'vitest';
import type { EntryType } from '../contract/model.ts';
import { changesSecrets } from './promoted-secrets.ts';

const side = (type: EntryType) => (value: string) => ({ type, value, version: '1:1' });
const [yaml, json, text] = [side('yaml'), side('json'), side('text')];
const restricted = (type: EntryType) => ({ ...side(type)(''), restricted: true });
const pem = (body: string) => text(`-----BEGIN PRIVATE KEY-----\n${body}\n-----END PRIVATE KEY-----\n`);

test.each([
  ['another password', yaml('password: a'), yaml('password: b'), 'fields', true],
  ['another setting', json('{"password":"a","max":1}'), json('{"password":"a","max":2}'), 'fields', false],
  ['a lost password', yaml('password: a\nmax: 1'), yaml('max: 1'), 'fields', true],
  ['a new document', null, yaml('password: a'), 'fields', true],
  ['a deletion', yaml('password: a'), null, 'fields', false],
  ['a file that cannot be parsed', text('password=a\nmax=1'), text('password=b\nmax=2'), 'fields', true],
  ['JSON as text', text('{"password":"a"}'), text('{"password":"b"}'), 'fields', true],
  ['XML in one line', null, text('<c><password>a</password><pool>5</pool></c>'), 'fields', true],
  ['a password in angle brackets', text('<a>'), text('<b>'), 'whole', false],
  ['an exempt document', yaml('password: a'), yaml('password: b'), 'none', false],
  ['a document that is masked as a whole', yaml('login: a'), yaml('login: b'), 'whole', true],
  ['only the type of such a document', json('{"login":"a"}'), yaml('{"login":"a"}'), 'whole', false],
  ['a restricted document', restricted('json'), restricted('json'), 'whole', true],
  ['a restricted text', restricted('text'), restricted('text'), 'whole', false],
  ['a password', text('a'), text('{b: c'), 'whole', false],
  ['a bare scalar', yaml('0644'), yaml('0755'), 'whole', false],
  ['a URL', text('redis://u:a@db'), text('redis://u:b@db'), 'fields', false],
  ['a private key', pem('AAAA'), pem('BBBB'), 'fields', false],
] as const)('%s', (_, before, after, secrecy, expected) => {
  expect(changesSecrets({ before, after }, secrecy)).toBe(expected);
});
