import { expect, test, vi } from 'vitest';
import { Offers } from './offers.ts';
import { rolloutFixture } from './testing/rollout-fixture.ts';

const prepared = rolloutFixture();

test('a selection and its rollback wake only the selected instance', async ({ onTestFinished }) => {
  const env = await prepared();
  const instances = [await env.connect(), await env.connect(), await env.connect()];
  const read = vi.spyOn(Offers.prototype, 'read');
  onTestFinished(() => read.mockRestore());
  await env.start({ bake: '1h' });
  const offers = instances.map(async (instance) => env.next(instance).then(() => instance));
  const selected = await Promise.race(offers);
  await env.control('rollback');
  expect([await env.next(selected), new Set(read.mock.contexts).size]).toEqual([{ id: null }, 1]);
});
