import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { isKey, isNamespace } from './names.ts';
import { candidatesOf, foldedPaths, newEntryNameOf, pathError, pathOf, rangeWithin, readablePath } from './paths.ts';
import { ROOT_NAMESPACE } from './hierarchy.ts';

describe('a path', () => {
  test('may name an entry in any namespace that covers it, the longest first, or in the root namespace', () => {
    expect(candidatesOf('shop/prod/db/url')).toEqual([
      { namespace: 'shop/prod/db', key: 'url' },
      { namespace: 'shop/prod', key: 'db/url' },
      { namespace: 'shop', key: 'prod/db/url' },
      { namespace: ROOT_NAMESPACE, key: 'shop/prod/db/url' },
    ]);
    expect(candidatesOf('my-key')).toEqual([{ namespace: ROOT_NAMESPACE, key: 'my-key' }]);
  });

  test('leaves segments that are invalid in a namespace in the key', () => {
    expect(candidatesOf('config/shop,prod/url')).toEqual([
      { namespace: 'config', key: 'shop,prod/url' },
      { namespace: ROOT_NAMESPACE, key: 'config/shop,prod/url' },
    ]);
  });

  test('equals the path of each of its candidates', () => {
    const segment = fc.stringMatching(/^[a-z0-9._,-]{1,6}$/);
    fc.assert(
      fc.property(fc.array(segment, { minLength: 1, maxLength: 10 }), (segments) => {
        const path = segments.join('/');
        for (const name of candidatesOf(path)) {
          expect(pathOf(name)).toBe(path);
          expect([isNamespace(name.namespace), isKey(name.key)]).toEqual([true, true]);
        }
      }),
      { seed: 7, numRuns: 300 },
    );
  });

  test('is written to the longest namespace that exists, else to that of its first segment, else to the root namespace', () => {
    const exists =
      (...names: readonly string[]) =>
      (namespace: string) =>
        names.includes(namespace);
    expect(newEntryNameOf('shop/prod/db/url', exists('shop', 'shop/prod'))).toEqual({ namespace: 'shop/prod', key: 'db/url' });
    expect(newEntryNameOf('shop/prod/db/url', exists())).toEqual({ namespace: 'shop', key: 'prod/db/url' });
    expect(newEntryNameOf('my-key', exists())).toEqual({ namespace: ROOT_NAMESPACE, key: 'my-key' });
    expect(newEntryNameOf('_odd/key', exists())).toEqual({ namespace: ROOT_NAMESPACE, key: '_odd/key' });
  });

  test.each([
    ['', 'Missing key name'],
    ['/a', 'begin with "/"'],
    ['a//b', 'contain "//"'],
    ['a/', 'a folder holds no value'],
    ['a/../b', 'segment ".."'],
    ['a\u0000b', 'printable'],
  ])('that cannot be written is refused with the rule: %j', (path, rule) => {
    expect(pathError(path)).toContain(rule);
  });

  test('is read with or without the slashes that clients add', () => {
    expect([readablePath('/a//b'), readablePath('a/b'), readablePath('a/b/')]).toEqual(['a/b', 'a/b', 'a/b/']);
  });
});

describe('a prefix', () => {
  test('matches as text, as in Consul, so it covers siblings with a longer name', () => {
    expect(rangeWithin('shop', 'shop')).toEqual({ namespace: 'shop', keyPrefix: '' });
    expect(rangeWithin('shop', 'shop-eu')).toEqual({ namespace: 'shop-eu', keyPrefix: '' });
    expect(rangeWithin('shop/', 'shop-eu')).toBeNull();
    expect(rangeWithin('shop/prod/d', 'shop/prod')).toEqual({ namespace: 'shop/prod', keyPrefix: 'd' });
    expect(rangeWithin('shop/prod/d', 'shop')).toEqual({ namespace: 'shop', keyPrefix: 'prod/d' });
    expect(rangeWithin('sh', ROOT_NAMESPACE)).toEqual({ namespace: ROOT_NAMESPACE, keyPrefix: 'sh' });
  });

  test('selects only the entries whose path begins with it', () => {
    const name = fc.record({
      namespace: fc.array(fc.constantFrom('a', 'ab', 'b'), { minLength: 1, maxLength: 3 }).map((segments) => segments.join('/')),
      key: fc.array(fc.constantFrom('a', 'ab', 'b'), { minLength: 1, maxLength: 2 }).map((segments) => segments.join('/')),
    });
    fc.assert(
      fc.property(name, fc.stringMatching(/^[ab/]{0,6}$/), (entry, prefix) => {
        const range = rangeWithin(prefix, entry.namespace);
        expect(range !== null && entry.key.startsWith(range.keyPrefix)).toBe(pathOf(entry).startsWith(prefix));
      }),
      { seed: 7, numRuns: 1_000 },
    );
  });

  test('lists folders once where a separator is given', () => {
    const paths = ['web/bar', 'web/foo', 'web/sub/a', 'web/sub/b'];
    expect(foldedPaths(paths, 'web/', '/')).toEqual(['web/bar', 'web/foo', 'web/sub/']);
    expect(foldedPaths(paths, '', '/')).toEqual(['web/']);
    expect(foldedPaths(paths, 'web/', '')).toEqual(paths);
  });
});
