/** Tests the deletion of a namespace with many entries: readers see it at once, and its cost is spread over several commands. */
import type Sqlite from 'better-sqlite3';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { must } from '../../../../lib/kernel/assert.ts';
import type { ShardRange } from '../../../shards/types.ts';
import { Database } from '../../../libraries/sqlite/driver.ts';
import { PEOPLE_LEVEL } from '../../levels.ts';
import { SqliteStateMachine } from '../../sqlite-state-machine.ts';
import { ALL_AUDIT, ALL_CHANGES, ALL_ENTRIES, EXPIRE_NOTHING, GENESIS, Harness, put, write } from '../../testing/harness.ts';
import type { CommandBody } from '../../types.ts';

const ENTRIES = 3000;
const ROWS_MAX = 100;
const SWEEP: CommandBody = { type: 'sweep-deletions', rowsMax: ROWS_MAX };
const RANGE: ShardRange = [{ prefix: 'big', except: [], partitions: null }];
const DELETE: CommandBody = { type: 'delete-namespace', namespace: 'big' };
/** Maximum number of rows that one command may write: two for each entry, and a few of its own. */
const WRITTEN_MAX = 2 * ROWS_MAX + 10;

const keyOf = (at: number): string => `k${String(at).padStart(5, '0')}`;

/** A group with a namespace of many entries, each written twice. */
function filled(): Harness {
  const h = new Harness(SqliteStateMachine.open(':memory:', { create: { ...GENESIS, level: PEOPLE_LEVEL } }));
  for (const value of ['one', 'two'])
    for (let from = 0; from < ENTRIES; from += 200)
      h.run(
        write(
          'big',
          Array.from({ length: 200 }, (_, at) => put(keyOf(from + at), value)),
        ),
      );
  return h;
}

const newest = (h: Harness, key: string) => h.query('history', { namespace: 'big', key, beforeRevision: null, rowsMax: 1 }).rows[0];

/** Sweeps until nothing is left. @returns the number of commands */
function sweepAll(h: Harness): number {
  for (let turns = 1; ; turns += 1) {
    const { result } = h.run(SWEEP);
    if (result?.kind !== 'done') throw new Error(`a sweep was answered with ${result?.kind}`);
    if (result.more !== true) return turns;
  }
}

afterEach(() => vi.restoreAllMocks());

test('no command writes more rows than it is allowed, however many there are', () => {
  const handles = new Set<Sqlite.Database>();
  const { prepare } = Database.prototype;
  vi.spyOn(Database.prototype, 'prepare').mockImplementation(function (this: Sqlite.Database, source: string) {
    handles.add(this);
    return prepare.call(this, source);
  });
  const h = filled();
  const [sqlite] = handles;
  const total = must(sqlite, 'a machine has a database').prepare('SELECT total_changes()').pluck();
  const written = (body: CommandBody): number => {
    const before = total.get() as number;
    h.run(body);
    return (total.get() as number) - before;
  };
  const expire: CommandBody = { ...EXPIRE_NOTHING, revisionsPerKey: 1, auditBeforeMs: h.log.ms, rowsMax: ROWS_MAX };
  expect(written(expire)).toBeLessThanOrEqual(WRITTEN_MAX);
  // A move copies at most 500 rows in one command.
  expect(h.query('rangeRows', { range: RANGE, cursor: null, bytesMax: 1e9 }).rows).toHaveLength(500);
  expect(written(DELETE)).toBeLessThanOrEqual(10);
  const portions = Array.from({ length: 5 }, () => written(SWEEP));
  expect(Math.max(...portions)).toBeLessThanOrEqual(WRITTEN_MAX);
  expect(Math.min(...portions)).toBeGreaterThan(ROWS_MAX);
  sweepAll(h);
  h.run(write('big', [put('new', 'one')]));
  expect(written({ type: 'fence-range', move: 'm1', range: RANGE })).toBeLessThanOrEqual(10);
  expect(written({ type: 'release-range', move: 'm1', rowsMax: ROWS_MAX })).toBeLessThanOrEqual(WRITTEN_MAX);
});

describe('a namespace that is being swept', () => {
  test('is deleted for every query, and reported as one change', () => {
    const h = filled();
    const before = h.machine.applied().index;
    const { result, position } = h.run(DELETE);
    expect(result).toEqual({ kind: 'namespace-deleted', entriesDeleted: ENTRIES });
    expect(h.machine.isSweeping()).toBe(true);
    h.run(SWEEP);
    for (const key of [keyOf(0), keyOf(ENTRIES - 1)]) {
      expect(h.value('big', key)).toBeUndefined();
      expect(newest(h, key)).toMatchObject({ revision: 3, deleted: true, position, author: 'ann', message: 'deleted with 3000 entries' });
      expect(h.query('revision', { namespace: 'big', key, revision: 3 })).toMatchObject({ deleted: true, position });
      expect(h.query('revision', { namespace: 'big', key, revision: 2 })?.value).toBe('two');
    }
    expect(h.query('entries', { namespace: 'big', ...ALL_ENTRIES })).toMatchObject({ rows: [], namespaceExists: false });
    expect(h.query('entries', { namespace: 'big', ...ALL_ENTRIES, asOf: before }).rows).toHaveLength(1000);
    expect(h.query('changes', { ...ALL_CHANGES, afterIndex: before })).toMatchObject({
      commands: [{ position, changes: [{ op: 'delete-namespace', count: ENTRIES }] }],
    });
    expect(h.query('audit', { ...ALL_AUDIT, action: 'namespace.deleted' }).rows).toHaveLength(1);
  });

  test('is recreated with only the new entries, and its history continues', () => {
    const h = filled();
    h.run(DELETE);
    expect(h.outcome(write('big', [put(keyOf(7), 'new', { ifAbsent: true })]))).toBe('written');
    expect(h.outcome({ type: 'restore', namespace: 'big', key: keyOf(2999), revision: 1, message: '' })).toBe('written');
    const live = [
      [keyOf(7), 4, 'new'],
      [keyOf(2999), 4, 'one'],
    ];
    const rows = () =>
      h.query('entries', { namespace: 'big', ...ALL_ENTRIES }).rows.map(({ key, revision, value }) => [key, revision, value]);
    expect(rows()).toEqual(live);
    expect(h.query('namespace', { namespace: 'big' })?.entries).toBe(2);
    expect(sweepAll(h)).toBe(Math.floor(ENTRIES / ROWS_MAX) + 1);
    expect(rows()).toEqual(live);
    expect(h.machine.isSweeping()).toBe(false);
  });

  test('moves to another group when that is done', () => {
    const h = filled();
    h.run(DELETE);
    const fence: CommandBody = { type: 'fence-range', move: 'm1', range: RANGE };
    const rangeRows = { range: RANGE, cursor: null, bytesMax: 1e9 } as const;
    expect(h.run(fence).result).toMatchObject({ kind: 'range', record: null });
    expect(h.query('rangeRows', rangeRows).done).toBe(false);
    sweepAll(h);
    expect(h.run(fence).result).toMatchObject({ kind: 'range', record: { state: 'fenced' } });
  });
});

test('an entry written during an unfinished deletion is still listed after its audit event has expired', () => {
  const h = new Harness(SqliteStateMachine.open(':memory:', { create: { ...GENESIS, level: PEOPLE_LEVEL }, endedAtOnceMax: 1 }));
  h.run(write('big', [put('a', '1'), put('b', '1'), put('c', '1')]));
  h.run(DELETE);
  h.run(write('big', [put('new', '2')]));
  h.run({ ...EXPIRE_NOTHING, auditBeforeMs: h.log.ms + 1 });
  expect(h.machine.isSweeping()).toBe(true);
  expect(h.query('entries', { namespace: 'big', ...ALL_ENTRIES }).rows.map(({ key }) => key)).toEqual(['new']);
});

test('a list shows no deleted entry when a namespace is deleted and written a second time', () => {
  const h = filled();
  const keys = () => h.query('entries', { ...ALL_ENTRIES, namespace: 'big' }).rows.map(({ key }) => key);
  h.run(DELETE);
  h.run(write('big', [put('z-first', 'one')]));
  expect(keys()).toEqual(['z-first']);
  sweepAll(h);
  for (let from = 0; from < ENTRIES; from += 200)
    h.run(
      write(
        'big',
        Array.from({ length: 200 }, (_, at) => put(keyOf(from + at), 'three')),
      ),
    );
  h.run(DELETE);
  h.run(write('big', [put('z-second', 'one')]));
  expect(keys()).toEqual(['z-second']);
});
