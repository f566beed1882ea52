import { createHash } from 'node:crypto';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { ENTRY_TYPES } from '../../../lib/contract/model.ts';
import { decodeCommand, encodeCommand } from '../codec.ts';
import { SHARD_COMMANDS } from './commands.ts';
import { MalformedCommandError } from '../errors.ts';
import { del, put, write } from '../testing/harness.ts';
import { ARCHIVE_SAMPLES, CURSOR, RANGE, SHARD_SAMPLES } from '../testing/samples.ts';
import type { Command, CommandBody, Stamp } from '../types.ts';

const STAMP: Stamp = { ms: 1_700_000_000_000, counter: 7, node: 'n1' };

function command(body: CommandBody, level = 2): Command {
  return { level, actor: { keyId: 'k1', name: 'ann' }, requestId: 'r1', idempotency: null, body };
}

describe('commands about shards', () => {
  test('all survive a round trip', () => {
    const all = [...SHARD_SAMPLES, ...ARCHIVE_SAMPLES];
    expect(new Set(all.map(({ type }) => type))).toEqual(new Set(Object.keys(SHARD_COMMANDS)));
    for (const body of all) expect(decodeCommand(encodeCommand(command(body), STAMP))).toEqual({ command: command(body), stamp: STAMP });
  });

  test('keep their bytes, because logs and peers hold them', () => {
    const hash = createHash('sha256');
    for (const body of SHARD_SAMPLES) hash.update(encodeCommand(command(body), STAMP));
    hash.update(
      encodeCommand(
        command(write('a', [put('k', 'v', { ifMatch: { term: 1, index: 2, group: 'b' } }), del('l', { ifAbsent: true })])),
        STAMP,
      ),
    );
    const ends = createHash('sha256');
    for (const body of ARCHIVE_SAMPLES) ends.update(encodeCommand(command(body), STAMP));
    expect(ends.digest('hex')).toBe('297a4f4fa92200d7aa0ce33ae4e378a5462722d1418fa1b229c90b720d083a7b');
    // History: level 2, first release. A change here needs a new level, never a new hash for an old one.
    expect(hash.digest('hex')).toBe('27f06e7dd221e70f50dfd458f81962533abed90f3cc3e0481b44fc156fda881f');
  });

  test('carry values of any length and kind', () => {
    const text = fc.string({ unit: 'binary' });
    const row = fc.record({
      kind: fc.constant('revision' as const),
      namespace: text,
      key: text,
      revision: fc.nat(),
      type: fc.constantFrom(...ENTRY_TYPES),
      deleted: fc.boolean(),
      origin: fc.record({ group: text, term: fc.nat(), index: fc.maxSafeNat() }),
      createdAtMs: fc.nat(),
      timeMs: fc.nat(),
      author: text,
      message: text,
      hash: fc.option(fc.nat()),
      value: fc.option(text),
      changes: fc.constant(null),
    });
    fc.assert(
      fc.property(fc.array(row, { maxLength: 5 }), fc.option(fc.constant(CURSOR)), (rows, before) => {
        const body: CommandBody = { type: 'import-rows', move: 'm1-1', range: RANGE, before, after: CURSOR, rows };
        expect(decodeCommand(encodeCommand(command(body), STAMP)).command).toEqual(command(body));
      }),
      { numRuns: 100 },
    );
  });

  test('are refused at a level that did not have them', () => {
    const grouped = write('a', [put('k', 'v', { ifMatch: { term: 1, index: 2, group: 'b' } })]);
    for (const body of [...SHARD_SAMPLES, ...ARCHIVE_SAMPLES, grouped]) {
      expect(() => encodeCommand(command(body, 1))).toThrow(/it is of level 2/);
      const bytes = encodeCommand(command(body), STAMP);
      bytes[0] = 1;
      expect(() => decodeCommand(bytes)).toThrow(MalformedCommandError);
    }
  });
});
