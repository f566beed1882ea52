/** Tests the checks of a candidate while `apply` restarts the program for a write beneath it. */
import { expect, test } from 'vitest';
import { lastOnRollout, node, offer, open, pass, statuses, viewFixture } from '../testing/view-fixture.ts';
import type { View } from './view.ts';

viewFixture();

/** Opens a view that has accepted a candidate. Its program is down during `apply`, and from the moment that `isBroken` says so. */
async function accepted(applyMs: number, isBroken = (): boolean => false): Promise<View> {
  let isUp = true;
  const restart = async (): Promise<void> => {
    isUp = false;
    await new Promise((resolve) => void setTimeout(resolve, applyMs));
    isUp = true;
  };
  const view = await open({ healthy: () => isUp && !isBroken(), apply: ({ rollout }) => rollout && restart() });
  await offer('new', applyMs + 30_000);
  expect(lastOnRollout()).toMatchObject({ status: 'accepted' });
  return view;
}

test('checks that fail during a restart are reported, and do not reject the candidate', async () => {
  await accepted(17_000);
  node.writeOther(false);
  await pass(16_000);
  expect(lastOnRollout()).toMatchObject({ status: 'applying', failure: { source: 'health-function' } });
  await pass(1500);
  expect(lastOnRollout()).toMatchObject({ status: 'accepted' });
});

test.each([
  ['during', 6000],
  ['just after', 7500],
])('a shutdown %s a restart does not reject the candidate', async (_, ms) => {
  const view = await accepted(7000);
  node.writeOther(false);
  await pass(ms);
  await view.leave();
  expect(statuses().at(-1)).toBe('left');
});

test('a broken candidate is rejected although writes keep apply busy', async () => {
  let isBroken = false;
  await accepted(300, () => isBroken);
  isBroken = true;
  for (let ms = 0; ms < 20_000; ms += 200) {
    node.writeOther(false);
    await pass(200);
  }
  expect(statuses()).toContain('rejected');
});
