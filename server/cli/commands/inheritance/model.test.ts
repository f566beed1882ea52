/** A short run of the model of shared values. `model-seeds.test.ts` has more. */
import { expect, test } from 'vitest';
import { shardsFixture } from '../../../features/shards/testing/shards-fixture.ts';
import { runModel } from './testing/model.ts';

const fixture = shardsFixture();

test('all readers and previews agree with the reference model, seed 6', async () => {
  expect(await runModel(fixture(), 6, 15)).toEqual([]);
});
