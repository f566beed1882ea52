import fc from 'fast-check';
import { expect, test } from 'vitest';
import { walkItems } from '../../../lib/contract/name-walk.ts';
import { type Listed, concernsList } from '../../shell/queries/namespace-lists.ts';
import { levelNames, levelSelection } from './tree-levels.ts';
import { treeRows } from './tree-rows.ts';

const path = fc.array(fc.constantFrom('a', 'a-b', 'a2', 'a10'), { minLength: 1, maxLength: 4 }).map((segments) => segments.join('/'));
const closedRows = (names: readonly string[]) => treeRows(names, () => false, new Map());

function topLevel(names: readonly string[], count: number): Listed {
  const all = names.map((namespace) => ({ namespace, description: '', owner: '', entries: 0 }));
  const items = walkItems(all, levelSelection(''), null, count + 1);
  return { items: items.slice(0, count), hasMore: items.length > count };
}

test('a level has the rows of the whole tree, also after a creation or deletion that it ignores', () => {
  fc.assert(
    fc.property(fc.uniqueArray(path, { maxLength: 20 }), path, fc.integer({ min: 3, max: 9 }), (names, changed, count) => {
      const list = topLevel(names, count);
      const rows = closedRows(levelNames('', list));
      const expectRowsOf = (all: readonly string[]): void =>
        expect(rows).toEqual(closedRows(all).slice(0, list.hasMore ? rows.length : undefined));
      expectRowsOf(names);
      if (!concernsList(levelSelection(''), list, changed))
        expectRowsOf(names.includes(changed) ? names.filter((name) => name !== changed) : [...names, changed]);
    }),
    { seed: 1, numRuns: 2000 },
  );
});

test('ignores a new namespace in a closed folder, or beyond the page', () => {
  const list = topLevel(['a/x/dev', 'a/y/dev', 'b', 'c'], 3);
  expect(['a/z/dev', 'd', 'a2'].map((name) => concernsList(levelSelection(''), list, name))).toEqual([false, false, true]);
});
