/** An export sorts by key. Where that changes which value a program takes, the import has to say so. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type Parser, gitValues, mysqlArguments } from '../testing/parsers.ts';
import { readIni, writeIni } from './ini.ts';
import type { DocumentNote } from '../entry.ts';
import type { IniDialect } from '../shape.ts';

function roundTrip(text: string, dialect: IniDialect): { readonly notes: readonly DocumentNote[]; readonly exported: string } {
  const notes: DocumentNote[] = [];
  const entries = new Map(readIni(text, { dialect }, (note) => void notes.push(note)).map((entry) => [entry.key, entry]));
  const sorted = [...entries.values()].toSorted((a, b) => (a.key < b.key ? -1 : 1));
  return { notes, exported: writeIni(sorted, { dialect }) };
}

test.each<[IniDialect, string, readonly number[]]>([
  ['mysql', '[mysqld]\nmax_connections = 100\n[mariadb]\nmax-connections = 500\n', [4]],
  ['mysql', '[mysqld]\nskip-log-bin\nlog-bin = a\n', [3]],
  ['mysql', '[mysqld]\nlog-bin = a\nskip-log-bin\nlog-bin = b\n', [4]],
  ['mysql', '[mysql]\nport = 1\n[client]\nport = 2\n', [4]],
  ['mysql', '[mysqld]\nport = 1\n[client-server]\nport = 2\n', [4]],
  ['mysql', '!includedir /etc/d\n[mysqld]\nport = 1\nuser = a\n', [3]],
  ['mysql', '[mysqld]\nuser = a\nport = 1\n[client]\nport = 2\n!includedir /etc/d\n', []],
  ['mysql', '[mysqld_safe]\nsocket = a\n[mysqld]\nsocket = a\n', []],
  ['git', '[user]\nname = a\n[includeIf "gitdir:~/work/"]\npath = b\n', [4]],
  ['git', '[include]\npath = a\npath = b\n[user]\nname = a\nemail = b\n', []],
  ['php', '[PHP]\nprecision = 1\n[Extra]\nprecision = 2\n', [4]],
  ['php', '[PHP]\nprecision = 1\nextension = a\n[Extra]\nextension = b\n[PATH=/www]\nprecision = 2\n', []],
  ['python', '[b]\nport = 1\n[a]\nport = 2\n', []],
])('%s: %j has notes on its order in the lines %j', (dialect, text, lines) => {
  expect(roundTrip(text, dialect).notes.map(({ line }) => line)).toEqual(lines);
});

const files = (headers: readonly string[], lines: readonly string[], directives: readonly string[]): fc.Arbitrary<string> => {
  const section = fc.tuple(fc.constantFrom(...headers), fc.array(fc.constantFrom(...lines), { minLength: 1, maxLength: 2 }));
  const part = fc.oneof({ weight: 5, arbitrary: section.map((one) => one.flat().join('\n')) }, fc.constantFrom(...directives));
  return fc.array(part, { minLength: 2, maxLength: 3 }).map((parts) => `${parts.join('\n')}\n`);
};

describe.each<[IniDialect, Parser, fc.Arbitrary<string>]>([
  [
    'git',
    gitValues,
    files(['[user]', '[User]', '[core]'], ['name = 1', 'name = 2', 'Name = 3', 'other = 1'], ['[include]\npath = included']),
  ],
  [
    'mysql',
    mysqlArguments,
    files(
      ['[mysqld]', '[mariadb]', '[server]', '[client]'],
      ['a-b = 1', 'a_b = 2', 'loose-a-b = 3', 'skip-a-b', 'c = 1'],
      ['!include included'],
    ),
  ],
])('%s', (dialect, parser, arbitrary) => {
  test.runIf(parser.isInstalled)('takes the same values from a file and from its export, unless there is a note', () => {
    const trips = fc.sample(arbitrary, { seed: 7, numRuns: 150 }).map((text) => ({ text, ...roundTrip(text, dialect) }));
    const silent = trips.filter(({ notes }) => notes.length === 0);
    const [before, after] = [parser.read(silent.map(({ text }) => text)), parser.read(silent.map(({ exported }) => exported))];
    expect(after).toEqual(before);
    expect(before.filter((reading) => Object.keys(reading ?? {}).length > 0).length).toBeGreaterThan(40);
  });
});
