import { expect, test } from 'vitest';
import type { Entry } from '../../../lib/contract/model.ts';
import { type EntryPages, withEntry } from './patch-entries.ts';

function entry(key: string, revision = 1): Entry {
  const time = '2026-01-01T00:00:00.000Z';
  return {
    namespace: 'n',
    key,
    type: 'text',
    revision,
    version: `1:${revision}`,
    createdAt: time,
    updatedAt: time,
    updatedBy: 'a',
    message: '',
  };
}

function listOf(pages: readonly (readonly string[])[], more = false): EntryPages {
  return {
    pageParams: pages.map(() => undefined),
    pages: pages.map((keys, at) => ({
      data: { items: keys.map((key) => entry(key)), nextCursor: more || at < pages.length - 1 ? 'next' : null },
      meta: {} as EntryPages['pages'][number]['meta'],
    })),
  };
}

function keysOf(list: EntryPages | null): readonly (readonly string[])[] | undefined {
  return list?.pages.map(({ data }) => data.items.map(({ key, revision }) => (revision === 1 ? key : `${key}@${revision}`)));
}

const two = listOf([
  ['a', 'c'],
  ['e', 'g'],
]);

test('changes, adds and takes out one key, in the page that it lies in', () => {
  expect(keysOf(withEntry(two, 'c', entry('c', 2)))).toEqual([
    ['a', 'c@2'],
    ['e', 'g'],
  ]);
  expect(keysOf(withEntry(two, 'b', entry('b')))).toEqual([
    ['a', 'b', 'c'],
    ['e', 'g'],
  ]);
  expect(keysOf(withEntry(two, 'd', entry('d')))).toEqual([
    ['a', 'c'],
    ['d', 'e', 'g'],
  ]);
  expect(keysOf(withEntry(two, 'g', null))).toEqual([['a', 'c'], ['e']]);
  expect(keysOf(withEntry(two, 'z', entry('z')))).toEqual([
    ['a', 'c'],
    ['e', 'g', 'z'],
  ]);
  expect(keysOf(withEntry(listOf([[]]), 'a', entry('a')))).toEqual([['a']]);
});

test('touches nothing but the page that changes', () => {
  expect(withEntry(two, 'f', entry('f'))?.pages[0]).toBe(two.pages[0]);
  expect(withEntry(two, 'f', null)).toBe(two);
});

test('keeps what was read at a later revision', () => {
  const later = withEntry(two, 'c', entry('c', 5));
  expect(later === null ? null : withEntry(later, 'c', entry('c', 4))).toBe(later);
});

test('needs a refetch when the key lies beyond the loaded pages', () => {
  const part = listOf([['a', 'c']], true);
  expect(withEntry(part, 'd', entry('d'))).toBeNull();
  expect(withEntry(part, 'd', null)).toBeNull();
  expect(keysOf(withEntry(part, 'b', entry('b')))).toEqual([['a', 'b', 'c']]);
});

test('orders keys by their code points, as the nodes do', () => {
  // U+FF5E comes before U+1F600 by code point, but after it by UTF-16 unit.
  const list = listOf([['\uff5e', '\u{1f600}']]);
  expect(keysOf(withEntry(list, '\uff5f', entry('\uff5f')))).toEqual([['\uff5e', '\uff5f', '\u{1f600}']]);
});

test('finds the place of a key in a long page without reading every key', () => {
  const list = listOf([Array.from({ length: 1000 }, (_, at) => `k${1000 + at}`)]);
  let reads = 0;
  for (const item of list.pages[0]!.data.items) {
    const { key } = item;
    Object.defineProperty(item, 'key', {
      get() {
        reads += 1;
        return key;
      },
    });
  }
  const next = withEntry(list, 'k1900x', entry('k1900x'));
  expect(reads).toBeLessThan(15);
  expect(keysOf(next)?.[0]?.slice(900, 903)).toEqual(['k1900', 'k1900x', 'k1901']);
});
