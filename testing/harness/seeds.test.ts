import { expect, test, vi } from 'vitest';
import { modelSeeds } from './seeds.ts';

function seedsWith(env: Record<string, string>): number[] {
  for (const name of ['CONFMAN_SEEDS', 'CONFMAN_SEED_DATE']) vi.stubEnv(name, env[name]);
  return modelSeeds(1, 2);
}

test('only a run with a date has new seeds', () => {
  expect(seedsWith({})).toEqual([1]);
  expect(seedsWith({ CONFMAN_SEED_DATE: '2027-01-03' })).toEqual([1, 2, 5_821_001, 5_821_002]);
  expect(seedsWith({ CONFMAN_SEED_DATE: '2027-01-03', CONFMAN_SEEDS: '3' })).toEqual([1, 2, 3]);
});

test('each day has its own seeds', () => {
  expect(seedsWith({ CONFMAN_SEED_DATE: '2027-01-04' })).toEqual([1, 2, 5_822_001, 5_822_002]);
  expect(() => seedsWith({ CONFMAN_SEED_DATE: 'yesterday' })).toThrow('has to be a date');
});
