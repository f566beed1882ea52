import fc from 'fast-check';
import { expect, test } from 'vitest';
import { entryPath, namespacePath, withNamesInPath, withNamesInQuery } from './api-paths.ts';

test('puts names into the query where a path would need an encoded slash, and back', () => {
  const address = `${entryPath('shop/prod', 'db/url')}/history?limit=5`;
  expect(withNamesInQuery(address)).toBe('/api/v1/namespaces/~/config/~/history?namespace=shop/prod&key=db/url&limit=5');
  expect(withNamesInPath('/api/v1/namespaces/~/audit?key=k&namespace=a/b')).toBe('/api/v1/namespaces/a%2Fb/audit?key=k');
  expect(withNamesInPath('/api/v1/cluster/routes/~?prefix=a/b')).toBe('/api/v1/cluster/routes/a%2Fb');
});

test('leaves a path unchanged if it has no name to move', () => {
  for (const address of [
    '/api/v1/namespaces?prefix=a/b',
    '/api/v1/namespaces/a/config/~',
    '/api/v1/namespaces/a/config/k?revision=1',
    '/api/v1/keys/~?namespace=a',
  ]) {
    expect([withNamesInQuery(address), withNamesInPath(address)]).toEqual([address, address]);
  }
  // A path whose name is missing from the query string stays unchanged. It is refused later, because no namespace is called "~".
  expect(withNamesInPath('/api/v1/namespaces/~/config')).toBe('/api/v1/namespaces/~/config');
});

test('every name survives the round trip', () => {
  const name = fc.string({ unit: 'grapheme', minLength: 1, maxLength: 20 });
  fc.assert(
    fc.property(name, name, fc.constantFrom('', '/history', '?limit=5', '/history?limit=5'), (namespace, key, rest) => {
      const address = `${entryPath(namespace, key)}${rest}`;
      const moved = withNamesInQuery(address);
      expect(moved.split('?')[0]).not.toContain('%');
      // "~" is not a valid namespace, because it marks a name in the query string.
      if (namespace !== '~') expect(withNamesInPath(moved)).toBe(address);
      if (namespace !== '~') expect(withNamesInPath(withNamesInQuery(namespacePath(namespace)))).toBe(namespacePath(namespace));
    }),
  );
});
