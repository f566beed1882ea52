import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { forkState } from './fork.ts';
import { COMMAND_LEVEL_MAX } from '../../lib/contract/command-levels.ts';
import { SqliteStateMachine } from './sqlite-state-machine.ts';
import { GENESIS, Harness, put, write } from './testing/harness.ts';
import type { MemberInfo } from './member-info.ts';
import type { PathResult } from './types.ts';

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'confman-fork-'));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const member = (incarnation: string): MemberInfo => ({
  id: `n1@${incarnation}`,
  name: 'n1',
  incarnation,
  peer: 'n1:1',
  url: 'http://n1.invalid',
});

test('a fork closes the lineage at the applied index, begins a new one of one member, and records that in the audit', () => {
  const path = join(dir, 'state.db');
  const confState = { voters: ['n1@1', 'n2@1'], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
  const create = {
    identity: { group: 'default', clusterId: '0a0b0c0d', lineages: [{ id: '00000001', forkIndex: null }] },
    confState,
    members: [member('1')],
    position: { term: 3, index: 40 },
  };
  SqliteStateMachine.open(path, { create }).close();
  expect(forkState(path, { lineageId: '00000002', member: member('2'), message: 'for a test', atMs: 1000 })).toEqual({
    term: 3,
    index: 40,
  });
  expect(forkState(path, { lineageId: '00000003', member: member('3'), message: 'again', atMs: 2000 })).toEqual({ term: 3, index: 40 });
  const machine = SqliteStateMachine.open(path);
  try {
    expect(machine.identity.lineages).toEqual([
      { id: '00000001', forkIndex: 40 },
      { id: '00000002', forkIndex: 40 },
      { id: '00000003', forkIndex: null },
    ]);
    expect([machine.confState().voters, machine.members().map(({ id }) => id)]).toEqual([['n1@3'], ['n1@3']]);
    expect(machine.applied()).toEqual({ term: 3, index: 40 });
    const { data } = machine.reader().read({
      type: 'audit',
      scope: null,
      namespace: null,
      key: null,
      actor: null,
      action: 'cluster.restored',
      search: null,
      fromMs: 1000,
      toMs: null,
      before: null,
      asOf: null,
      rowsMax: 10,
    });
    expect(data.rows.map(({ message }) => message)).toEqual(['again', 'for a test']);
  } finally {
    machine.close();
  }
  expect(() => forkState(path, { lineageId: '00000001', member: member('4'), message: '', atMs: 0 })).toThrow(/was there before/);
});

test('after a fork every entry counts as changed, by a number that the lost history cannot have reached', () => {
  const path = join(dir, 'state.db');
  const changeNumbersOf = (h: Harness): { readonly created: number; readonly last: number; readonly index: number } => {
    const result = h.query('paths', { asks: [{ names: [{ namespace: 'shop', key: 'k' }] }], scope: null, bytesMax: 1e6 });
    const { rows, indexes } = result.answers[0] as PathResult;
    return { created: 0, last: 0, ...rows[0]?.changes, index: indexes[0]?.index ?? 0 };
  };
  const before = new Harness(SqliteStateMachine.open(path, { create: GENESIS }));
  before.run({ type: 'raise-level', level: COMMAND_LEVEL_MAX });
  before.run(write('shop', [put('k', '1')]));
  const known = changeNumbersOf(before);
  before.machine.close();
  const seen = ['00000002', '00000003'].map((lineageId) => {
    forkState(path, { lineageId, member: member(lineageId), message: '', atMs: 0 });
    const machine = SqliteStateMachine.open(path);
    const found = changeNumbersOf(new Harness(machine));
    machine.close();
    return found;
  });
  expect(seen[0]?.created).toBe(known.created);
  expect(seen[0]?.last).toBe(seen[0]?.index);
  expect(seen[0]?.index).toBeGreaterThan(known.index + 2 ** 32);
  expect(seen[1]?.index).toBeGreaterThan((seen[0]?.index ?? 0) + 2 ** 32);
});

test('a group forgets its completed purges, whose ids a restored `default` may use again', () => {
  const path = join(dir, 'state.db');
  const before = new Harness(SqliteStateMachine.open(path, { create: { ...GENESIS, identity: { ...GENESIS.identity, group: 'a' } } }));
  before.run({ type: 'raise-level', level: COMMAND_LEVEL_MAX });
  before.log.level = COMMAND_LEVEL_MAX;
  before.run({ type: 'purge-values', id: 9, oldestId: 7, isLast: true, target: { namespace: 'a', key: 'k', revisions: [] }, rows: [] });
  expect(before.machine.encryption().purged).toEqual({ below: 7, ids: [9] });
  before.machine.close();
  forkState(path, { lineageId: '0000000f', member: member('2'), message: '', atMs: 1000 });
  const after = SqliteStateMachine.open(path);
  expect(after.encryption().purged).toEqual({ below: 0, ids: [] });
  after.close();
});
