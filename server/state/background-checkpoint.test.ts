import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Database } from '../libraries/sqlite/driver.ts';
import { backgroundCheckpoint } from './background-checkpoint.ts';
import { StateWriteError } from './errors.ts';
import { SqliteStateMachine } from './sqlite-state-machine.ts';
import { GENESIS, Harness, inTempDir, put, write } from './testing/harness.ts';

const VALUE = 'v'.repeat(100_000);

test('leaves the checkpoint of the writer nothing to copy, and its log begins anew', () => {
  inTempDir((dir) => {
    const path = join(dir, 'state.db');
    const h = new Harness(SqliteStateMachine.open(path, { create: GENESIS }));
    const round = (): void => {
      for (let i = 0; i < 20; i += 1) h.run(write('a', [put(`k${i}`, `${VALUE}${h.log.index}`)]));
    };
    round();
    const walBytes = statSync(`${path}-wal`).size;
    for (let rounds = 0; rounds < 3; rounds += 1) {
      expect(h.machine.walBytes()).toBeGreaterThan(20 * VALUE.length);
      backgroundCheckpoint(path);
      expect(h.machine.walBytes()).toBe(0);
      expect(h.machine.checkpoint()).toBe(h.log.index);
      round();
    }
    expect(statSync(`${path}-wal`).size).toBeLessThan(1.5 * walBytes);
    const hash = h.machine.hash();
    h.machine.close();
    expect(SqliteStateMachine.open(path, { quickCheck: true }).hash()).toBe(hash);
  });
});

test('copies what it may while somebody reads an older state, and ends', () => {
  inTempDir((dir) => {
    const path = join(dir, 'state.db');
    const h = new Harness(SqliteStateMachine.open(path, { create: GENESIS }));
    h.run(write('a', [put('k', VALUE)]));
    const reader = new Database(path, { readonly: true });
    reader.exec('BEGIN');
    reader.prepare('SELECT * FROM meta').get();
    for (let i = 0; i < 20; i += 1) h.run(write('a', [put(`k${i}`, VALUE)]));
    backgroundCheckpoint(path);
    expect(h.machine.walBytes()).toBeGreaterThan(20 * VALUE.length);
    expect(h.machine.checkpoint()).toBeNull();
    reader.close();
    backgroundCheckpoint(path);
    expect(h.machine.checkpoint()).toBe(21);
    h.machine.close();
  });
});

test('creates no file if the state was deleted', () => {
  inTempDir((dir) => {
    const path = join(dir, 'state.db');
    expect(() => backgroundCheckpoint(path)).toThrow(StateWriteError);
    new Harness(SqliteStateMachine.open(path, { create: GENESIS })).machine.close();
    rmSync(path);
    expect(() => backgroundCheckpoint(path)).toThrow(StateWriteError);
    expect(existsSync(path)).toBe(false);
    expect(readdirSync(dir)).toEqual([]);
  });
});

test('a write-ahead log that has grown large shrinks again, and can be emptied once nobody reads it', () => {
  inTempDir((dir) => {
    const path = join(dir, 'state.db');
    const h = new Harness(SqliteStateMachine.open(path, { create: GENESIS }));
    const walMebibytes = (): number => statSync(`${path}-wal`).size / 2 ** 20;
    for (let i = 0; i < 70; i += 1) h.run(write('a', [put(`k${i}`, VALUE.repeat(10))]));
    expect(walMebibytes()).toBeGreaterThan(64);
    h.machine.checkpoint();
    h.run(write('a', [put('k', 'v')]));
    expect(walMebibytes()).toBe(64);
    const reader = new Database(path, { readonly: true });
    reader.exec('BEGIN; SELECT * FROM meta');
    expect([h.machine.checkpoint(true), walMebibytes()]).toEqual([h.log.index, 64]);
    reader.close();
    expect([h.machine.checkpoint(true), walMebibytes()]).toEqual([h.log.index, 0]);
    h.machine.close();
  });
});
