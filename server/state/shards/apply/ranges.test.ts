/** Tests the steps of a move in the log of one group. */
import { describe, expect, test } from 'vitest';
import type { ImportRow, MoveCursor, MoveRecord } from '../../../shards/import.ts';
import type { ShardRange } from '../../../shards/types.ts';
import { encodeCommand } from '../../codec.ts';
import { SqliteStateMachine } from '../../sqlite-state-machine.ts';
import { ALL_AUDIT, ALL_CHANGES, ALL_ENTRIES, ANN, GENESIS, Harness, put, write } from '../../testing/harness.ts';
import type { ApplyInput, Command, CommandBody, CommandResult } from '../../types.ts';

const RANGE: ShardRange = [{ prefix: 'team', except: [], partitions: null }];
const MOVE = 'm2-1';
const HALF: MoveCursor = { names: null, events: 5, revisions: 1, records: 0 };
const WHOLE: MoveCursor = { ...HALF, revisions: 2 };

/** Runs a command of the level that moves need. */
function run(h: Harness, body: CommandBody, idempotency: Command['idempotency'] = null): CommandResult | null {
  h.log.ms += 1;
  const command = { level: 2, actor: ANN, requestId: '', idempotency, body };
  return h.apply(h.log.raw(encodeCommand(command, { ms: h.log.ms, counter: 0, node: 'n1' }))).result;
}

function step(h: Harness, body: CommandBody): MoveRecord | null {
  const result = run(h, body);
  if (result?.kind !== 'range') throw new Error(`not a step of a move: ${JSON.stringify(result)}`);
  return result.record;
}

/** Makes the group that has all namespaces at first. */
function sourceGroup(): Harness {
  const h = new Harness();
  run(h, { type: 'raise-level', level: 2 });
  return h;
}

/** Makes a group that owns nothing yet. */
function targetGroup(): Harness {
  const create = { ...GENESIS, identity: { ...GENESIS.identity, group: 'g1' } };
  const h = new Harness(SqliteStateMachine.open(':memory:', { create }));
  run(h, { type: 'raise-level', level: 2 });
  return h;
}

/** Returns the rows that the source group copies after a cursor. */
function rowsOf(h: Harness, cursor: MoveCursor | null): { readonly rows: readonly ImportRow[]; readonly cursor: MoveCursor } {
  const page = h.query('rangeRows', { range: RANGE, cursor, bytesMax: 1e6 });
  expect([page.done, page.lost]).toEqual([true, false]);
  return page;
}

function importing(h: Harness, before: MoveCursor | null, after: MoveCursor, rows: readonly ImportRow[] = []): MoveRecord | null {
  return step(h, { type: 'import-rows', move: MOVE, range: RANGE, before, after, rows });
}

const own = (h: Harness, cursor: MoveCursor): MoveRecord | null =>
  step(h, { type: 'own-range', move: MOVE, cursor, fromFinalIndex: 9, guard: 0 });
const voided = (h: Harness): MoveRecord | null => step(h, { type: 'void-range', move: MOVE, range: RANGE });

describe('in the target group, a move', () => {
  test('is owned only where the copy has come as far as its driver says', () => {
    const h = targetGroup();
    importing(h, null, HALF);
    importing(h, HALF, WHOLE);
    expect(own(h, HALF)?.state).toBe('importing');
    expect(h.outcome(write('team/a', [put('k', 'v')]))).toBe('moved');
    expect(own(h, WHOLE)).toMatchObject({ state: 'owned', fromFinalIndex: 9 });
    expect(h.outcome(write('team/a', [put('k', 'v')]))).toBe('written');
  });

  test('imports only rows after its cursor, and only once', () => {
    const h = targetGroup();
    importing(h, null, HALF);
    expect(importing(h, null, WHOLE)?.cursor).toEqual(HALF);
    expect(importing(h, WHOLE, HALF)?.cursor).toEqual(HALF);
    expect(importing(h, HALF, WHOLE)?.cursor).toEqual(WHOLE);
  });

  test('is decided by whatever came first in the log, and by nothing after it', () => {
    const first = targetGroup();
    importing(first, null, WHOLE);
    own(first, WHOLE);
    expect(voided(first)?.state).toBe('owned');

    const second = targetGroup();
    importing(second, null, WHOLE);
    voided(second);
    expect(own(second, WHOLE)?.state).toBe('voided');
    expect(importing(second, WHOLE, { ...WHOLE, revisions: 3 })?.state).toBe('voided');

    const third = targetGroup();
    voided(third);
    expect(importing(third, null, WHOLE)?.state).toBe('voided');
  });

  test('copies values, counts and versions, hides them until the range is owned, and copies no events', () => {
    const from = sourceGroup();
    from.run(write('team/a', [put('k', 'old'), put('gone', 'x')]));
    from.run(write('team/a', [put('k', 'new')]));
    from.run(write('team/a', [{ op: 'delete', key: 'gone' }]));
    from.run(write('other', [put('k', 'stays')]));
    const page = rowsOf(from, null);

    const to = targetGroup();
    importing(to, null, page.cursor, page.rows);
    const list = { prefix: '', scope: null, after: null, rowsMax: 10 } as const;
    expect(to.query('namespaces', list).rows).toEqual([]);
    own(to, page.cursor);
    expect(to.query('namespaces', list).rows.map(({ namespace, entries }) => [namespace, entries])).toEqual([['team/a', 1]]);
    expect(
      to.query('entries', { ...ALL_ENTRIES, namespace: 'team/a' }).rows.map(({ key, value, revision }) => [key, value, revision]),
    ).toEqual([['k', 'new', 2]]);
    expect(to.auditActions().filter((action) => action.startsWith('config.'))).toEqual([]);
    const changes = to.query('changes', ALL_CHANGES);
    expect(changes.kind === 'ok' && changes.commands).toEqual([]);
    // Revision numbers continue after the imported ones, for deleted and live keys.
    to.run(write('team/a', [put('gone', 'back'), put('k', 'newest')]));
    expect(to.query('entry', { namespace: 'team/a', key: 'gone' })?.revision).toBe(3);
    expect(to.query('entry', { namespace: 'team/a', key: 'k' })?.revision).toBe(3);
    const history = to.query('history', { namespace: 'team/a', key: 'k', beforeRevision: null, rowsMax: 10 });
    expect(history.rows.map(({ value }) => value)).toEqual(['newest', 'new', 'old']);
  });
});

describe('in the source group, a fence', () => {
  const fence = (h: Harness): MoveRecord | null => step(h, { type: 'fence-range', move: MOVE, range: RANGE });
  const lift = (h: Harness, unfenced = false): MoveRecord | null => step(h, { type: 'lift-fence', move: MOVE, range: RANGE, unfenced });

  test('refuses writes and reads of its range, and nothing else; once lifted, it has no effect', () => {
    const h = sourceGroup();
    h.run(write('team/a', [put('k', 'v')]));
    expect(fence(h)?.index).toBe(h.log.index);
    expect(h.outcome(write('team/a', [put('k', 'late')]))).toBe('moved');
    expect(h.outcome(write('team-b', [put('k', 'v')]))).toBe('written');
    expect(h.reader.read({ type: 'entry', namespace: 'team/a', key: 'k' }).moved).toBe(true);
    expect(h.reader.read({ type: 'entryType', namespace: 'team/a', key: 'k' })).toMatchObject({ moved: true, data: null });
    expect(lift(h)?.state).toBe('lifted');
    expect(h.value('team/a', 'k')).toBe('v');
    expect(h.outcome(write('team/a', [put('k', 'later')]))).toBe('written');
  });

  test('is not set after it was cancelled, and not cancelled by a driver that has not seen it', () => {
    const before = sourceGroup();
    lift(before, true);
    expect(fence(before)?.state).toBe('lifted');
    expect(before.outcome(write('team/a', [put('k', 'v')]))).toBe('written');

    const after = sourceGroup();
    fence(after);
    expect(lift(after, true)?.state).toBe('fenced');
  });

  test('removes entries in batches, and keeps their audit events', () => {
    const h = sourceGroup();
    for (let at = 0; at < 5; at += 1) h.run(write(`team/${at}`, [put('k', 'v')]));
    fence(h);
    const portions: boolean[] = [];
    for (let more = true; more && portions.length < 50; portions.push(more)) {
      const result = run(h, { type: 'release-range', move: MOVE, rowsMax: 2 });
      more = result?.kind === 'range' && result.more;
    }
    expect(portions.length).toBeGreaterThan(2);
    expect(h.query('move', { move: MOVE })?.state).toBe('released');
    expect(h.query('rangeSize', { range: RANGE })).toMatchObject({ namespaces: 0, entries: 0 });
    expect(h.query('audit', ALL_AUDIT).rows.filter(({ action }) => action === 'config.created')).toHaveLength(5);
  });
});

test('a range that leaves and comes back within one transaction counts its entries as it does in many', () => {
  const bodies: readonly CommandBody[] = [
    { type: 'raise-level', level: 2 },
    write('team/a', [put('k1', 'v'), put('k2', 'v')]),
    { type: 'fence-range', move: 'away', range: RANGE },
    { type: 'release-range', move: 'away', rowsMax: 100 },
    { type: 'import-rows', move: 'back', range: RANGE, before: null, after: WHOLE, rows: rowsOf(filled(), null).rows },
    { type: 'own-range', move: 'back', cursor: WHOLE, fromFinalIndex: 9, guard: 0 },
    write('team/a', [put('k3', 'v')]),
  ];
  const [one, many] = [new Harness(), new Harness()];
  const inputsOf = (h: Harness): readonly ApplyInput[] =>
    bodies.map((body) => {
      h.log.ms += 1;
      const command = { level: body.type === 'raise-level' ? 1 : 2, actor: ANN, requestId: '', idempotency: null, body };
      return h.log.raw(encodeCommand(command, { ms: h.log.ms, counter: 0, node: 'n1' }));
    });
  one.machine.apply(inputsOf(one));
  for (const input of inputsOf(many)) many.apply(input);
  for (const h of [one, many]) expect(h.query('namespace', { namespace: 'team/a' })).toMatchObject({ entries: 2 });
  expect(one.machine.hash()).toBe(many.machine.hash());
});

/** Makes a group with one entry in the range. */
function filled(): Harness {
  const h = sourceGroup();
  run(h, write('team/a', [put('k1', 'w')]));
  return h;
}

describe('the record of a request', () => {
  const records = (h: Harness, prefix: string): readonly unknown[] =>
    h
      .query('rangeRows', { range: [{ prefix, except: [], partitions: null }], cursor: null, bytesMax: 1e6 })
      .rows.flatMap((row) => (row.kind === 'record' ? [[row.scope, row.namespace]] : []));

  test('has no namespace at level 1, as in the first release, and is copied by every move', () => {
    const h = sourceGroup();
    h.run(write('team/a', [put('k', 'v')]), { idempotency: { scope: 's', request: 'r' } });
    expect([records(h, 'team'), records(h, 'other')]).toEqual([[['s', null]], [['s', null]]]);
  });

  test('has its namespace from level 2 on, and moves only with that', () => {
    const h = sourceGroup();
    run(h, write('team/a', [put('k', 'v')]), { scope: 's', request: 'r' });
    expect([records(h, 'team'), records(h, 'other')]).toEqual([[['s', 'team/a']], []]);
  });
});
