import { expect, test } from 'vitest';
import { readIni, writeIni } from './ini.ts';
import type { IniDialect } from '../shape.ts';

/** Returns `key=value` of each entry, with `!` if it has a note. */
function read(text: string, dialect?: IniDialect): readonly string[] {
  return readIni(text, { dialect }).map(({ key, value, note }) => `${key}=${value}${note === undefined ? '' : '!'}`);
}

test.each<[string, readonly string[]]>([
  ['[b]\nhosts =\n  ["a", "b"]\nport = 1\n', ['b/hosts=["a", "b"]!', 'b/port=1!']],
  ['[b]\ntext = one\n\n  two\n\nport = 1\n', ['b/text=one\n\ntwo!', 'b/port=1']],
  ['[b]\ndir = "C:\\\\dir"\n', ['b/dir=C:\\dir!']],
  ['[b]\nport = 1\nport = 1\n', ['b/port=1!', 'b/port=1!']],
  ['; why\n[b]\n# how\nport = 1\n', ['b/port=1']],
  ['port = 1 ; every program that accepts this file sees a comment\n', ['port=1']],
  ['[b]\ndsn = "a ;b" ; why\n', ['b/dsn=a ;b!']],
  ["[b]\na = it's\nb = it's\n", ["b/a=it's!", "b/b=it's!"]],
  ['port = 3306 #default\n', ['port=3306 #default!']],
  ['  [a]\n  x = 1\n  [b]\n  y = /var/lib\n', ['a/x=1', 'b/y=/var/lib']],
])('without a dialect, %j is read with notes where programs differ', (text, expected) => {
  expect(read(text)).toEqual(expected);
});

test("git's dialect joins lines, and writes subsections and repeated names again", () => {
  expect(read('[alias]\n\tl = log \\\n--oneline\n', 'git')).toEqual(['alias/l=log --oneline']);
  const text = '[remote "a/b"]\nfetch = one\nfetch = " two"\n';
  expect(writeIni(readIni(text, { dialect: 'git' }), { dialect: 'git' })).toBe(text);
});

test('a value that a dialect cannot hold is refused with its key', () => {
  expect(() => writeIni([{ key: 'a/b', type: 'text', value: ' x' }], { dialect: 'python' })).toThrow(
    'a/b: configparser cannot hold this value',
  );
});

test("PHP's sections for a directory are written again", () => {
  const text = '[PATH=/www/site]\ndisplay_errors = On\n\n[path=/www/other/]\nsession.name = "a"\n';
  expect(writeIni(readIni(text, { dialect: 'php' }), { dialect: 'php' })).toBe(text);
});

test.each<[string, IniDialect | undefined, string]>([
  ['[app]\nweb/port = 1\n', 'python', '/'],
  ['[mysqld-8.0]\nport = 1\n', 'mysql', '.'],
  ['[PATH=/www]\nsession.name = a\n', 'php', '.'],
  ['[files]\n/var/log = 1\n', undefined, '/'],
])('%j gets a note, because an export would divide its key elsewhere', (text, dialect, separator) => {
  const noteWith = (one: string): string => readIni(text, { dialect, separator: one })[0]?.note ?? '';
  expect(noteWith(separator)).toContain('another --separator');
  expect(noteWith('__')).not.toContain('another --separator');
});

test.each<[string, RegExp, IniDialect, string]>([
  [
    '[PHP]\nextension=a\nextension=b\n',
    /^line 3 repeats the name of line 2.*; git or mysql or php keeps all values/,
    'php',
    'PHP/extension=["a","b"]',
  ],
  ['a = 1\na = 2\n', /^line 2 repeats .*--dialect php\)/, 'php', 'a=2'],
  ['[db]\ndsn = Driver=x ;Server=db\n', /^line 2 has a ; or #.*--dialect python/, 'python', 'db/dsn=Driver=x;Server=db'],
  ['[db]\nhosts = a\n  b # c\n', /^line 2 has a ; or #/, 'python', 'db/hosts=ab#c'],
  ['[db]\nflag\nport = 1 ; c\n', /^line 3 has a ; or #.*--dialect git or mysql\)/, 'git', 'db/port=1'],
  ['[alias]\nl = log \\\nall\n', /^line 2 has a value that may continue/, 'git', 'alias/l=logall'],
  ['[s]\na = "x\nb = y"\n', /^line 2 has a value that may continue/, 'php', 's/a=xb=y'],
])('%j needs a dialect', (text, message, dialect, last) => {
  expect(() => read(text)).toThrow(message);
  expect(read(text, dialect).at(-1)?.replaceAll(/\s/g, '')).toBe(last);
});

test('a file that no dialect accepts is refused with another way out', () => {
  expect(() => read('hosts: a ; b\n')).toThrow(/^line 1 .*store the whole file as one entry, or quote the value/);
  expect(read('hosts: "a ; b"\n')).toEqual(['hosts=a ; b']);
});

test('a null is written as the empty value', () => {
  expect(writeIni([{ key: 'a/b', type: 'json', value: 'null' }], {})).toBe('[a]\nb =\n');
});
