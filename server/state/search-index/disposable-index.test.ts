import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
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
  ['is damaged in the middle', (index) => writeFileSync(index, readFileSync(index).fill(0xa5, 100))],
  [
    'is a directory',
    (index) => {
      rmSync(index);
      mkdirSync(index);
    },
  ],
  ['is gone', (index) => rmSync(index)],
])('an index that %s is rebuilt', (_what, damage) => {
  withState((open, index) => {
    const before = open();
    while (before.advanceIndex(500).isMore);
    before.close();
    damage(index);
    const after = open();
    expect(found(after)).toEqual([['x'], 1]);
    after.close();
  });
});

test('an index from before a reboot is rebuilt, because it was not synced', () => {
  withState((open, index) => {
    const before = open();
    while (before.advanceIndex(500).isMore);
    before.close();
    const old = new Database(index);
    const mark = old.pragma('user_version', { simple: true }) as number;
    // As if a write had been lost: the index claims to have seen an entry that it does not have.
    old.exec(`PRAGMA user_version = ${mark + 1}; DELETE FROM texts WHERE rowid > 0; UPDATE seen SET revision = 1`);
    old.close();
    const after = open();
    expect(found(after)).toEqual([['x'], 1]);
    after.close();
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

test('an index that cannot return its free pages, as those of 0.4.0, is rebuilt', () => {
  withState((open, path) => {
    open().close();
    const run = (sql: string): unknown => {
      const index = new Database(path);
      const mode: unknown = index.exec(sql).pragma('auto_vacuum', { simple: true });
      index.close();
      return mode;
    };
    expect(run('PRAGMA auto_vacuum = NONE; VACUUM')).toBe(0);
    open().close();
    expect(run('')).toBe(1);
  });
});
