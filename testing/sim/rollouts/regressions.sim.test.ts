import { describe, expect, test } from 'vitest';
import { loadFleet } from './bundle.ts';
import { REGRESSIONS } from './regressions.ts';

describe.each(REGRESSIONS.map((one) => [one.name, one] as const))('%s', (_, regression) => {
  const { seed, alarm } = regression;

  test(`under seed ${seed}`, async () => {
    expect((await (await loadFleet()).runSeed(seed)).alarm).toBeNull();
  });

  // This tests the seed, not the product.
  test('and the seed fails without the fix', async () => {
    expect((await (await loadFleet(regression)).runSeed(seed)).alarm?.message ?? 'no alarm').toMatch(alarm);
  });
});
