import { describe, expect, test } from 'vitest';
import { legacyRedirectTarget, namespaceOfPath, paths, safeNext } from './paths.ts';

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

  test.each([
    ['/ns/shop%2Fprod', '/namespace/shop/prod'],
    ['/ns/shop%2Fprod/deleted', '/deleted/shop/prod'],
    ['/ns/shop%2Fprod/new?key=a%2Fb', '/new/shop/prod?key=a/b'],
    ['/ns/shop%2Fprod/entry/db%2Furl', '/entry/shop/prod?key=db/url'],
    ['/ns/shop%2Fprod/entry/100%25/history?from=1&to=2', '/history/shop/prod?key=100%25&from=1&to=2'],
    ['/ns/shop/entry/100%', '/entry/shop?key=100%25'],
    ['/ns/', '/'],
  ])('of the first version are redirected: %s', (old, now) => {
    expect(legacyRedirectTarget(old)).toBe(now);
  });

  test('lead to no other site', () => {
    for (const next of ['//example.com/', '/\\example.com', 'https://example.com', null]) expect(safeNext(next)).toBe('/');
    expect(safeNext(paths.entry('shop', '100%'))).toBe('/entry/shop?key=100%25');
  });
});

test.each(['/.//host/x', '/\t/host', '/a/..//host'])('never continues to %j after signing in', (next) => {
  expect(safeNext(next)).toBe('/');
});
