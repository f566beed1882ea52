import { expect, test } from 'vitest';
import type { ApiKey } from '../../lib/contract/model.ts';
import { expiryOf, keyState } from './key-state.ts';

const NOW = Date.parse('2026-03-01T12:00:00.000Z');

function key(name: string, more: Partial<ApiKey> = {}): ApiKey {
  return {
    id: name,
    name,
    role: 'admin',
    scope: null,
    createdAt: '2026-01-01T00:00:00.000Z',
    createdBy: 'ann',
    expiresAt: null,
    lastUsedAt: null,
    revokedAt: null,
    ...more,
  };
}

test.each([
  [{}, 'active'],
  [{ expiresAt: '2026-06-01T00:00:00.000Z' }, 'active'],
  [{ expiresAt: '2026-03-08T12:00:00.000Z' }, 'soon'],
  [{ expiresAt: '2026-03-01T12:00:00.000Z' }, 'expired'],
  [{ expiresAt: '2026-06-01T00:00:00.000Z', revokedAt: '2026-02-01T00:00:00.000Z' }, 'revoked'],
] as const)('says of %o that it is %s', (more, state) => {
  expect(keyState(key('k', more), NOW)).toBe(state);
});

test('computes when a key expires', () => {
  expect(expiryOf('never', '', NOW)).toBeNull();
  expect(expiryOf('week', '', NOW)).toBe('2026-03-08T12:00:00.000Z');
  expect(expiryOf('date', '2026-03-01', NOW)).toBe('2026-03-01T23:59:59.999Z');
  for (const day of ['2026-02-28', '', '2026-02-31', 'soon']) expect(expiryOf('date', day, NOW)).toBeUndefined();
});
