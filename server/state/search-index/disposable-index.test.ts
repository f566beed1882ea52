import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { Database } from '../../libraries/sqlite/driver.ts';
import { SqliteStateMachine } from '../sqlite-state-machine.ts';
import { SqliteStateReader } from '../sqlite-state-reader.ts';
import { ALL_AUDIT, GENESIS, Harness, inTempDir, put, write } from '../testing/harness.ts';

const SEARCH = { prefix: '', scope: null, inKey: true, inValue: true, after: null, asOf: null, rowsMax: 100, bytesMax: 1e9 } as const;

/** What a reader finds, by both queries for which there is an index. */
function found(reader: SqliteStateReader): readonly unknown[] {
  const { rows } = reader.read({ type: 'search', ...SEARCH, search: 'needle' }).data;
  const { rows: events } = reader.read({ type: 'audit', ...ALL_AUDIT, key: 'x' }).data;
  return [rows.map(({ key }) => key), events.length];
}

/** Runs `work` on a state of one entry, and checks afterwards that there is a whole index again. */
function withState(work: (open: () => SqliteStateReader, index: string) => void): void {
  inTempDir((dir) => {
    const path = join(dir, 'state.db');
    const h = new Harness(SqliteStateMachine.open(path, { create: GENESIS }));
    h.run(write('a', [put('x', 'needle')]));
    const readers: SqliteStateReader[] = [];
    const open = (): SqliteStateReader => {
      readers.push(SqliteStateReader.open(path, { indexed: true }));
      return readers.at(-1)!;
    };
    work(open, `${path}-find`);
    const last = open();
    while (last.advanceIndex(500).isMore);
    expect(found(last)).toEqual([['x'], 1]);
    const index = new Database(`${path}-find`, { readonly: true });
    expect(index.prepare('SELECT revision FROM seen').pluck().get()).toBe(1);
    index.close();
    for (const reader of readers) reader.close();
    h.machine.close();
  });
}

test.each<[string, (index: string) => void]>([
  ['is no database', (index) => writeFileSync(index, 'x'.repeat(50_000))],
  ['is a directory', (index) => mkdirSync(index)],
])('a file in the place of the index that %s is replaced', (_what, damage) => {
  withState((open, index) => {
    damage(index);
    expect(found(open())).toEqual([['x'], 1]);
  });
});

test.each(['removeIndex', 'close'] as const)('an index has files only from its first batch until %s', (end) => {
  withState((open, index) => {
    const hasFiles = (): boolean => readdirSync(dirname(index)).some((name) => name.includes('-find'));
    const reader = open();
    reader.pauseIndex();
    expect([found(reader), hasFiles()]).toEqual([[['x'], 1], false]);
    reader.advanceIndex(500);
    expect(hasFiles()).toBe(true);
    reader[end]();
    expect(hasFiles()).toBe(false);
  });
});

test('an index that fails in use changes no result, and is removed and rebuilt later', () => {
  withState((open, index) => {
    const reader = open();
    while (reader.advanceIndex(500).isMore);
    const other = new Database(index);
    other.exec('DROP TABLE texts; DROP TABLE events');
    other.close();
    for (let time = 0; time < 2; time += 1) expect(found(reader)).toEqual([['x'], 1]);
    expect(existsSync(index)).toBe(false);
    let calls = 1;
    while (!reader.advanceIndex(500).isMore) calls += 1;
    expect(calls).toBeGreaterThan(100);
    expect(found(reader)).toEqual([['x'], 1]);
    reader.close();
  });
});
