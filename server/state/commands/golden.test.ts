/** Pins what logs, snapshots and peers hold. The figures of level 3 come from the release of that level, and never change. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { isNotNull } from 'drizzle-orm';
import { expect, test } from 'vitest';
import { decodeCommand, encodeCommand } from '../codec.ts';
import { connectMemory } from '../database.ts';
import { MalformedCommandError } from '../errors.ts';
import { SqliteStateMachine } from '../sqlite-state-machine.ts';
import { missingDdl } from '../tables/create.ts';
import { ANN, Harness, START_MS, write } from '../testing/harness.ts';
import { replayLevel3 } from '../testing/level-3.ts';
import { LEVEL_3_SAMPLES, LEVEL_4_SAMPLES } from '../testing/samples.ts';
import type { CommandBody } from '../types.ts';
import { COMMANDS } from './table.ts';
import { LEVEL_5_SAMPLES } from '../testing/level-5.ts';
import { LEVEL_6_SAMPLES } from '../testing/level-6.ts';
import { LEVEL_7_SAMPLES } from '../testing/level-7.ts';
import { LEVEL_9_SAMPLES } from '../testing/level-9.ts';
import { LEVEL_10_SAMPLES } from '../testing/level-10.ts';
import { LEVEL_11_SAMPLES } from '../testing/level-11.ts';
import { LEVEL_12_SAMPLES } from '../testing/level-12.ts';
import { LEVEL_13_SAMPLES } from '../testing/level-13.ts';
import { LEVEL_14_SAMPLES } from '../testing/level-14.ts';
import { replayLevel9 } from '../testing/level-9-log.ts';
import { TABLES } from '../tables/table.ts';

const TESTING = join(import.meta.dirname, '..', 'testing');
const FORMAT_3_STATE = gunzipSync(readFileSync(join(TESTING, 'format-3.db.gz')));
const FORMAT_3_HASH = 'e01e2d2972b79746ebbb05400a0807c43d438656a65898c3aff7948204eff271';

function encode(body: CommandBody, level: number): Buffer {
  const command = { level, actor: ANN, requestId: 'r1', idempotency: { scope: 's', request: 'q' }, epoch: 11, body };
  return Buffer.from(encodeCommand(command, { ms: START_MS, counter: 7, node: 'n1' }));
}

test('every command has a sample, which decodes to itself', () => {
  const all = [...LEVEL_3_SAMPLES, ...LEVEL_4_SAMPLES, ...LEVEL_5_SAMPLES, ...LEVEL_6_SAMPLES, ...LEVEL_7_SAMPLES];
  expect(new Set([...all, ...LEVEL_12_SAMPLES, ...LEVEL_13_SAMPLES, ...LEVEL_14_SAMPLES].map(({ type }) => type))).toEqual(
    new Set(Object.keys(COMMANDS)),
  );
  for (const body of all) expect(decodeCommand(encode(body, 7)).command.body).toEqual(body);
  for (const body of LEVEL_3_SAMPLES) expect(decodeCommand(encode(body, 3)).command.body).toEqual(body);
});

test('commands of level 3 keep their bytes, also at level 4', () => {
  const hash = createHash('sha256');
  for (const body of LEVEL_3_SAMPLES) {
    hash.update(encode(body, 3));
    expect(encode(body, 4).subarray(1)).toEqual(encode(body, 3).subarray(1));
  }
  expect(hash.digest('hex')).toBe('f2f0bd0ac8418d433a65a4a4e4c72374fd4a69b8a3f2beaea2496b32e3b2f983');
});

test('a log of level 3 gives the state hash that its release computed', () => {
  expect(replayLevel3().machine.hash()).toBe(FORMAT_3_HASH);
});

test('a state of format 3 keeps its hash and its mark until the level rises', () => {
  const h = new Harness(SqliteStateMachine.open(FORMAT_3_STATE));
  const mark = (): unknown => connectMemory(h.machine.serialize()).sqlite.pragma('user_version', { simple: true });
  expect([h.machine.hash(), mark()]).toEqual([FORMAT_3_HASH, 3]);
  Object.assign(h.log, h.machine.applied());
  h.run({ type: 'raise-level', level: 4 });
  h.log.level = 4;
  h.run(write('shop', [{ op: 'describe', key: 'größe', description: 'Size' }]), { epoch: h.query('guard', {}) });
  expect(h.query('entry', { namespace: 'shop', key: 'größe' })).toMatchObject({ value: '"ü"', description: 'Size' });
  expect(mark()).toBe(4);
});

test('a log of level 9 gives the state hash that 0.6.0 computed, and keeps the mark that 0.6.0 opens', () => {
  const h = replayLevel9();
  const mark = (): unknown => connectMemory(h.machine.serialize()).sqlite.pragma('user_version', { simple: true });
  expect([h.machine.hash(), mark()]).toEqual(['ea23e173c0aeb6cece0d4bace613b0a2b065216880e6002026480a7d7be524f2', 9]);
  // The hash omits later columns until the level rises. A replica that applied the log with 0.6.0 has nothing in them.
  const { db } = connectMemory(h.machine.serialize());
  for (const { table, added = [] } of TABLES)
    for (const { column } of added.filter(({ since }) => since > 9))
      expect(db.select().from(table).where(isNotNull(column)).all(), column.name).toEqual([]);
  h.run({ type: 'raise-level', level: 10 });
  expect(mark()).toBe(10);
});

test('the header has the id of the change from level 10 on', () => {
  const command = { actor: ANN, requestId: 'r1', idempotency: null, change: 'c1', body: { type: 'seal-group' } } as const;
  const headerAt = (level: number): string => Buffer.from(encodeCommand({ level, ...command })).toString('utf8', 14);
  const start = '{"actor":{"keyId":"k1","name":"ann"},"requestId":"r1","idempotency":null,"epoch":0';
  expect(headerAt(9)).toBe(`${start},"body":{"type":"seal-group"}}`);
  expect(headerAt(10)).toBe(`${start},"change":"c1","body":{"type":"seal-group"}}`);
});

const ADDED = [
  { level: 4, samples: LEVEL_4_SAMPLES },
  { level: 5, samples: LEVEL_5_SAMPLES },
  { level: 6, samples: LEVEL_6_SAMPLES },
  { level: 7, samples: LEVEL_7_SAMPLES },
  { level: 9, samples: LEVEL_9_SAMPLES },
  { level: 10, samples: LEVEL_10_SAMPLES },
  { level: 11, samples: LEVEL_11_SAMPLES },
  { level: 12, samples: LEVEL_12_SAMPLES },
  { level: 13, samples: LEVEL_13_SAMPLES },
  { level: 14, samples: LEVEL_14_SAMPLES },
];

test.each(ADDED)('what level $level adds is refused in a command of the level before', ({ level, samples }) => {
  for (const body of samples) {
    expect(decodeCommand(encode(body, level)).command.body).toEqual(body);
    expect(() => encode(body, level - 1)).toThrow(`it is of level ${level}`);
    expect(() => decodeCommand(encode(body, level).fill(level - 1, 0, 1))).toThrow(MalformedCommandError);
  }
});

test.each(ADDED)('commands and tables of level $level keep their stored form', async ({ level, samples }) => {
  const bodies = samples.map((body) => encode(body, level)).map((bytes) => bytes.toString('utf8', bytes.indexOf('"body"')));
  const golden = join(TESTING, `level-${level}.golden.txt`);
  expect(existsSync(golden)).toBe(true);
  const { sqlite } = connectMemory(FORMAT_3_STATE);
  for (const statement of missingDdl(sqlite, level - 1)) sqlite.exec(statement);
  await expect([...missingDdl(sqlite, level), ...bodies, ''].join('\n')).toMatchFileSnapshot(golden);
});
