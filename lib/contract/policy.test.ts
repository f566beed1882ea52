import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { matchesPattern } from './patterns.ts';
import { type PolicyContent, isOwnKey, policyInForce } from './policy.ts';
import { isSecretKey } from './secrets.ts';

describe('a pattern', () => {
  test('matches * within a segment, ** across segments, and everything else literally', () => {
    const matches = (pattern: string, texts: readonly string[]): readonly string[] => texts.filter((text) => matchesPattern(pattern, text));
    const keys = ['db/url', 'db/', 'db', 'db/a/url', 'xdb/url', 'a.b', 'axb', '𝄞'];
    expect(matches('db/*', keys)).toEqual(['db/url', 'db/']);
    expect(matches('db/**', keys)).toEqual(['db/url', 'db/', 'db/a/url']);
    expect(matches('**url', keys)).toEqual(['db/url', 'db/a/url', 'xdb/url']);
    expect(matches('a.b', keys)).toEqual(['a.b']);
    expect(matches('*', keys)).toEqual(['db', 'a.b', 'axb', '𝄞']);
    expect(matches('**', ['', 'a/b'])).toEqual(['', 'a/b']);
  });

  test('matches as a regular expression would', () => {
    const text = fc.string({ unit: fc.constantFrom('a', 'b', '/'), maxLength: 8 });
    const pattern = fc.string({ unit: fc.constantFrom('a', 'b', '/', '*', '**'), maxLength: 6 });
    fc.assert(
      fc.property(pattern, text, (one, other) => {
        const regular = one.replaceAll(/\*\*|\*/g, (stars) => (stars === '**' ? '.*' : '[^/]*'));
        expect(matchesPattern(one, other)).toBe(new RegExp(`^${regular}$`).test(other));
      }),
      { numRuns: 2000 },
    );
  });
});

describe('the policy in force', () => {
  const inForce = (namespace: string, policies: Readonly<Record<string, PolicyContent>>) =>
    policyInForce(namespace, (path) => policies[path]);

  test('inherits protection from every path above, unless the protecting policy makes an exception', () => {
    const policies = { '': { protected: true, except: ['shop/dev'] }, shop: { protected: true }, 'shop/dev': { protected: false } };
    expect(inForce('shop/prod', policies).protectedBy).toEqual(['shop', '']);
    expect(inForce('shop/dev/eu', policies).protectedBy).toEqual(['shop']);
    expect(inForce('shopping', policies).protectedBy).toEqual(['']);
  });

  test.each([['stripe/id'], ['!TOKEN_TTL_SECONDS']])('keeps the default secrets masked beside the pattern %s', (pattern) => {
    const policy = inForce('a', { a: { secret: [pattern] } });
    expect(isSecretKey(policy, 'db/password')).toBe(true);
    expect(isSecretKey(policy, pattern.replace('!', ''))).toBe(!pattern.startsWith('!'));
  });

  test.each([
    ['STRIPE_API_KEY', 'x', true],
    ['SMTP_PASS', 'x', true],
    ['db/url', 'postgres://app:pw@db/shop', true],
    ['cache', 'redis://:pw@cache', true],
    ['smtp', '{"user": "a", "password": "b"}', true],
    ['smtp', 'user: a\npassword: b', true],
    ['dsn', 'Server=db;Pwd=b', true],
    ['stripe', 'sk_test_12345678', true],
    ['db/url', 'postgres://app@db:5432/shop', false],
    ['link', 'https://example.com:8443/@ana', false],
    ['smtp', '{"password": ""}', false],
    ['cache/bypass', 'Forgot your password?', false],
  ])('detects credentials: %s = %j is secret: %s', (key, value, secret) => {
    expect(isSecretKey(inForce('a', {}), key, undefined, value)).toBe(secret);
    expect(isSecretKey(inForce('a', { a: { secret: [`!${key}`] } }), key, value)).toBe(false);
  });

  test('masks by the nearest matching pattern, and otherwise by the name of the key', () => {
    expect(['db/PASSWORD', 'api-token', 'url'].map((key) => isSecretKey(inForce('a', {}), key))).toEqual([true, true, false]);
    const policies = { '': { secret: ['**key'] }, a: { secret: ['!public/*'] } };
    expect(['public/key', 'key', 'password'].map((key) => isSecretKey(inForce('a', policies), key))).toEqual([false, true, true]);
    expect(isOwnKey(inForce('a/b', { a: { own: ['db/*'] } }), 'db/url')).toBe(true);
  });
});
