/** Runs of the model of shared values. `CONFMAN_SEEDS=200` runs further seeds, and `-t 'seed 17$'` replays one of them. */
import { expect, test } from 'vitest';
import { modelSeeds } from '../../../../testing/harness/seeds.ts';
import { shardsFixture } from '../../../features/shards/testing/shards-fixture.ts';
import { runModel } from './testing/model.ts';

const fixture = shardsFixture();

test.each(modelSeeds(1, 8))('all readers and previews agree with the reference model, seed %i', async (seed) => {
  expect(await runModel(fixture(), seed, 24)).toEqual([]);
});
