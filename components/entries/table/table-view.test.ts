import { expect, test } from 'vitest';
import { type TableView, viewFrom, viewQuery } from './table-view.ts';

const plain = viewFrom(new URLSearchParams());

test.each<TableView>([
  plain,
  { ...plain, filter: 'db/ & 100%' },
  { ...plain, sorting: { column: 'updatedAt', descending: true } },
  { filter: 'x', sorting: { column: 'key', descending: false }, columns: ['value', 'revision'] },
  { ...plain, columns: [] },
])('a view round-trips through the URL: %j', (view) => {
  expect(viewFrom(new URLSearchParams(viewQuery(view)))).toEqual(view);
});

test('invalid URL parameters fall back to the defaults', () => {
  expect(viewQuery(plain)).toBe('');
  expect(viewFrom(new URLSearchParams('sort=-nonsense&columns=value,what'))).toEqual({ ...plain, columns: ['value'] });
});
