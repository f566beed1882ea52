import { describe, expect, test } from 'vitest';
import { AccessRule } from '../../lib/contract/schemas/people.ts';
import { claimOf, matchesRule, grantsOf } from './access-rules.ts';
import { mayAdminister, hasRightIn, summaryOf } from './principal.ts';

const issuer = 'https://login.example.com';
const rule = (when: AccessRule['when'], more: Partial<AccessRule> = {}): AccessRule =>
  AccessRule.parse({ issuer, when, role: 'editor', namespaces: ['shop'], ...more });

describe('a rule', () => {
  const claims = {
    groups: ['platform-team', 'all'],
    team: 'one',
    sub: 'repo:acme/shop:ref:refs/heads/main',
    verified: true,
    email: 'ann@example.com',
    'kubernetes.io': { namespace: 'prod', 'a/b': 1 },
  };

  test.each([
    [{ claim: 'groups', is: 'platform-team' }, true],
    [{ claim: 'groups', is: 'platform' }, false],
    [{ claim: 'groups', is: 'Platform-Team' }, false],
    [{ claim: 'team', is: 'one' }, true],
    [{ claim: 'verified', is: true }, true],
    [{ claim: 'verified', is: 'true' }, true],
    [{ claim: 'verified', is: 'True' }, false],
    [{ claim: 'groups', is: 'platform-team,all' }, false],
    [{ claim: '/kubernetes.io/namespace', is: 'prod' }, true],
    [{ claim: '/kubernetes.io/a~1b', is: 1 }, true],
    [{ claim: 'kubernetes.io/namespace', is: 'prod' }, false],
    [{ claim: 'sub', startsWith: 'repo:acme/shop:' }, true],
    [{ claim: 'sub', startsWith: 'repo:acme/shop-evil:' }, false],
    [{ claim: 'absent', is: 'x' }, false],
    [{ claim: 'constructor', startsWith: 'f:' }, false],
  ])('with %o matches: %s', (condition, expected) => {
    expect(matchesRule(rule([condition]), issuer, claims)).toBe(expected);
  });

  test('requires all its conditions, and the exact issuer', () => {
    const both = rule([
      { claim: 'team', is: 'one' },
      { claim: 'groups', is: 'nobody' },
    ]);
    expect(matchesRule(both, issuer, claims)).toBe(false);
    expect(matchesRule(both, issuer, { ...claims, groups: 'nobody' })).toBe(true);
    expect(matchesRule(both, `${issuer}/`, { ...claims, groups: 'nobody' })).toBe(false);
  });

  test.each(['email', '/email'])('accepts an e-mail address only from a provider that has verified it (%s)', (claim) => {
    const byAddress = rule([{ claim, is: 'ann@example.com' }]);
    expect(
      [undefined, false, 'true', true].map((verified) => matchesRule(byAddress, issuer, { ...claims, email_verified: verified })),
    ).toEqual([false, false, false, true]);
  });

  test.each([
    [{ when: [] }, 'without a condition'],
    [{ when: [{ claim: 'sub', startsWith: 'repo:acme/shop' }] }, 'shop-evil'],
    [{ when: [{ claim: 'sub', is: 'a', startsWith: 'a:' }] }, ''],
    [{ when: [{ claim: '/a~2', is: 'a' }] }, 'JSON Pointer'],
    [{ namespaces: [] }, 'leave it out for all'],
    [{ scope: ['a'] }, ''],
  ])('refuses %o', (wrong, message) => {
    const { error } = AccessRule.safeParse({ issuer, when: [{ claim: 'a', is: 'b' }], role: 'viewer', ...wrong });
    expect(JSON.stringify(error?.issues)).toContain(message);
  });
});

test('looks up claims without reading inherited properties', () => {
  expect(claimOf({ a: { b: null } }, '/a/b/c')).toBeUndefined();
  expect([claimOf({}, '__proto__'), claimOf({}, '/__proto__/toString'), claimOf({ '': 1 }, '/')]).toEqual([undefined, undefined, 1]);
});

test('several rules add up, each in its own scope', () => {
  const rules = [
    rule([{ claim: 'team', is: 'shop' }], { role: 'admin' }),
    rule([{ claim: 'team', is: 'shop' }], { role: 'viewer', namespaces: undefined }),
    rule([{ claim: 'team', is: 'other' }], { role: 'admin', namespaces: undefined }),
  ];
  const grants = grantsOf(rules, issuer, { team: 'shop' });
  expect([
    hasRightIn(grants, 'write', 'shop/prod'),
    hasRightIn(grants, 'write', 'shopping'),
    hasRightIn(grants, 'read', 'shopping'),
  ]).toEqual([true, false, true]);
  // The highest role and the widest scope come from different rules. Combined, they would allow too much.
  expect([mayAdminister(grants), summaryOf(grants)]).toEqual([false, { role: 'admin', scope: null }]);
  expect(grantsOf(rules, issuer, { team: 'nobody' })).toEqual([]);
});
