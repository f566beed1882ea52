/** The seeds of `npm test`, and the proof that they can fail. */
import { expect, test } from 'vitest';
import { loadMutant } from './mutant-simulation.ts';
import { MUTANTS } from './mutants.ts';
import type * as Runs from './runs.ts';
import { testSeeds } from './test-seeds.ts';

/** Some of them change the members, and install snapshots. */
const SEEDS = { from: 81, count: 20 };

testSeeds(SEEDS);

test('these seeds detect an acknowledgement that leaves before the entries are on disk', async () => {
  const mutant = MUTANTS.find(({ name }) => name === 'an acknowledgement that leaves before the entries are on disk')!;
  const { runSeeds } = await loadMutant<typeof Runs>('testing/sim/runs.ts', mutant);
  const { failure } = await runSeeds(SEEDS.from, SEEDS.count);
  expect(failure?.alarm?.message).toMatch(mutant.alarm);
});
