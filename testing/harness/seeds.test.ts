import { expect, test, vi } from 'vitest';
import { modelSeeds, newSeedOffset } from './seeds.ts';

const NIGHT = { CONFMAN_SUITE: 'all' };

function seedsWith(env: Record<string, string>): number[] {
  for (const name of ['CONFMAN_SUITE', 'CONFMAN_SEEDS', 'CONFMAN_SEED_DATE']) vi.stubEnv(name, env[name]);
  return modelSeeds(1, 2);
}

test('only the nightly run has new seeds', () => {
  expect(seedsWith({ CONFMAN_SUITE: 'long' })).toEqual([1]);
  expect(seedsWith({})).toEqual([1, 2]);
  expect(seedsWith({ ...NIGHT, CONFMAN_SEED_DATE: '2027-01-03' })).toEqual([1, 2, 5_821_001, 5_821_002]);
  expect(seedsWith({ ...NIGHT, CONFMAN_SEEDS: '3' })).toEqual([1, 2, 3]);
});

test('each day has its own seeds, which its date repeats', () => {
  const at = (time: string) => newSeedOffset(NIGHT, Date.parse(time))!;
  expect(at('2027-01-04T03:17Z') - at('2027-01-03T23:59Z')).toBe(1000);
  expect(newSeedOffset({ CONFMAN_SEED_DATE: '2027-01-03' })).toBe(at('2027-01-03T03:17Z'));
  expect(() => newSeedOffset({ CONFMAN_SEED_DATE: 'yesterday' })).toThrow('has to be a date');
});
