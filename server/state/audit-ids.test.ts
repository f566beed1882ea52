/** A history with both forms of ids, read in its own group and in an archive. */
import { expect, onTestFinished, test } from 'vitest';
import { BATCH_OPERATIONS_MAX } from '../../lib/contract/batch-limits.ts';
import { CHANGES_LEVEL } from './levels.ts';
import { AUDIT_INDEX_SQL } from './audit-ids.ts';
import { connectMemory } from './database.ts';
import { SqliteStateMachine } from './sqlite-state-machine.ts';
import { ALL_AUDIT, ALL_CHANGES, GENESIS, Harness, put, write } from './testing/harness.ts';
import type { CommandBody, QueryResult } from './types.ts';

const FULL = BATCH_OPERATIONS_MAX;
/** Number of events of each entry of `upgraded`. */
const EVENTS = [201, 0, 3, 1, FULL, 0, FULL, FULL, 2];
const POSITIONS = EVENTS.flatMap((length, at) => Array.from({ length }, (_, ordinal) => ({ index: at + 1, ordinal })));

const batch = (length: number): CommandBody =>
  write(
    'a',
    Array.from({ length }, (_, at) => put(`k${at}`, 'v')),
  );

function upgraded(): Harness {
  const h = new Harness(SqliteStateMachine.open(':memory:', { create: { ...GENESIS, level: CHANGES_LEVEL - 1 } }));
  h.run(batch(200));
  h.apply(h.log.newTerm());
  h.run(batch(3));
  h.run({ type: 'raise-level', level: CHANGES_LEVEL });
  h.log.level = CHANGES_LEVEL;
  h.run(batch(FULL));
  h.apply(h.log.newTerm());
  for (const length of [FULL, FULL, 2]) h.run(batch(length));
  return h;
}

/** A state that has the events of `source` as those of the retired group `old`, and none of its own. */
function archived(source: Harness): Harness {
  const { sqlite } = connectMemory(source.machine.serialize());
  const columns = 'id, term, hlc, action, actor, namespace, key, old_revision, new_revision, message, request_id';
  sqlite.exec(`INSERT INTO archived_events (group_id, type, deleted, ${columns}) SELECT 'old', 'text', 0, ${columns} FROM audit;
    DELETE FROM audit;
    INSERT INTO archives (group_id, final_term, final_index, cursor, complete, audit_floor_index, history_floor_index)
    VALUES ('old', ${source.log.term}, ${source.log.index}, 0, 1, 0, 0)`);
  onTestFinished(() => void sqlite.close());
  return new Harness(SqliteStateMachine.open(sqlite.serialize()));
}

test.each([undefined, 'old'])('every cursor continues at the next event, across the rise of the level (archive: %s)', (of) => {
  const h = of === undefined ? upgraded() : archived(upgraded());
  const listed: object[] = [];
  let before: QueryResult<'audit'>['next'] = null;
  do {
    const page: QueryResult<'audit'> = h.query('audit', { ...ALL_AUDIT, of, before, rowsMax: 97 });
    listed.push(...page.rows.map(({ index, ordinal }) => ({ index, ordinal })));
    before = page.next;
  } while (before !== null);
  expect(listed).toEqual(POSITIONS.toReversed());

  for (let index = 1; index < EVENTS.length; index++) {
    const [newest] = h.query('audit', { ...ALL_AUDIT, of, asOf: index, rowsMax: 1 }).rows;
    expect(newest).toMatchObject(POSITIONS.findLast((one) => one.index <= index)!);
    // Webhooks of 0.6.0 have stored the ordinal 255 for the end of an entry.
    for (const ordinal of [0, 255, 1023]) {
      const [next] = h.query('eventsAfter', { after: { lineage: '00000001', index, ordinal }, of: of ?? null }).rows;
      expect(next?.cursor).toMatchObject(POSITIONS.find((one) => (one.index - index || one.ordinal - ordinal) > 0)!);
    }
    const page = h.query('changes', { ...ALL_CHANGES, of, afterIndex: index, values: false, rowsMax: 1 });
    expect(page.kind === 'ok' && page.commands[0]?.changes.length).toBe(EVENTS.slice(index).find((count) => count > 1));
  }
});

test('events below the level have the ids of 0.6.0, and SQL finds the index of both forms', () => {
  const { sqlite } = connectMemory(upgraded().machine.serialize());
  onTestFinished(() => void sqlite.close());
  const column = (sql: string): unknown[] => sqlite.prepare(`SELECT ${sql} FROM audit ORDER BY id`).pluck().all();
  expect(column('id').slice(200, 205)).toEqual([256 + 200, 768, 769, 770, 2 ** 48 + 4 * 1024]);
  expect(column(AUDIT_INDEX_SQL)).toEqual(POSITIONS.map(({ index }) => index));
});

test('a write is limited by the level of its command', () => {
  const { log } = new Harness();
  log.level = CHANGES_LEVEL - 1;
  expect(() => log.command(batch(201))).toThrow('1 to 200 operations');
  log.level = CHANGES_LEVEL;
  expect(() => log.command(batch(FULL + 1))).toThrow(`1 to ${FULL} operations`);
});
