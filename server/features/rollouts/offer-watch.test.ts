import { expect, test, vi } from 'vitest';
import { Offers } from './offers.ts';
import { rolloutFixture } from './testing/rollout-fixture.ts';

const prepared = rolloutFixture();

test('a selection and its rollback wake only the selected instance', async ({ onTestFinished }) => {
  const r = await prepared();
  const instances = [await r.connect(), await r.connect(), await r.connect()];
  const read = vi.spyOn(Offers.prototype, 'read');
  onTestFinished(() => read.mockRestore());
  await r.start({ bake: '1h' });
  const offers = instances.map(async (instance) => r.next(instance).then(() => instance));
  const selected = await Promise.race(offers);
  await r.control('rollback');
  expect([await r.next(selected), new Set(read.mock.contexts).size]).toEqual([{ id: null }, 1]);
});
