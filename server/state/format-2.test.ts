import { expect, test } from 'vitest';
import { connectMemory } from './database.ts';
import { SqliteStateMachine } from './sqlite-state-machine.ts';
import { format2State } from './testing/format-2.ts';
import { EXPIRE_NOTHING, Harness, START_MS, put, write } from './testing/harness.ts';

function markOf(h: Harness): unknown {
  return connectMemory(h.machine.serialize()).sqlite.pragma('user_version', { simple: true });
}

function opened(): Harness {
  const h = new Harness(SqliteStateMachine.open(format2State()));
  Object.assign(h.log, { ...h.machine.applied(), ms: START_MS + 100 });
  return h;
}

test('a state of format 2 opens intact, and stays readable by its release until the level rises', () => {
  const h = opened();
  expect(h.machine.applied()).toEqual({ term: 1, index: 6 });
  expect([h.value('shop/prod', 'db/url'), h.value('shop/prod', 'größe'), h.value('shop/prod', 'gone')]).toEqual([
    'postgres://two',
    '{"a":1}',
    undefined,
  ]);
  expect(h.query('history', { namespace: 'shop/prod', key: 'gone', beforeRevision: null, rowsMax: 9 }).rows).toHaveLength(2);
  expect(h.query('keyById', { id: 'k2' })).toMatchObject({ name: 'ci', scope: ['shop'], person: null });
  h.run(write('shop/prod', [put('new', '1')]));
  expect([h.machine.level(), markOf(h)]).toEqual([2, 2]);
  // Opens the state again, as after a downgrade to the previous release and an upgrade.
  const again = SqliteStateMachine.open(h.machine.serialize());
  expect(again.hash()).toBe(h.machine.hash());
});

test('a state of format 2 rises to level 3 with all features of that level', () => {
  const h = opened();
  h.run({ type: 'raise-level', level: 3 });
  expect(markOf(h)).toBe(3);
  expect(h.query('namespace', { namespace: 'shop/prod' })?.changedMs).toBeNull();
  h.run(EXPIRE_NOTHING);
  expect(h.query('namespace', { namespace: 'shop/prod' })?.changedMs).toBe(START_MS + 4);
  expect(h.query('namespace', { namespace: 'empty' })?.changedMs).toBeNull();
  h.run(write('shop/prod', [put('db/url', 'three')]));
  expect(h.query('namespace', { namespace: 'shop/prod' })?.changedMs).toBe(START_MS + 103);
});
