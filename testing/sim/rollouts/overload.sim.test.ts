/** Instances that cannot report, because a node sheds their connections. */
import { expect, test } from 'vitest';
import { scripted } from './scripted.ts';

const OVERLOAD_MS = 120_000;

test.each(['n1', 'n2'])('a rollout waits while %s is overloaded, says so, and is published afterwards', async (node) =>
  scripted({}, async (sim) => {
    const overload = sim.overload(node, [await sim.canaryOf('v1')], OVERLOAD_MS);
    await sim.pass(OVERLOAD_MS);
    expect((await sim.cli('status')).out).toContain(`waiting, because node ${node} is overloaded`);
    await overload;
    expect(sim.reachedBy('v1')).toHaveLength(1);
    expect(await sim.rollout()).toMatchObject({ state: 'published' });
  }),
);

test('a rollout is not published without the instances that are shed', async () =>
  scripted({ size: 4, plan: { stages: [100], maxSilent: 25 } }, async (sim) => {
    await sim.start('v1');
    await sim.accepted(4);
    await sim.overload('n2', sim.pods.slice(0, 1), OVERLOAD_MS);
    expect(await sim.rollout(() => true)).toMatchObject({ state: 'running' });
    expect(await sim.rollout()).toMatchObject({ state: 'published' });
  }));

test('a new leader waits too', async () =>
  scripted({}, async (sim) => {
    const overload = sim.overload('n1', [await sim.canaryOf('v1')], OVERLOAD_MS);
    await sim.pass(20_000);
    await sim.outage(2000);
    await overload;
    expect(await sim.rollout()).toMatchObject({ state: 'published' });
  }));

test('a rejection rolls back during an overload', async () =>
  scripted({}, async (sim) => {
    await sim.canaryOf('v1', { harm: { afterMs: 30_000 } });
    const overload = sim.overload('n2', [], OVERLOAD_MS);
    expect(await Promise.race([sim.rollout(), overload])).toMatchObject({ state: 'rolled-back', cause: 'rejected' });
    await overload;
  }));

test('an instance that stays away after an overload is silent', async () =>
  scripted({}, async (sim) => {
    const absence = sim.disconnect(await sim.canaryOf('v1'), 2 * OVERLOAD_MS);
    await sim.overload('n2', [], OVERLOAD_MS);
    expect(await sim.rollout(() => true)).toMatchObject({ state: 'running' });
    expect(await sim.rollout()).toMatchObject({ state: 'rolled-back', cause: 'silent' });
    await absence;
  }));

test.each([false, true])('a holder that is shed keeps its permit (new leader: %s)', async (hasElection) =>
  scripted({ startMs: 10_000 }, async (sim) => {
    await sim.write('v1');
    const holder = await sim.until('one restarts', () => sim.reachedBy('v1')[0]);
    await sim.pass(6000);
    const overload = sim.overload('n2', [holder], OVERLOAD_MS);
    if (hasElection) await sim.outage(2000);
    await sim.pass(OVERLOAD_MS);
    expect(sim.reachedBy('v1')).toEqual([holder]);
    await overload;
    await sim.serve('v1');
  }),
);
