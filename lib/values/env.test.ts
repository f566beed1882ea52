import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse as parseDotenv } from 'dotenv';
import * as fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { readEnv, writeEnv } from './env.ts';

/** Characters for random texts, control characters included. The units of fast-check omit these or take long to list. */
const character = fc.integer({ min: 0, max: 0x2fff }).map((code) => String.fromCodePoint(code));

const directory = mkdtempSync(join(tmpdir(), 'confman-env-'));
afterAll(() => rmSync(directory, { recursive: true }));

const values = (text: string): Record<string, string> => Object.fromEntries(readEnv(text).map(({ key, value }) => [key, value]));

describe('reading .env', () => {
  test('parses values as shells and dotenv do', () => {
    const text = [
      '# a comment',
      'export PLAIN=as it is # said',
      'HASH=a#b',
      'COLOUR=#fff',
      'PROXY=   # none here',
      'EMPTY=',
      'PATTERN="^\\d{3}$"',
      'FOLDER="C:\\Users\\shop"',
      'BARE=C:\\Users\\shop',
      'TWO="one\\ntwo"',
      'OVER="one',
      'two" # said',
      "SINGLE='as $it \\d is'",
      "GREETING='it\\'s open'",
      "LOOSE='it's open'",
      'URL="https://shop.example"/api',
      "JOINED='it'\\''s'\" a \\\"word\\\"\"",
      'NOTE=`two',
      'lines`',
      'QUOTED="a \\"b\\" \\\\ \\$c"',
      '  SPACED  =  "x"',
      '',
    ].join('\n');
    const expected = {
      PLAIN: 'as it is',
      HASH: 'a#b',
      COLOUR: '#fff',
      PROXY: '',
      EMPTY: '',
      PATTERN: '^\\d{3}$',
      FOLDER: 'C:\\Users\\shop',
      BARE: 'C:\\Users\\shop',
      TWO: 'one\ntwo',
      OVER: 'one\ntwo',
      SINGLE: 'as $it \\d is',
      GREETING: "it's open",
      LOOSE: "it's open",
      URL: 'https://shop.example/api',
      JOINED: 'it\'s a "word"',
      NOTE: 'two\nlines',
      QUOTED: 'a "b" \\ $c',
      SPACED: 'x',
    };
    expect(values(text)).toEqual(expected);
    expect(values(text.replaceAll('\n', '\r\n'))).toEqual(expected);
  });

  test('expands variables that the lines above have set, except between single quotes', () => {
    const text = [
      'APP=shop',
      'NONE=',
      'PORT=',
      'NAME="${APP}" # said',
      'URL=http://$APP:${PORT:-80}/${APP}',
      'EITHER="${NONE:-a}${NONE-b}"',
      "SINGLE='$APP ${APP}'",
      'ESCAPED="\\$APP"',
      'PASSWORD=a$$APP$LATER${LATER}',
      'LATER=1',
      'MIXED="$APP"\'$APP\'',
    ].join('\n');
    expect(values(text)).toEqual({
      APP: 'shop',
      NONE: '',
      PORT: '',
      NAME: 'shop',
      URL: 'http://shop:80/shop',
      EITHER: 'a',
      SINGLE: '$APP ${APP}',
      ESCAPED: '$APP',
      PASSWORD: 'a$$APP$LATER${LATER}',
      LATER: '1',
      MIXED: 'shop$APP',
    });
  });

  test.each(['${B:-x}', '${C-x}', '"a${C:=x}"', '${C:+x}', '${C:-}', '${NONE:-${C:-x}}', '${A:+${C:-x}}'])(
    'refuses %s, whose value depends on the machine',
    (value) => {
      expect(() => readEnv(`A=1\nNONE=\nB=${value}\nC=1\n`)).toThrow(/^line 3 has .* no line above sets.*single quotes/);
    },
  );

  test('names every line that depends on the machine, and accepts defaults that do not', () => {
    expect(() => readEnv('A=${A:-1}\nB=${B:-1}\nC=${C:-1}\n')).toThrow('(also in line 2, 3)');
    expect(values("A=1\nB=${A:-${C:-x}}\nD='${C:-x}'\nE=\\${C:-x}\n")).toEqual({ A: '1', B: '1', D: '${C:-x}', E: '${C:-x}' });
  });

  test('skips syntax that only shells need', () => {
    expect(values('A="x";\nexport A B # both\nB=\'y\' ;\nexport C=z\n')).toEqual({ A: 'x', B: 'y', C: 'z' });
  });

  test('ends a quoted Windows path at its last backslash, whatever follows', () => {
    expect(values('A="C:\\logs\\"\nB="x"\n')).toEqual({ A: 'C:\\logs\\', B: 'x' });
    expect(values("A='C:\\logs\\'\nB='x' # it's\n")).toEqual({ A: 'C:\\logs\\', B: 'x' });
  });

  test.each([
    ['A=1\n\nnot a variable\n', 'line 3 is not NAME=value'],
    ['A="x\ny"\nB="open', 'the quote " in line 3 is not closed'],
    ['A=`open\nB=1', 'the quote ` in line 1 is not closed'],
    ['A="x" y', 'line 1 continues after the quote that closes its value'],
    ['A="x"&y', 'line 1 continues after the quote that closes its value'],
    ['A="x"#y', 'line 1 continues after the quote that closes its value'],
  ])('reports which line cannot be read: %j', (text, message) => {
    expect(() => readEnv(text)).toThrow(message);
  });

  test('reads what earlier exports have written', () => {
    expect(readEnv('A="\\$x \\"y\\" \\\\n\\n\\r"\n# confman: {"key":"db/url","type":"json"}\nDB_URL="{}"\n')).toMatchObject([
      { key: 'A', type: 'text', value: '$x "y" \\n\n\r' },
      { key: 'db/url', type: 'json', value: '{}' },
    ]);
  });

  test('prefers an edited line to its annotation', () => {
    const text = writeEnv([{ key: 'A', type: 'text', value: 'a\r\nb' }]);
    expect(readEnv(text)[0]?.value).toBe('a\r\nb');
    expect(readEnv(text.replace("b'", "c'"))[0]?.value).toBe('a\nc');
  });
});

describe('writing .env', () => {
  test('gives every key a variable of its own', () => {
    const text = writeEnv(['db/url', 'db.url', 'DB_URL_2', '1st', 'ok', 'ü', '~'].map((key) => ({ key, type: 'text', value: 'x' })));
    expect(text.match(/^\w+(?==)/gm)).toEqual(['DB_URL', 'DB_URL_3', 'DB_URL_2', '_1ST', 'ok', '__2', '__3']);
  });

  test.each([
    ['json', 'null'],
    ['yaml', '~'],
    ['yaml', 'Null\n'],
  ] as const)('writes the %s %j as an empty variable, and reads it back', (type, value) => {
    const text = writeEnv([{ key: 'A', type, value }]);
    expect(parseDotenv(text)).toEqual({ A: '' });
    expect(readEnv(text)).toMatchObject([{ key: 'A', type, value }]);
  });

  /** Values that programs often execute, cut off or change. */
  const value = fc.oneof(
    fc.constantFrom(
      'run `touch x`',
      '$(touch x)',
      '$HOME',
      "it's",
      'two\nlines',
      'of\r\nWindows',
      '{"a": 1}',
      '^\\d+$',
      '~',
      '#x',
      'a #b',
      ' x ',
      '!!',
      'NO',
    ),
    fc.stringMatching(/^[ -~\n]{0,20}$/),
    fc.string({ unit: 'grapheme' }).map((text) => text.replaceAll(/\p{Cc}/gu, '')),
  );

  test('is read as the same text by bash, Node.js and dotenv, except where it has a warning', () => {
    const all = fc.sample(value, { numRuns: 300, seed: 7 }).map((text, at) => ({ key: `V${at}`, type: 'text' as const, value: text }));
    const text = writeEnv(all);
    const file = join(directory, 'all.env');
    writeFileSync(file, text);
    const warnedKeys = (program: string): ReadonlySet<string> =>
      new Set(
        [...text.matchAll(/^# The next value is read otherwise by (.*)\.\n(?:#.*\n)?(\w+)=/gm)].flatMap(([, whom = '', name = '']) =>
          whom.includes(program) ? [name] : [],
        ),
      );
    const expected = (except: ReadonlySet<string>): unknown =>
      Object.fromEntries(all.filter(({ key }) => !except.has(key)).map((each) => [each.key, each.value]));
    const actual = (found: Readonly<Record<string, string | undefined>>, except: ReadonlySet<string>): unknown =>
      Object.fromEntries(Object.entries(found).filter(([name]) => /^V\d+$/.test(name) && !except.has(name)));
    const printed = (command: string, args: readonly string[]): Record<string, string> =>
      JSON.parse(execFileSync(command, args, { env: { ...process.env }, encoding: 'utf8' })) as Record<string, string>;
    const print = 'process.stdout.write(JSON.stringify(process.env))';

    expect(
      actual(printed('bash', ['--norc', '-c', 'set -a; . "$1"; exec "$2" -e "$3"', 'bash', file, process.execPath, print]), new Set()),
    ).toEqual(expected(new Set()));
    expect(actual(printed(process.execPath, [`--env-file=${file}`, '-e', print]), warnedKeys('Node.js'))).toEqual(
      expected(warnedKeys('Node.js')),
    );
    expect(actual(parseDotenv(text), warnedKeys('dotenv'))).toEqual(expected(warnedKeys('dotenv')));
    expect(warnedKeys('Node.js').size).toBeLessThan(all.length / 5);
  });

  test('round-trips exactly', () => {
    const entry = fc.record({
      key: fc.string({ minLength: 1, unit: 'grapheme' }),
      value: fc.oneof(value, fc.string({ unit: character }), fc.stringMatching(/^[\\'"\r\n$ `#]*$/)),
      type: fc.constantFrom('text' as const, 'json' as const, 'number' as const),
    });
    fc.assert(
      fc.property(fc.uniqueArray(entry, { maxLength: 6, selector: ({ key }) => key }), (entries) => {
        expect(readEnv(writeEnv(entries))).toMatchObject(entries);
      }),
      { seed: 7, numRuns: 60 },
    );
  });
});

describe('quotes within a quoted value', () => {
  test('a password between single quotes is read as written, or is marked', () => {
    const password = fc.string({ unit: fc.constantFrom(...Array.from("''k7$!=")), maxLength: 8 });
    fc.assert(
      fc.property(password, fc.constantFrom('', "B='b'\n", "B='b' # the vendor's\n"), (value, rest) => {
        const entries = readEnv(`A='${value}'\n${rest}`);
        fc.pre(entries[0]?.dropsQuotes !== true);
        expect(entries.map((entry) => entry.value)).toEqual(rest === '' ? [value] : [value, 'b']);
      }),
      { numRuns: 500 },
    );
  });

  test.each([
    ["'k7'Qx2'm9Z'", true],
    ["'k7''m9Z'", true],
    ['"k7"Qx2"m9Z"', true],
    ["'k7'\\Q'm9Z'", true],
    ['"https://shop.example"/api', true],
    ["'it'\\''s'", undefined],
    ["'it'\"'\"'s'", undefined],
    ["''\\'''\\'''", undefined],
    ['"$HOST"\'$b\'', undefined],
    ["'it's'", undefined],
    ["k7'Qx2'm9Z", undefined],
  ])('%s drops quotes: %s', (value, dropsQuotes) => {
    expect(readEnv(`A=${value}`)[0]?.dropsQuotes).toBe(dropsQuotes);
  });
});
