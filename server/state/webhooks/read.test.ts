import { expect, test } from 'vitest';
import { connectMemory } from '../database.ts';
import { SqliteStateReader } from '../sqlite-state-reader.ts';
import { Harness, put, write } from '../testing/harness.ts';

test('a cursor from a lost part of the history resumes at the fork, and one before expired events reports them', () => {
  const h = new Harness();
  h.run(write('a', [put('kept', 'v')]));
  const { next: fork } = h.query('eventsAfter', { after: 'end', of: null });
  h.run(write('a', [put('after-restore', 'v')]));
  const connection = connectMemory(h.machine.serialize());
  connection.sqlite.exec(`UPDATE lineages SET fork_index = ${fork.index}; INSERT INTO lineages VALUES (1, '0000000f', NULL)`);
  connection.sqlite.exec(`UPDATE meta SET audit_floor_index = ${fork.index}`);
  const reader = new SqliteStateReader(connection, { owned: true });
  const after = (index: number) => reader.read({ type: 'eventsAfter', after: { ...fork, index }, of: null }).data;
  expect(after(fork.index + 100)).toMatchObject({ rows: [{ key: 'after-restore' }], next: { lineage: '0000000f' }, expired: false });
  expect(after(fork.index - 1).expired).toBe(true);
  reader.close();
});
