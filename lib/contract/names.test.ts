import { describe, expect, test } from 'vitest';
import { encodeName, entryPath } from './api-paths.ts';
import { codeError, filledTextError, isKey, isNamespace, keyError, labelError, namespaceError, textError } from './names.ts';
import { isWithin } from './hierarchy.ts';

describe('namespaceError', () => {
  test.each(['a', 'teams/payments/prod', 'A.b-c_d', '0', 'a/b/c/d/e/f/g/h', 'x'.repeat(63)])('accepts %s', (name) => {
    expect(namespaceError(name)).toBeNull();
  });

  test.each([
    ['', /empty/],
    ['/a', /empty segment/],
    ['a/', /empty segment/],
    ['a//b', /empty segment/],
    ['.', /starts with/],
    ['a/..', /starts with/],
    ['-a', /starts with/],
    ['a b', /cannot contain spaces/],
    ['a/ü', /starts with/],
    ['aü', /not "ü"/],
    ['x'.repeat(64), /at most 63/],
    ['a/b/c/d/e/f/g/h/i', /at most 8 segments/],
    ['a\n', /not/],
    ['a%2Fb', /not "%"/],
  ])('refuses %j with the rule', (name, rule) => {
    expect(namespaceError(name)).toMatch(rule);
    expect(isNamespace(name)).toBe(false);
  });
});

describe('keyError', () => {
  test.each([
    'a',
    'db/url',
    'app.yaml',
    '.env',
    'a b',
    'größe',
    '日本語/キー',
    '😀',
    'a%2Fb',
    'a?b#c',
    "it's",
    '...',
    'a/.../b',
    'x'.repeat(256),
    '😀'.repeat(256),
    'ä'.normalize('NFC'),
  ])('accepts %j', (name) => {
    expect(keyError(name)).toBeNull();
  });

  test.each([
    ['', /empty/],
    [' a', /space/],
    ['a ', /space/],
    ['/a', /"\/"/],
    ['a/', /"\/"/],
    ['a//b', /"\/\/"/],
    ['.', /segment/],
    ['..', /segment/],
    ['a/../b', /segment "\.\."/],
    ['a/.', /segment "\."/],
    ['a\u0000', /U\+0000 at position 2/],
    ['a\tb', /U\+0009/],
    ['a\u007f', /U\+007F/],
    ['a\u0085b', /U\+0085/],
    ['a\u200bb', /U\+200B/],
    ['a\u202eb', /U\+202E/],
    ['a\u00a0b', /U\+00A0/],
    ['a\u2028b', /U\+2028/],
    ['a\ufeff', /U\+FEFF/],
    ['a\ufffe', /U\+FFFE/],
    ['a\ud800', /U\+D800/],
    ['\ue000', /U\+E000/],
    ['ä'.normalize('NFD'), /NFC/],
    ['x'.repeat(257), /at most 256 characters, this one has 257/],
    ['😀'.repeat(257), /at most 256 characters, this one has 257/],
    ['x'.repeat(100_000), /at most 256/],
  ])('refuses %j with the rule', (name, rule) => {
    expect(keyError(name)).toMatch(rule);
    expect(isKey(name)).toBe(false);
  });
});

test('keeps a name in one segment of a path', () => {
  expect(encodeName('db/url')).toBe('db%2Furl');
  expect(entryPath('teams/payments', 'db/url 100%')).toBe('/api/v1/namespaces/teams%2Fpayments/config/db%2Furl%20100%25');
});

test('matches prefixes by whole segments', () => {
  expect(isWithin('teams/payments', 'teams/payments')).toBe(true);
  expect(isWithin('teams/payments/prod', 'teams/payments')).toBe(true);
  expect(isWithin('teams/payments-eu', 'teams/payments')).toBe(false);
  expect(isWithin('teams', 'teams/payments')).toBe(false);
});

test('validates labels and longer text', () => {
  expect(labelError('ci deploy', 10)).toBeNull();
  expect(labelError('a\nb', 10)).toMatch(/U\+000A/);
  expect(labelError('😀'.repeat(11), 10)).toMatch(/at most 10/);
  expect(textError('one\r\ntwo\tthree\n', 100)).toBeNull();
  expect(textError('bell \u0007', 100)).toMatch(/U\+0007/);
});

test.each([
  ['an ideographic space', '決済\u3000障害'],
  ['no-break spaces', 'délai\u202f: 30\u00a0s'],
  ['a joined emoji', '🧑\u200d💻 longer timeout'],
  ['a flag with tags', '🏴\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}'],
  ['a non-joiner', 'می\u200cخواهم'],
  ['direction marks and isolates', 'שגיאה\u200f \u2066db/host\u2069 \u061cخطأ \u202a+1\u202c'],
  ['a soft hyphen and a zero-width space', 'Zeit\u00adlimit ไทย\u200bไทย'],
])('prose may have %s, unlike keys, labels and queries', (_, text) => {
  expect([textError(text, 100), filledTextError(text, 100)]).toEqual([null, null]);
  for (const error of [keyError(text), labelError(text, 100), codeError(text, 100)]) expect(error).toContain('printable');
});

test.each(['0000', '000D', '001B', '007F', '0085', '009B', '202D', '202E', 'D83D'])('prose may not have U+%s', (code) => {
  expect(textError(`a${String.fromCodePoint(Number.parseInt(code, 16))}b`, 100)).toContain(`remove U+${code} at position 2`);
});

test('a reason needs something that can be seen', () => {
  for (const text of ['', ' \n', '\u3000', '\u200b\u200f']) expect(filledTextError(text, 100)).toBe('it may not be empty');
});
