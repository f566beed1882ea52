import { expect, test } from 'vitest';
import { BATCH_OPERATIONS_MAX } from '../../lib/contract/batch-limits.ts';
import { CHANGES_LEVEL } from '../state/levels.ts';
import { KEY_CHARS_MAX } from '../../lib/contract/names.ts';
import { MESSAGE_CHARS_MAX } from '../../lib/contract/schemas/common.ts';
import { SqliteStateMachine } from '../state/sqlite-state-machine.ts';
import { GENESIS, Harness, put, write } from '../state/testing/harness.ts';
import { packEnvelope, unpackEnvelope } from './envelope.ts';

test('the result of a full batch with the longest keys and message can be returned to a follower', () => {
  const h = new Harness(SqliteStateMachine.open(':memory:', { create: { ...GENESIS, level: CHANGES_LEVEL } }));
  const operations = Array.from({ length: BATCH_OPERATIONS_MAX }, (_, at) =>
    put(String.fromCodePoint(0x2_0000 + at).repeat(KEY_CHARS_MAX), 'v'),
  );
  const applied = h.run(write('a', operations, { message: '€'.repeat(MESSAGE_CHARS_MAX) }));
  expect(applied.result?.kind).toBe('written');
  expect(unpackEnvelope(packEnvelope(applied)).header).toEqual(applied);
});
