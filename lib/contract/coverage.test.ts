import fc from 'fast-check';
import { expect, test } from 'vitest';
import { isBelow, matchesEntry, policyPaths } from './coverage.ts';
import { ROOT_NAMESPACE } from './hierarchy.ts';
import { candidatesOf } from './paths.ts';
import {
  type PolicyContent,
  type PolicyOf,
  isRestrictedKey,
  policiesOfKeys,
  policyInForce,
  reviewInForce,
  schemasOfKey,
} from './policy.ts';
import { isRestricted } from './restricted.ts';
import { rolloutInForce } from './rollouts.ts';

const lookUp =
  (policies: Readonly<Record<string, PolicyContent>>): PolicyOf =>
  (path) =>
    policies[path];

test.each([
  ['**password**', 'shop/prod', 'shop', 'prod/db/password', true],
  ['password', 'shop/prod', 'shop', 'prod/password', true],
  ['db/password', 'shop/prod', 'shop/prod/db', 'password', true],
  ['db/password', 'shop/prod', 'consul-root', 'shop/prod/db/password', true],
  ['db/password', 'shop', 'shop', 'prod/db/password', true],
  ['db/password', 'shop', 'shop/prod', 'olddb/password', false],
  ['prod/password', 'shop/prod', 'shop/prod', 'password', false],
  ['**', 'shop/prod', 'shop', 'production/password', false],
  ['**', 'shop/prod', 'shop', 'prod', false],
  ['**', 'shop/prod', 'shop/dev', 'shop/prod/password', false],
  ['*password*', 'shop/prod', 'shop/prod', 'db/password', false],
  ['**token**', '', 'teams/token-service', 'port', false],
])('%s in the policy of "%s" matches %s %s: %s', (pattern, path, namespace, key, expected) => {
  expect(matchesEntry(pattern, path, namespace, key)).toBe(expected);
});

test('the paths of an entry include the folders of its key', () => {
  expect(policyPaths('shop', 'prod/db/url')).toEqual(['shop/prod/db', 'shop/prod', 'shop', '']);
  expect(policyPaths('shop/prod')).toEqual(['shop/prod', 'shop', '']);
  expect(policyPaths('')).toEqual(['']);
  expect(policyPaths('a/b/c/d/e/f/g/h', 'i/j')).toHaveLength(9);
});

test('the paths of an entry include every path that it is below', () => {
  const segments = (units: readonly string[], maxLength: number) => fc.array(fc.constantFrom(...units), { minLength: 1, maxLength });
  fc.assert(
    fc.property(segments(['a', ROOT_NAMESPACE], 8), segments(['a', ROOT_NAMESPACE, ''], 12), (names, folders) => {
      const [namespace, key] = [names.join('/'), folders.join('/')];
      const starts = [[...names, ...folders], folders].flatMap((all) => all.slice(0, 8).map((_, at) => all.slice(0, at + 1).join('/')));
      expect(policyPaths(namespace, key)).toEqual(expect.arrayContaining(['', ...starts].filter((path) => isBelow(path, namespace, key))));
    }),
    { seed: 1, numRuns: 1000 },
  );
});

test('every split of a path has the same protections', () => {
  const join = (units: readonly string[], minLength: number, maxLength: number): fc.Arbitrary<string> =>
    fc.array(fc.constantFrom(...units), { minLength, maxLength }).map((segments) => segments.join('/'));
  const names = ['a', 'b'];
  fc.assert(
    fc.property(join(names, 2, 6), join(names, 1, 2), join(names, 1, 2), join([...names, '*', '**'], 2, 3), (path, at, exempt, keys) => {
      const policyOf = lookUp({
        [at]: {
          restricted: [keys],
          schemas: [{ keys, schema: true }],
          review: { approvals: 1 },
          rollout: { required: true },
          except: [`${at}/${exempt}`],
        },
      });
      const outcomes = candidatesOf(path).map(({ namespace, key }) => {
        const isHidden = isRestricted([{ path: at, patterns: [keys] }], namespace, key);
        expect(isRestrictedKey(policyInForce(namespace, policyOf), key)).toBe(isHidden);
        const { review } = reviewInForce(namespace, policyOf, [key]);
        expect(review.length > 0).toBe(path.startsWith(`${at}/`) && !path.startsWith(`${at}/${exempt}/`));
        return JSON.stringify([isHidden, schemasOfKey(namespace, policyOf, key), rolloutInForce(namespace, policyOf, [key])]);
      });
      expect(new Set(outcomes).size).toBe(1);
    }),
    { numRuns: 500, seed: 1 },
  );
});

test('the policies of many keys are looked up once for each folder', () => {
  const asked: string[] = [];
  const policyOf: PolicyOf = (path) => {
    asked.push(path);
    return path === 'shop' ? { protected: true, except: ['shop/db'] } : undefined;
  };
  const keys = Array.from({ length: 100 }, (_, at) => `db/key${at}`);
  expect(policiesOfKeys('shop', policyOf, keys)).toEqual([]);
  expect(asked).toEqual(['shop/db', 'shop', '']);
  expect(policiesOfKeys('shop', policyOf, [...keys, 'db']).map(({ from }) => from)).toEqual(['shop']);
});
