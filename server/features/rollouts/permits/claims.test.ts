import { expect, test } from 'vitest';
import { claimsOf } from './claims.ts';

const plan = { maxUnavailable: 1, timeout: '1m' };

/** A namespace with paced writes, whose rollout has been rolled back immediately. */
const dependencies = {
  rules: { sources: () => [], folders: () => [], pacing: () => 1, rollout: () => ({ plan }) },
  selections: { headOf: async () => ({ plan, immediate: true }) },
} as unknown as Parameters<typeof claimsOf>[0];

test.each([
  ['a write that comes with it is not paced', false, null, []],
  ['the fix of a hold is paced, also for the instance that has failed', true, null, ['write']],
  ['it overrides the hold of a rollback', true, 'rollback', []],
])('after an immediate rollback, %s', async (_name, wasHeld, hold, kinds) => {
  const switches = [{ namespace: 'shop', keys: ['k'], leaves: 'rollout' }];
  const claims = await claimsOf(dependencies, switches, { status: 'waiting', wasHeld, isHeld: (kind) => kind === hold });
  expect(claims.map(({ kind }) => kind)).toEqual(kinds);
});
