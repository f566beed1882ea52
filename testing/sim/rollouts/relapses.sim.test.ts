/** Failures that come late, come back, or hit only some instances. */
import { expect, test } from 'vitest';
import { scripted } from './scripted.ts';

/** The minimum uptime is 10 s. */
const SLOW_TRIAL = { reloadMs: 8000 };

test('wrong fixes reach no serving instance while another passes its check and exits', async () =>
  scripted(SLOW_TRIAL, async (sim) => {
    for (const value of ['v1', 'v2', 'v3']) {
      await sim.write(value, { harm: { effect: 'crash', afterMs: 6000 } });
      await sim.pass(60_000);
    }
    expect(sim.pods.filter(({ exits }) => exits > 0)).toHaveLength(1);
    await sim.write('v4');
    await sim.serve('v4');
  }));

test.each(['write', 'start'] as const)('after a kill, a %s waits until the next process has lasted', async (change) =>
  scripted({ ...SLOW_TRIAL, plan: { bake: '1s' } }, async (sim) => {
    sim.web.instances[2]!.kill();
    await sim.serve('v0');
    await sim[change]('v1');
    await sim.pass(8000);
    expect(sim.reachedBy('v1')).toHaveLength(0);
    await sim.pass(8000);
    expect(sim.reachedBy('v1')).toHaveLength(1);
    await sim.serve('v1');
  }),
);

test.each([
  { immediate: false, together: 1 },
  { immediate: true, together: 2 },
])('services of one instance return $together at a time (immediate: $immediate)', async ({ immediate, together }) => {
  const single = { size: 1, startMs: 7000 };
  await scripted({ ...single, beside: { ...single, name: 'mail' }, plan: { stages: [100] } }, async (sim) => {
    await sim.start('v1');
    await sim.accepted(2);
    await sim.cli('rollback', { immediate, detach: true });
    await sim.pass(5000);
    expect(sim.starts.filter((starts) => starts === 'v0 v1 v0')).toHaveLength(together);
    await sim.serve('v0');
  });
});
