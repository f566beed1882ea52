import * as fc from 'fast-check';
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
  ['[b]\na_b = one \\\ntwo\n', ['b/a_b=one \\!', 'b/two=!']],
  ['hosts = h1 ; first\n  h2 ; second\n\n  h3 # third\n', ['hosts=h1\nh2\n\nh3!']],
  ['list = [\n  "a ; b" ; why\n  #fff\n  ]\n', ['list=[\n"a ; b"\n]!']],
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

test('a comment on any line of a value is left out, with a note', () => {
  const line = fc.tuple(fc.constantFrom('h1', 'a b', 'a;b', 'x#y'), fc.constantFrom('', ' ; c', '\t;c', ' # c'));
  for (const lines of fc.sample(fc.array(line, { minLength: 1, maxLength: 4 }), { seed: 7, numRuns: 100 })) {
    const [entry] = readIni(`[s]\nk = ${lines.map((parts) => parts.join('')).join('\n  ')}\n`, {});
    expect(entry?.value).toBe(lines.map(([value]) => value).join('\n'));
    expect((entry?.note ?? '').includes('read as a comment')).toBe(lines.some(([, comment]) => comment !== ''));
  }
});
