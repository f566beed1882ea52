/** Checks the declarations against the tables that SQLite really has, so that a new table is covered without a new test. */
import type { Database } from 'better-sqlite3';
import { expect, test } from 'vitest';
import type { MoveCursor } from '../../shards/import.ts';
import { contentHash } from '../content-hash.ts';
import { type Connection, connectMemory } from '../database.ts';
import { StateCorruptionError } from '../errors.ts';
import { COMMAND_LEVEL_MAX } from '../../../lib/contract/command-levels.ts';
import { SqliteStateMachine } from '../sqlite-state-machine.ts';
import { EXPIRE_NOTHING, GENESIS, Harness, put, write } from '../testing/harness.ts';
import { replayLevel3 } from '../testing/level-3.ts';
import type { QueryResult } from '../types.ts';

interface Column {
  readonly name: string;
  readonly type: string;
  readonly pk: number;
}

function tablesOf(sqlite: Database): readonly { readonly name: string; readonly columns: readonly Column[] }[] {
  const names = sqlite.prepare<[], string>("SELECT name FROM sqlite_master WHERE type = 'table'").pluck().all();
  return names.map((name) => ({ name, columns: sqlite.pragma(`table_info(${name})`) as Column[] }));
}

/** A state of the newest level with rows in every table. Tables that the log leaves empty get made-up rows. */
function filled(): Connection {
  const h = replayLevel3();
  h.run(write('stays', [put('k', 'v')]), { epoch: h.query('guard', {}), idempotency: { scope: 'stays', request: 'q' } });
  h.run({ type: 'raise-level', level: COMMAND_LEVEL_MAX });
  const connection = connectMemory(h.machine.serialize());
  const { sqlite } = connection;
  for (const { name, columns } of tablesOf(sqlite)) {
    if (sqlite.prepare(`SELECT 1 FROM ${name}`).get() !== undefined) continue;
    for (const [at, namespace] of ['shop', 'stays', 'shop'].entries()) {
      const cells = columns.map((one) =>
        one.name === 'namespace'
          ? namespace
          : one.type === 'TEXT'
            ? `${one.name} ü ${at}`
            : one.type === 'BLOB'
              ? Buffer.of(255, at)
              : at + 1,
      );
      sqlite.prepare(`INSERT OR IGNORE INTO ${name} VALUES (${cells.map(() => '?').join(', ')})`).run(cells);
    }
  }
  return connection;
}

test('the state hash notices a change in every column but row ids', () => {
  const connection = filled();
  const { sqlite } = connection;
  const before = contentHash(connection);
  const unnoticed: string[] = [];
  for (const { name: table, columns } of tablesOf(sqlite)) {
    for (const { name, type } of columns.filter(({ pk }) => pk === 0)) {
      const changed = type === 'TEXT' ? `coalesce("${name}", '') || 'x'` : type === 'BLOB' ? "x'00'" : `coalesce("${name}", 0) + 1000`;
      sqlite.exec(`BEGIN; UPDATE ${table} SET "${name}" = ${changed}`);
      try {
        if (contentHash(connection) === before) unnoticed.push(`${table}.${name}`);
      } catch (error) {
        if (!(error instanceof StateCorruptionError)) throw error;
      }
      sqlite.exec('ROLLBACK');
    }
  }
  expect(unnoticed).toEqual(['meta.expired_revision_id', 'entries.revision_id']);
});

/** Tables with a namespace whose rows belong to the log of a group, or to the group `default`. */
const STAYING = new Set(['audit', 'archived_events', 'deletions', 'restart_holds']);
/** Columns that mean something only within one group. */
const LOCAL = new Set(['id', 'revision_id', 'origin']);

function rowsOf(h: Harness, namespace: string): Readonly<Record<string, readonly unknown[]>> {
  const { sqlite } = connectMemory(h.machine.serialize());
  const tables = tablesOf(sqlite).filter(({ name, columns }) => !STAYING.has(name) && columns.some((one) => one.name === 'namespace'));
  return Object.fromEntries(
    tables.map(({ name, columns }) => {
      const names = columns.flatMap((one) => (LOCAL.has(one.name) ? [] : [`"${one.name}"`])).join(', ');
      return [name, sqlite.prepare(`SELECT ${names} FROM ${name} WHERE namespace = ? ORDER BY ${names}`).all(namespace)];
    }),
  );
}

test('a move takes along the rows of every table with a namespace, also those that change during the copy', () => {
  const { sqlite } = filled();
  sqlite.exec('UPDATE meta SET last_row_id = 3; DELETE FROM encryption');
  const from = new Harness(SqliteStateMachine.open(sqlite.serialize()));
  Object.assign(from.log, from.machine.applied());
  const create = { ...GENESIS, level: COMMAND_LEVEL_MAX, identity: { ...GENESIS.identity, group: 'other' } };
  const to = new Harness(SqliteStateMachine.open(':memory:', { create }));
  const move = { move: 'm9-1', range: [{ prefix: 'shop', except: [], partitions: null }] };
  let cursor: MoveCursor | null = null;
  for (const description of ['first', 'second']) {
    expect(from.outcome(write('shop', [{ op: 'describe', key: 'b', description }]), { epoch: from.query('guard', {}) })).toBe('written');
    for (let done = false; !done;) {
      const before: MoveCursor | null = cursor;
      const page: QueryResult<'rangeRows'> = from.query('rangeRows', { range: move.range, cursor: before, bytesMax: 1 });
      to.run({ type: 'import-rows', ...move, before, after: page.cursor, rows: page.rows });
      ({ cursor, done } = page);
    }
  }
  const [moving, staying] = [rowsOf(from, 'shop'), rowsOf(from, 'stays')];
  expect(Object.values(moving)).not.toContainEqual([]);
  expect(rowsOf(to, 'shop')).toEqual(moving);
  expect(Object.values(rowsOf(to, 'stays')).flat()).toEqual([]);

  from.run({ type: 'fence-range', ...move });
  while (from.query('move', move)?.state === 'fenced') from.run({ type: 'release-range', move: move.move, rowsMax: 2 });
  expect(rowsOf(from, 'stays')).toEqual(staying);
  from.run({ ...EXPIRE_NOTHING, revisionsBeforeMs: Number.MAX_SAFE_INTEGER });
  // Idempotency records stay until they expire.
  expect(Object.entries(rowsOf(from, 'shop')).flatMap(([table, rows]) => (rows.length > 0 ? [table] : []))).toEqual(['idempotency']);
});
