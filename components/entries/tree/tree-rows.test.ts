import { describe, expect, test } from 'vitest';
import { type Gap, treeRows } from './tree-rows.ts';

function lines(paths: readonly string[], closed: readonly string[] = [], levels: Record<string, Gap | null> = {}): readonly string[] {
  return treeRows(paths, (path) => !closed.includes(path), new Map(Object.entries(levels))).map(
    (row) => `${'  '.repeat(row.depth)}${row.label || row.kind}${row.kind === 'folder' ? '/' : ''}`,
  );
}

describe('the namespace tree', () => {
  test('nests by segment and sorts numbers as numbers', () => {
    expect(lines(['teams/b', 'teams/a10', 'teams/a9', 'app'])).toEqual(['app', 'teams/', '  a9', '  a10', '  b']);
  });

  test('folds folders with one child into one line, but no namespace', () => {
    expect(lines(['teams/payments/prod'])).toEqual(['teams/payments/prod']);
    expect(lines(['teams', 'teams/payments/prod'])).toEqual(['teams', '  payments/prod']);
  });

  test('orders environments by stage', () => {
    expect(lines(['a/prod', 'a/products', 'a/staging', 'a/dev'])).toEqual(['a/', '  dev', '  products', '  staging', '  prod']);
  });

  test('hides what lies in a closed folder', () => {
    expect(lines(['a/x', 'a/y', 'b'], ['a'])).toEqual(['a/', 'b']);
  });

  test('shows the open service beyond the loaded rows, but not the name that only stood for its folder', () => {
    const levels = { a: { state: 'more', after: 'a/s2' }, 'a/s70': null } as const;
    expect(lines(['a/s1', 'a/s2', 'a/s70', 'a/s99/prod'], [], levels)).toEqual(['a/', '  s1', '  s2', '  more', '  s70']);
    expect(lines(['a/s1', 'a/s99'], [], { a: { state: 'loading', after: null } })).toEqual(['a/', '  loading']);
  });
});
