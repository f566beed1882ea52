/** More and longer runs of the model of shared values. `CONFMAN_SEEDS=200` runs further seeds, and `-t 'seed 17$'` replays one of them. */
import { expect, test } from 'vitest';
import { shardsFixture } from '../../../features/shards/testing/shards-fixture.ts';
import { runModel } from './testing/model.ts';

const SEEDS = Array.from({ length: Number(process.env['CONFMAN_SEEDS'] ?? 8) }, (_, at) => at + 1);
const fixture = shardsFixture();

test.each(SEEDS)('all readers and previews agree with the reference model, seed %i', async (seed) => {
  expect(await runModel(fixture(), seed, 24)).toEqual([]);
});
