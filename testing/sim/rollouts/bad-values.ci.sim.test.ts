/** How far each kind of bad value gets. `docs/guides/rollouts.md` has the guarantees. */
import { describe, expect, test } from 'vitest';
import { UNCHECKED, scripted } from './scripted.ts';

const CRASH = { harm: { effect: 'crash' } } as const;
const WAIT = {};
const REJECTED = { state: 'rolled-back', cause: 'rejected' };
const LIVENESS = { liveness: { signal: 'SIGTERM', afterMs: 4000 }, startupTimeoutMs: null } as const;

describe('one instance per service gets a value', () => {
  test.each(['manual', '1s'])('after which it is killed as a whole, in a bake of %s', async (bake) =>
    scripted({ plan: { bake } }, async (sim) => {
      sim.web.instanceOf(await sim.canaryOf('v1'))?.kill();
      expect(await sim.rollout()).toMatchObject({ state: 'rolled-back', cause: 'silent' });
      await sim.serve('v0');
      expect([sim.reachedBy('v1').length, (await sim.client.config.get('shop', 'mode')).data.revision]).toEqual([1, 1]);
    }),
  );

  test('that makes `apply` throw', async () =>
    scripted({ driver: 'subscribe' }, async (sim) => {
      expect(await sim.start('v1', CRASH, WAIT)).toMatchObject({ code: 7, out: expect.stringContaining('apply') as unknown });
      await sim.serve('v0');
      expect(sim.reachedBy('v1')).toHaveLength(1);
    }));

  test.each([0, 1])('that causes errors later, with %i kills by a liveness probe', async (kills) =>
    scripted({ size: 2, liveness: kills === 0 ? null : { signal: 'SIGTERM', afterMs: 1 } }, async (sim) => {
      const canary = await sim.canaryOf('v1', { harm: { afterMs: 20_000 } });
      expect(await sim.rollout()).toMatchObject({
        ...REJECTED,
        ...(kills === 0 && { status: expect.stringContaining('HTTP probe') as unknown }),
      });
      await sim.serve('v0');
      expect([sim.reachedBy('v1').length, canary.exits]).toEqual([1, kills]);
    }),
  );

  test.each(['errors', 'hang'] as const)('with which its check never passes: %s', async (effect) =>
    scripted({ size: 2, startupTimeoutMs: null }, async (sim) => {
      await sim.start('v1', { harm: { effect } });
      const { instances } = await sim.rollout(({ status }) => status.includes('HTTP probe'));
      expect(instances).toMatchObject([{ failure: { source: 'http-probe' } }]);
      expect(await sim.rollout()).toMatchObject({ state: 'rolled-back', cause: 'timeout' });
      await sim.serve('v0');
      expect(sim.reachedBy('v1')).toHaveLength(1);
    }),
  );

  // The agent has the same limit, but its first check here still meets the old program.
  test('with which its check never passes under `render`, and for no more than the default startup time', async () =>
    scripted({ driver: 'render', size: 2, startupTimeoutMs: null, plan: { timeout: '5m' } }, async (sim) => {
      await sim.start('v1', { harm: { effect: 'errors' } });
      await sim.pass(90_000);
      expect(await sim.rollout(() => true)).toMatchObject(REJECTED);
      await sim.serve('v0');
      expect(sim.reachedBy('v1')).toHaveLength(1);
    }));

  // Checks are 5 s apart, so one or two in a row fail, depending on the phase.
  test.each((['run', 'render', 'agent', 'subscribe'] as const).map((driver, at) => [driver, 500 + at * 1250] as const))(
    'with which its check fails for 8 of every 15 seconds: %s, after %i ms',
    async (driver, phaseMs) =>
      scripted({ driver, size: 2, plan: { bake: '2m' } }, async (sim) => {
        const canary = await sim.canaryOf('v1');
        await sim.pass(phaseMs);
        for (let second = 0; second < 45 && canary.taken.at(-1)?.['mode'] === 'v1'; second++) {
          sim.web.setIll(canary, second % 15 < 8);
          await sim.pass(1000);
        }
        sim.web.setIll(canary, false);
        expect(await sim.rollout()).toMatchObject({ ...REJECTED, stage: 1 });
        await sim.serve('v0');
        expect(sim.reachedBy('v1')).toEqual([canary]);
      }),
  );

  test.each([1, 2])('for which a liveness probe kills it, of %i service(s)', async (services) =>
    scripted({ ...LIVENESS, ...(services === 2 ? { size: 2, beside: { name: 'mail', size: 8 } } : { size: 4 }) }, async (sim) => {
      await sim.start('v1', { harm: {} });
      // Before the first pass, nothing tells this from a deployment.
      expect((await sim.rollout()).status).toMatch(/^paused: .*shut down.*: web-\d+, before a first passed check \(the HTTP probe/);
      await sim.cli('rollback');
      await sim.serve('v0');
      const exits = sim.reachedBy('v1').map((pod) => `${pod.service.name} ${pod.exits}`);
      expect(exits).toEqual(['web 1', 'mail 0'].slice(0, services));
    }),
  );

  test('that crashes one of two services with the same API key', async () =>
    scripted({ size: 2, beside: { name: 'mail', size: 4 }, plan: { bake: '1s' } }, async (sim) => {
      expect((await sim.start('v1', CRASH, WAIT)).code).toBe(7);
      await sim.serve('v0');
      expect(sim.reachedBy('v1').map(({ service }) => service.name)).toEqual(['web', 'mail']);
    }));

  test('that is written directly, where a policy paces writes', async () =>
    scripted({ size: 4 }, async (sim) => {
      await sim.write('v1', CRASH);
      await sim.listed('waiting', 3);
      await sim.until('the supervisor has restarted the first in vain', () => sim.pods.some(({ exits }) => exits >= 2));
      const waiting = sim.pods.filter(({ exits }) => exits === 0);
      await sim.serve('v0', waiting);
      await sim.write('v2');
      await sim.serve('v2');
      expect(sim.reachedBy('v1')).toHaveLength(1);
    }));
});

test('of twenty programs, a bad value reaches one, and a good one restarts each once', async () =>
  scripted({ ...UNCHECKED, size: 20, plan: { stages: [1, 10, 50, 100], bake: '1s', maxUnavailable: '25%' } }, async (sim) => {
    const bad = await sim.start('v1', CRASH, WAIT);
    expect(bad.code).toBe(7);
    expect(bad.out).toMatch(/^stage 1 of 4: 1 of 20 instances\nrolled back: web-\d+ exited .*; 19 instances never saw it\n$/);
    await sim.serve('v0');
    const good = await sim.start('v2', {}, WAIT);
    // A paced stage prints a line per batch, of which the last one counts.
    const reached = [...good.out.matchAll(/(\d+) of 20 instances\n(?=stage|published)/g)].map(([, count]) => count);
    expect([good.code, reached]).toEqual([0, ['1', '2', '10', '20']]);
    await sim.confirmed(2);
    expect(sim.starts.toSorted()).toEqual(['v0 v1 v0 v2', ...Array.from({ length: 19 }, () => 'v0 v2')]);
  }));

test('a policy that requires a health check refuses a rollout to programs without one', async () =>
  scripted(UNCHECKED, async (sim) => {
    await sim.client.policies.put('shop', { rollout: { requireHealthCheck: true } });
    const { code, err } = await sim.start('v1');
    expect([code === 0, err, sim.reachedBy('v1')]).toEqual([false, expect.stringContaining('health check'), []]);
  }));

describe('outside the promise,', () => {
  test('a crash after the first stage is rolled back from the stage that it has reached', async () =>
    scripted({ size: 4, plan: { stages: [1, 50, 100], bake: '20s' } }, async (sim) => {
      await sim.start('v1', { harm: { effect: 'crash', afterMs: 35_000, pod: 1 } });
      expect(await sim.rollout()).toMatchObject({ ...REJECTED, stage: 2 });
      await sim.serve('v0');
      expect(sim.reachedBy('v1')).toHaveLength(2);
    }));

  test('a crash after the last stage finds the value published and saved, and a write repairs it', async () =>
    scripted({ size: 1, plan: { stages: [100], bake: '1s' } }, async (sim) => {
      expect((await sim.start('v1', { harm: { effect: 'crash', afterMs: 40_000, pod: 1 } }, WAIT)).code).toBe(0);
      await sim.confirmed(2);
      await sim.until('it has exited', () => sim.pods[0]?.exits === 1);
      await sim.serve('v1');
      await sim.write('v2');
      await sim.serve('v2');
      expect(sim.starts).toEqual(['v0 v1 v1 v2']);
    }));

  test('a direct write reaches all; with --fallback they keep serving, and a fix can be rolled out', async () =>
    scripted({ size: 2, fallback: true, paceWrites: false, plan: { bake: '1s' } }, async (sim) => {
      sim.liftLimit();
      await sim.write('v1', CRASH);
      await sim.listed('fallback', 2);
      await sim.serve('v0');
      expect((await sim.start('v2', {}, WAIT)).code).toBe(0);
      await sim.listed('fallback', 0);
      expect([sim.starts, sim.pods.map(({ exits }) => exits)]).toEqual([
        ['v0 v1 v0 v2', 'v0 v1 v0 v2'],
        [0, 0],
      ]);
    }));

  test('a direct write ends every program without --fallback', async () =>
    scripted({ size: 2, paceWrites: false }, async (sim) => {
      sim.liftLimit();
      await sim.write('v1', CRASH);
      await sim.until('both have exited', () => sim.pods.every(({ exits }) => exits > 0));
      expect(sim.reachedBy('v1')).toHaveLength(2);
    }));
});
