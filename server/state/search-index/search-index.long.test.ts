import { createHash } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { Database } from '../../libraries/sqlite/driver.ts';
import { connectMemory } from '../database.ts';
import { SqliteStateMachine } from '../sqlite-state-machine.ts';
import { SqliteStateReader } from '../sqlite-state-reader.ts';
import { ALL_AUDIT, EXPIRE_NOTHING, GENESIS, Harness, START_MS, del, inTempDir, put, write } from '../testing/harness.ts';
import type { QueryResult, Queries } from '../types.ts';
import { SearchIndex } from './search-index.ts';

const SEARCH = { prefix: '', scope: null, inKey: true, inValue: true, after: null, asOf: null, rowsMax: 100, bytesMax: 1e9 } as const;

/** A state in a file, with a reader that has an index. */
function withIndex(work: (h: Harness, reader: SqliteStateReader, path: string) => void): void {
  inTempDir((dir) => {
    const path = join(dir, 'state.db');
    const h = new Harness(SqliteStateMachine.open(path, { create: GENESIS }));
    const reader = SqliteStateReader.open(path, { indexed: true });
    work(h, reader, path);
    reader.close();
    h.machine.close();
  });
}

function found(reader: SqliteStateReader, search: string, overrides: Partial<Queries['search']['q']> = {}): readonly string[] {
  const { rows, more: isMore } = reader.read({ type: 'search', ...SEARCH, search, ...overrides }).data;
  return [...rows.map(({ namespace, key }) => `${namespace} ${key}`), ...(isMore ? ['…'] : [])];
}

const many = (from: number, count: number, value: string) =>
  write(
    'a',
    Array.from({ length: count }, (_, at) => put(`k${from + at}`, value)),
  );

describe('the index beside a state', () => {
  test('finds a rare text on the first page, wherever it is, whether it has seen the entry or not', () => {
    withIndex((h, reader) => {
      for (let at = 0; at < 3000; at += 100) h.run(many(at, 100, 'hay'));
      h.run(write('z', [put('Größe', 'x NEEDLE "y"'), put('long', `${'-'.repeat(40_000)}needle`)]));
      while (reader.advanceIndex(500).isMore);
      h.run(write('y', [put('late', 'needle')]));
      expect(found(reader, 'Needle')).toEqual(['y late', 'z Größe', 'z long']);
      expect(found(reader, 'needle "Y"')).toEqual(['z Größe']);
      expect(found(reader, 'GRÖSSE')).toEqual([]);
      expect(found(reader, 'größ')).toEqual(['z Größe']);
      expect(found(reader, 'needle', { scope: ['y'] })).toEqual(['y late']);
      expect(found(reader, 'needle', { rowsMax: 1 })).toEqual(['y late', '…']);
      expect(found(reader, 'needle', { after: { namespace: 'y', key: 'late' } })).toEqual(['z Größe', 'z long']);
      // The text is too short for the index, but the page is not empty.
      expect(found(reader, '"y')).toEqual(['z Größe']);
      expect(found(reader, 'hay', { rowsMax: 2 })).toEqual(['a k0', 'a k1', '…']);
    });
  });

  test('fills the first page while it is absent or behind', () => {
    withIndex((h, reader) => {
      for (let at = 0; at < 5200; at += 100) h.run(many(at, 100, 'hay'));
      for (const namespace of ['a', 'z']) h.run(write(namespace, [put('first', 'needle')]));
      for (const state of ['absent', 'behind']) {
        expect(found(reader, 'needle'), state).toEqual(['a first', 'z first']);
        expect(found(reader, 'needle', { rowsMax: 1 })).toEqual(['a first', '…']);
        expect(found(reader, 'needle', { bytesMax: 1 })).toEqual(['a first', '…']);
        reader.advanceIndex(10);
      }
      // An export still reads one slice at a time.
      expect(found(reader, '', { rowsMax: 10_000 }).at(-1)).toBe('…');
    });
  });

  test('follows changes and deletions, and searches as of an earlier state', () => {
    withIndex((h, reader) => {
      h.run(write('a', [put('x', 'needle'), put('y', 'needle'), put('z', 'needle')]));
      while (reader.advanceIndex(500).isMore);
      const asOf = h.machine.applied().index;
      h.run(write('a', [put('x', 'other'), del('y')]));
      for (let round = 0; round < 2; round += 1) {
        expect(found(reader, 'needle')).toEqual(['a z']);
        expect(found(reader, 'needle', { asOf })).toEqual(['a x', 'a y', 'a z']);
        while (reader.advanceIndex(500).isMore);
      }
      h.run({ type: 'delete-namespace', namespace: 'a' });
      expect(found(reader, 'needle')).toEqual([]);
    });
  });

  test.each([1, 2])('finds what a scan finds while it is started, behind and removed (seed %i)', (seed) => {
    withIndex((h, reader, path) => {
      const plain = SqliteStateReader.open(path);
      let draws = 0;
      const below = (count: number): number => createHash('sha256').update(`${seed} ${draws++}`).digest().readUInt32BE() % count;
      const putOne = (): unknown => h.run(write(`n${below(2)}`, [put(`k${below(6)}`, `word${below(3)}`)]));
      const advance = (): unknown => reader.advanceIndex(1 + below(30));
      const steps = [
        ...Array.from({ length: 4 }, () => [putOne, putOne, advance]).flat(),
        () => h.run(write(`n${below(2)}`, [del(`k${below(6)}`)])),
        () => h.run({ type: 'delete-namespace', namespace: 'n0' }),
        () => h.run({ ...EXPIRE_NOTHING, revisionsPerKey: 1, auditBeforeMs: h.log.ms - 20_000 }),
        () => reader.removeIndex(),
      ];
      let hits = 0;
      for (let step = 0; step < 200; step += 1) {
        h.log.ms += 1000;
        steps[below(steps.length)]?.();
        const [word, audit] = [`word${below(3)}`, { type: 'audit', ...ALL_AUDIT, key: `k${below(6)}` } as const];
        expect(found(reader, word)).toEqual(found(plain, word));
        expect(reader.read(audit)).toEqual(plain.read(audit));
        if (existsSync(`${path}-find`)) hits += found(reader, word).length;
      }
      expect(hits).toBeGreaterThan(100);
      plain.close();
    });
  });

  test('binds every rowid bound as an integer, so that FTS5 seeks instead of scanning', () => {
    const h = new Harness();
    for (const value of ['old', 'new']) h.run(write('a', [put('k', value)]));
    const executed: unknown[] = [];
    const index = new SearchIndex(connectMemory(h.machine.serialize()), new Database(':memory:', { verbose: (sql) => executed.push(sql) }));
    while (index.advance(10, () => false).isMore);
    expect(index.eventsWith({ namespace: null, key: 'k', actor: null, action: null }, 0, Infinity, 10)).toHaveLength(2);
    const bounds = [...executed.join('\n').matchAll(/rowid [<>=]+ (\S+)/g)].map(([, bound]) => bound);
    expect(bounds).toEqual(['512', '1024', '0', String(Number.MAX_SAFE_INTEGER)]);
    index.close();
  });

  test('grows in batches that end in time, and forgets expired events', () => {
    withIndex((h, reader, path) => {
      h.run(many(0, 10, 'needle'));
      let portions = 1;
      while (reader.advanceIndex(500, () => true).isMore) portions += 1;
      expect(portions).toBeGreaterThan(10);
      expect(found(reader, 'needle')).toHaveLength(10);

      const index = new Database(`${path}-find`, { readonly: true });
      const events = index.prepare('SELECT count(*) FROM events_docsize').pluck();
      const before = events.get();
      h.log.ms += 1000;
      h.run(many(10, 2, 'v'));
      h.run({ ...EXPIRE_NOTHING, auditBeforeMs: START_MS + 500 });
      while (reader.advanceIndex(3).isMore);
      const { rows } = reader.read({ type: 'audit', ...ALL_AUDIT }).data;
      expect(events.get()).toBe(rows.length);
      expect(before).toBeGreaterThan(rows.length);
      index.close();
    });
  });

  test('stays within a multiple of the current values, although revisions expire before it sees their successors', () => {
    withIndex((h, reader, path) => {
      const noise = (seed: string): string => createHash('shake128', { outputLength: 300 }).update(seed).digest('base64');
      const keys = Array.from({ length: 200 }, (_, at) => `k${at}`);
      reader.advanceIndex(500);
      const index = new Database(`${path}-find`);
      const count = (table: string): unknown => index.prepare(`SELECT count(*) FROM ${table}_docsize`).pluck().get();
      const fileBytes = (): number => {
        index.pragma('wal_checkpoint(TRUNCATE)');
        return statSync(`${path}-find`).size;
      };
      const expireAll = (): void => {
        h.log.ms += 1000;
        h.run({ ...EXPIRE_NOTHING, revisionsPerKey: 1, auditBeforeMs: h.log.ms });
      };
      const sizes: number[] = [];
      // The index is never idle: each of its batches finds new rows.
      for (let round = 0; round < 16; round += 1) {
        h.run(
          write(
            'a',
            keys.map((key) => put(key, noise(`${round} ${key}`))),
          ),
        );
        expireAll();
        h.run(write('a', [put('last', String(round))]));
        reader.advanceIndex(500);
        sizes.push(fileBytes());
      }
      expect(Math.max(...sizes)).toBeLessThan(15 * keys.length * 400);
      expect(count('events')).toBeLessThan(10);
      expect(found(reader, noise('15 k7').slice(0, 20))).toEqual(['a k7']);

      h.run(
        write(
          'a',
          keys.map((key) => del(key)),
        ),
      );
      expireAll();
      for (let portion = 0; portion < 10; portion += 1) reader.advanceIndex(500);
      expect([count('texts'), found(reader, 'last')]).toEqual([1, ['a last']]);
      expect(fileBytes()).toBeLessThan(Math.max(...sizes) / 4);
      index.close();
    });
  });

  test('is removed during a pause, once it has texts that the state has not', () => {
    withIndex((h, reader, path) => {
      h.run(write('a', [put('gone', 'needle'), put('kept', 'needle')]));
      while (reader.advanceIndex(500).isMore);
      h.run(write('a', [del('gone')]));
      reader.pauseIndex();
      expect(existsSync(`${path}-find`)).toBe(true);
      h.log.ms += 1000;
      h.run({ ...EXPIRE_NOTHING, revisionsPerKey: 1 });
      reader.pauseIndex();
      expect([existsSync(`${path}-find`), found(reader, 'needle')]).toEqual([false, ['a kept']]);
    });
  });

  test('finds events by what they are about, as a full scan does', () => {
    withIndex((h, reader, path) => {
      // Events have the ids of their actors from this level on.
      h.run({ type: 'raise-level', level: 3 });
      h.run(write('teams/a', [put('rare', '1')]));
      for (let at = 0; at < 11_000; at += 100) h.run(many(at, 100, 'v'), { actor: { keyId: 'k2', name: 'bob' } });
      while (reader.advanceIndex(2000).isMore);
      h.run(write('teams/a', [put('rare', '2')]));
      const plain = SqliteStateReader.open(path);
      const queryAudit = (from: SqliteStateReader, q: Partial<Queries['audit']['q']>): QueryResult<'audit'> =>
        from.read({ type: 'audit', ...ALL_AUDIT, ...q }).data;
      const rare = queryAudit(reader, { key: 'rare' });
      expect([rare.rows.map(({ newRevision }) => newRevision), rare.more]).toEqual([[2, 1], false]);
      expect(queryAudit(plain, { key: 'rare' }).more).toBe(true);
      expect(queryAudit(reader, { namespace: 'teams' }).rows).toHaveLength(3);
      expect(queryAudit(reader, { namespace: 'teams', action: 'config.created' }).rows).toHaveLength(1);
      expect(queryAudit(reader, { key: 'rare', scope: ['a'] }).rows).toEqual([]);
      for (const q of [{ actor: 'bob', rowsMax: 7 }, { key: 'k10907' }, { rowsMax: 3 }])
        expect(queryAudit(reader, q).rows).toEqual(queryAudit(plain, q).rows);
      expect(queryAudit(reader, { key: 'k10907' }).rows).toHaveLength(1);
      expect(queryAudit(reader, { actor: 'robert', actorAliases: ['k9', 'k2'], key: 'k7' }).rows).toHaveLength(1);
      reader.removeIndex();
      expect(queryAudit(reader, { key: 'rare' })).toEqual(rare);
      plain.close();
    });
  });
});
