import { expect, test } from 'vitest';
import { REPAIRS_LEVEL } from '../../../lib/contract/command-levels.ts';
import { Harness, del, put, write } from '../testing/harness.ts';
import type { CommandBody } from '../types.ts';

function atLevel(level: number, h = new Harness()) {
  h.run({ type: 'raise-level', level });
  h.log.level = level;
  const run = (body: CommandBody) => h.run(body, { epoch: h.query('guard', {}) });
  return { h, run, stateOf: (namespace: string) => h.query('newNamespace', { namespace }) };
}

const create = (namespace: string): CommandBody => ({ type: 'put-namespace', namespace, description: null, owner: null });

test('at the rise to the level, only empty namespaces are new', () => {
  const before = atLevel(REPAIRS_LEVEL - 1);
  before.run(write('used', [put('a', '1')]));
  before.run(create('empty'));
  const { run, stateOf } = atLevel(REPAIRS_LEVEL, before.h);
  run(write('used', [del('a')]));
  expect(['used', 'empty', 'absent'].map((one) => stateOf(one))).toEqual([
    null,
    { exists: true, firstEntryMs: null },
    { exists: false, firstEntryMs: null },
  ]);
});

test('the time of the first entry stays, and a namespace that is created again starts over', () => {
  const { run, stateOf } = atLevel(REPAIRS_LEVEL);
  run(create('shop'));
  const first = run(write('shop', [put('a', '1')])).stamp?.ms;
  run(write('shop', [del('a')]));
  const later = run(write('shop', [put('a', '2')])).stamp?.ms;
  expect(later).toBeGreaterThan(first!);
  expect(stateOf('shop')).toEqual({ exists: true, firstEntryMs: first });
  run({ type: 'note-instance', namespace: 'shop' });
  expect(stateOf('shop')).toBeNull();
  run({ type: 'delete-namespace', namespace: 'shop' });
  const again = run(write('shop', [put('a', '3')])).stamp?.ms;
  expect(stateOf('shop')).toEqual({ exists: true, firstEntryMs: again });
});
