import { describe, expect, test } from 'vitest';
import { namespaceOfPath, paths, safeNext } from './paths.ts';

const odd = ['100%', 'db/url', 'a b&c=d#e?f', '%2F', 'ключ', 'back\\slash;', '+1'];

describe('addresses', () => {
  test.each(odd)('have the key %s in the query, and a path that every proxy lets through', (key) => {
    for (const address of [paths.entry('shop/prod', key), paths.history('shop/prod', key, { to: 2 }), paths.newEntry('shop/prod', key)]) {
      const { pathname, searchParams } = new URL(address, 'http://localhost');
      expect(pathname).toMatch(/^\/(?:entry|history|new)\/shop\/prod$/);
      expect(searchParams.get('key')).toBe(key);
    }
  });

  test('name their namespace', () => {
    for (const address of [paths.namespace('shop/prod'), paths.deleted('shop/prod'), paths.newEntry('shop/prod')])
      expect(namespaceOfPath(address)).toBe('shop/prod');
    for (const address of ['/', '/audit', '/namespace', '/namespace/', '/search']) expect(namespaceOfPath(address)).toBeNull();
  });

  test('lead to no other site', () => {
    for (const next of ['//example.com/', '/\\example.com', 'https://example.com', null]) expect(safeNext(next)).toBe('/');
    expect(safeNext(paths.entry('shop', '100%'))).toBe('/entry/shop?key=100%25');
  });
});

test.each(['/.//host/x', '/\t/host', '/a/..//host'])('never continues to %j after signing in', (next) => {
  expect(safeNext(next)).toBe('/');
});
