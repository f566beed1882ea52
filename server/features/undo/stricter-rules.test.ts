import { expect, test, vi } from 'vitest';
import { ValueValidator } from '../../services/values/validator.ts';
import { put, reviewFixture } from '../change-requests/testing/review-fixture.ts';
import { batch } from '../stops/testing/stops.ts';

const make = reviewFixture();

test('an undo restores a value that an earlier release accepted, directly or by a request, but no other write does', async () => {
  const ns = await make({});
  const value = '<<: {a: 1}\n<<: {b: 2}\n';
  const each = (content: string, options: object = {}): readonly object[] =>
    ['a', 'b'].map((key) => put(key, content, { type: 'yaml', ...options }));
  const earlierRules = vi.spyOn(ValueValidator.prototype, 'validate').mockResolvedValue(null);
  await batch(ns, each(value));
  earlierRules.mockRestore();
  await batch(ns, each('c: 3\n'));

  for (const { json } of [await batch(ns, each(value)), await ns.propose('ann', each(value))])
    expect(json).toMatchObject({ code: 'invalid-value', detail: expect.stringContaining('line 2') as string });
  const undos = each(value, { revertsTo: 1 });
  await batch(ns, undos.slice(0, 1));
  await ns.propose('ann', undos.slice(1));
  await ns.act('ann', '1/publish');
  expect(await ns.entries()).toEqual([`a=${value}@3`, `b=${value}@3`]);
});
