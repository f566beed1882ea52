import { expect, test } from 'vitest';
import { type TableView, viewFrom, viewQuery } from './table-view.ts';

const plain = viewFrom(new URLSearchParams());

test.each<TableView>([
  plain,
  { ...plain, filter: 'db/ & 100%' },
  { ...plain, sorting: { column: 'updatedAt', descending: true } },
  { filter: 'x', sorting: { column: 'key', descending: false }, columns: ['value', 'revision'] },
  { ...plain, columns: [] },
])('a view stands in the address: %j', (view) => {
  expect(viewFrom(new URLSearchParams(viewQuery(view)))).toEqual(view);
});

test('an address that makes no sense shows what is there without it', () => {
  expect(viewQuery(plain)).toBe('');
  expect(viewFrom(new URLSearchParams('sort=-nonsense&columns=value,what'))).toEqual({ ...plain, columns: ['value'] });
});
