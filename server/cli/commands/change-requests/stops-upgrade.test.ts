/** Stops while an upgrade is not finalized. */
import { expect, test } from 'vitest';
import { COMMAND_LEVEL_FLOOR } from '../../../../lib/contract/command-levels.ts';
import { put } from '../../../features/change-requests/testing/review-fixture.ts';
import { stopsOf } from '../../../features/stops/testing/stops.ts';
import { publishingFixture } from './testing/publishing-fixture.ts';

const { prepared } = publishingFixture({ level: COMMAND_LEVEL_FLOOR });

test('writes work and no pipeline passes a stop, which files end once the upgrade is finalized', async () => {
  const p = await prepared();
  const { change } = JSON.parse(await p.ok('put NS a bad -o json')) as { change: string };
  await p.ok(`revert NS ${change} --yes`, { user: 'bob' });
  for (const line of ['put NS a bad', 'restore NS a 1', 'put NS a 0 --emergency outage']) await p.ok(line, { user: 'ada' });
  for (const how of ['', ' --when-approved']) expect((await p.run(p.apply({ [p.name]: 'a: other' }) + how)).code).toBe(7);
  const { number } = (await p.r.ns.propose('ann', [put('a', 'other')])).json;
  expect(await p.r.ns.act('ann', `${String(number)}/publish`, { unlessStopped: true })).toBe('value-stopped');
  const reverted = p.apply({ [p.name]: 'a: "0"\nb: new' });
  await p.ok(reverted);
  expect([await p.ok('get NS b'), await stopsOf(p.r.ns)]).toEqual(['new', ['a undone ada']]);
  p.r.ns.fixture.apis.cluster.raiseLevel();
  await expect.poll(async () => p.ok(reverted).then(async () => stopsOf(p.r.ns))).toEqual([]);
});
