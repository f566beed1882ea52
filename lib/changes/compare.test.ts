import { expect, test } from 'vitest';
import { compareEntries } from './compare.ts';
import type { Entry } from '../contract/model.ts';
import { storedEntry as entry } from './testing/entries.ts';

const states = (left: readonly Entry[], right: readonly Entry[]): readonly string[] =>
  compareEntries(left, right).map(({ key, state, renamed }) => `${key} ${state}${renamed === null ? '' : ` as ${renamed}`}`);

test('tells what is missing, different, of another type, and the same', () => {
  expect(
    states(
      [entry('a', '1'), entry('c', '1'), entry('d', '1', { type: 'number' }), entry('e', 'x')],
      [entry('b', '1'), entry('c', '2'), entry('d', '1'), entry('e', 'x')],
    ),
  ).toEqual(['a only-left', 'b only-right', 'c value', 'd type', 'e same']);
});

test('points out a key that may have another name on the other side, unless the value says little or is there twice', () => {
  const url = 'postgres://db-1.internal/shop';
  expect(states([entry('db/url', url), entry('on', 'true')], [entry('database', url), entry('off', 'true')])).toEqual([
    'database only-right as db/url',
    'db/url only-left as database',
    'off only-right',
    'on only-left',
  ]);
  expect(states([entry('a', url), entry('b', url)], [entry('c', url)])).toEqual(['a only-left', 'b only-left', 'c only-right']);
});

test('takes ten thousand keys at once', () => {
  const many = Array.from({ length: 10_000 }, (_, at) => entry(`key-${String(at).padStart(5, '0')}`, `value of ${at}`));
  expect(compareEntries(many, many.slice(1)).filter(({ state }) => state !== 'same')).toHaveLength(1);
});
