import { expect, test } from 'vitest';
import { MANAGED_LEVEL } from '../../../lib/contract/command-levels.ts';
import { KEY_STOPS_LEVEL, STOPS_LEVEL } from '../levels.ts';
import { connectMemory } from '../database.ts';
import { Harness, del, put, write } from '../testing/harness.ts';

const ALL = { namespace: 'shop', prefix: '', scope: null, keys: null, after: null, rowsMax: 10_000 };
const APPLY = { requestId: 'cli-apply-1' };

const stopsOf = (h: Harness): readonly string[] => h.query('stops', ALL).rows.map(({ key, cause }) => `${key} ${cause}`);
const isMarked = (h: Harness): boolean => h.query('stops', ALL).isMarked === true;

function raise(h: Harness, level: number): Harness {
  h.run({ type: 'raise-level', level });
  h.log.level = level;
  return h;
}

function managed(): Harness {
  const h = raise(new Harness(), MANAGED_LEVEL);
  h.run(write('shop', [put('a', '0'), put('b', '0')]), APPLY);
  return h;
}

test('below level 14, a write of apply marks nothing, and the rise stops no earlier edit', () => {
  const h = raise(new Harness(), KEY_STOPS_LEVEL);
  h.run(write('shop', [put('a', '0')]), APPLY);
  h.run(write('shop', [put('a', '1')]));
  raise(h, MANAGED_LEVEL).run(write('shop', [put('a', '2')]));
  expect([isMarked(h), stopsOf(h)]).toEqual([false, []]);
});

test('ordinary writes leave one row for each key, descriptions none, and apply ends the stops of what it writes', () => {
  const h = managed();
  expect([isMarked(h), stopsOf(h)]).toEqual([true, []]);
  h.run(write('shop', [{ op: 'describe', key: 'a', description: 'Pool' }]));
  expect(stopsOf(h)).toEqual([]);
  const results = ['1', '2'].map((value) => h.run(write('shop', [put('a', value)])).result);
  expect(results).toMatchObject([{ stopped: { fromApply: true } }, { stopped: { fromApply: false } }]);
  h.run(write('shop', [del('b')]));
  h.run(write('shop/below', [put('a', '1')]));
  expect(connectMemory(h.machine.serialize()).sqlite.prepare('SELECT count(*) FROM stops').pluck().get()).toBe(2);
  h.run(write('shop', [put('a', '3')]), APPLY);
  expect(stopsOf(h)).toEqual(['b overwritten']);
});

test('an ordinary write does not take the place of an undo', () => {
  const h = managed();
  h.run(write('shop', [put('a', '1')]));
  h.run({ type: 'restore', namespace: 'shop', key: 'a', revision: 1, message: '', undoes: [2] });
  expect(stopsOf(h)).toEqual(['a undone']);
  h.run(write('shop', [put('a', '2')]));
  expect(stopsOf(h)).toEqual(['a overwritten', 'a undone']);
});

test('deleting a namespace stops its keys and keeps the mark, unless it is empty', () => {
  const h = managed();
  expect(h.run({ type: 'delete-namespace', namespace: 'shop' }).result).toMatchObject({ stopped: { fromApply: true } });
  expect([isMarked(h), stopsOf(h)]).toEqual([true, ['a overwritten', 'b overwritten']]);
  const emptied = managed();
  emptied.run(write('shop', [del('a'), del('b')]), APPLY);
  emptied.run({ type: 'delete-namespace', namespace: 'shop' });
  emptied.run(write('shop', [put('a', '1')]));
  expect([isMarked(emptied), stopsOf(emptied)]).toEqual([false, []]);
});

test.each([true, false])('a deletion in portions stops its keys from the start only if the mark came first: %s', (isMarkedFirst) => {
  const h = raise(new Harness(), MANAGED_LEVEL);
  const puts = Array.from({ length: 600 }, (_, at) => put(`k${at}`, '0'));
  h.run(write('shop', puts), isMarkedFirst ? APPLY : {});
  h.run({ type: 'delete-namespace', namespace: 'shop' });
  h.run({ type: 'agree-stops', namespace: 'shop', stops: [], manages: true });
  const body = {
    type: 'write',
    namespace: 'shop',
    operations: [put('k7', '1')],
    message: '',
    createNamespace: true,
    ownEmergencies: [],
  } as const;
  expect(h.outcome(body, APPLY)).toBe(isMarkedFirst ? 'value-stopped' : 'written');
  h.run({ type: 'sweep-deletions', rowsMax: 1000 });
  expect(h.query('stops', ALL).rows.map(({ actorId }) => actorId)).toEqual(isMarkedFirst ? puts.map(() => 'k1') : []);
});

test.each([true, false])(
  'the rise to level 14 ends only the stops of level 12 that were written since, through level 13: %s',
  (viaLevel13) => {
    const h = raise(new Harness(), STOPS_LEVEL);
    const undo = (key: string): void => {
      for (const value of ['good', 'bad']) h.run(write('shop', [put(key, value)]));
      h.run({ type: 'restore', namespace: 'shop', key, revision: 1, message: '', undoes: [2] });
    };
    const correct = (key: string): unknown =>
      h.run({ type: 'write', namespace: 'shop', operations: [put(key, 'fixed')], message: '', createNamespace: false, endsStops: [] });
    undo('corrected');
    undo('untouched');
    correct('corrected');
    if (viaLevel13) {
      raise(h, KEY_STOPS_LEVEL);
      undo('later');
      correct('later');
    }
    expect(stopsOf(h)).toContain('corrected undone');
    expect(stopsOf(raise(h, MANAGED_LEVEL))).toEqual([...(viaLevel13 ? ['later undone'] : []), 'untouched undone']);
  },
);
