/** Rollouts meet instances that are down, deployments and outages. The guarantees limit how many are down at once. */
import { describe, expect, test } from 'vitest';
import type { Director } from './director.ts';
import { UNCHECKED, scripted } from './scripted.ts';

const ONE_STAGE = { stages: [100], bake: 'manual' };
const WAIT = {};

describe('an instance that waits for a failing one', () => {
  test('takes a fix at once when writes are no longer paced', async () =>
    scripted({ size: 2 }, async (sim) => {
      const [sick, waiting] = sim.pods;
      sim.web.setIll(sick!, true);
      await sim.pass(20_000);
      await sim.write('v1');
      await sim.listed('waiting', 1);
      sim.liftLimit();
      await sim.client.policies.put('shop', { rollout: {} });
      await sim.serve('v1', [waiting!]);
      expect(sim.starts[1]).toBe('v0 v1');
    }));

  test('is told for whom it waits', async () =>
    scripted({ size: 2 }, async (sim) => {
      await sim.write('v1', { harm: {} });
      const text = /1 instance unavailable: web-\d \(.* for \d+ s: the HTTP probe returned status 500\)\n1 instance waiting/;
      await sim.until('the status names it', async () => text.test((await sim.cli('status')).out));
      expect(sim.reachedBy('v1')).toHaveLength(1);
    }));

  test.each(['hang', 'crash'] as const)('returns from a rollback, if the first to return is replaced after a %s', async (effect) =>
    scripted({ startMs: 2000, plan: ONE_STAGE }, async (sim) => {
      await sim.start('v1');
      await sim.accepted(3);
      await sim.cli('rollback');
      const first = await sim.until('one returns', () => sim.pods.find(({ taken }) => taken.length > 2));
      const others = sim.pods.filter((pod) => pod !== first);
      sim.harm('v0', { effect, pod: first.number });
      if (effect === 'crash') await sim.until('it exits', () => first.exits > 0);
      else await sim.until('it hangs', () => sim.web.instanceOf(first)?.program.isHarmed);
      sim.web.remove(first);
      // After a clean shutdown, an instance no longer counts as down.
      if (effect === 'crash') sim.web.add();
      await sim.serve('v0', others);
      expect(others.map(({ exits }) => exits)).toEqual([0, 0]);
    }),
  );
});

describe('the limit holds', () => {
  test('through a rollback, if two programs restart a while after their agents have switched', async () =>
    scripted({ size: 2, driver: 'agent', reloadMs: 500, startMs: 1500, plan: ONE_STAGE }, async (sim) => {
      await sim.start('v1');
      await sim.accepted(2);
      await sim.cli('rollback');
      await sim.serve('v0');
      expect(sim.starts).toEqual(['v0 v1 v0', 'v0 v1 v0']);
    }));

  test('if one of two never passes its check, and the rollout times out', async () =>
    scripted({ size: 2, startMs: 1500, startupTimeoutMs: null, plan: { stages: [100], bake: '1s' } }, async (sim) => {
      await sim.start('v1', { harm: { pod: 2 } });
      expect(await sim.rollout()).toMatchObject({ state: 'rolled-back', cause: 'timeout' });
      await sim.serve('v0');
      expect(sim.starts).toEqual(['v0 v1 v0', 'v0 v1 v0']);
    }));

  test('for ten instances through a good rollout, and through a rollback in the last stage', async () =>
    scripted({ size: 10, startMs: 1000, plan: { stages: [10, 100], bake: 'manual', maxUnavailable: '25%' } }, async (sim) => {
      expect((await sim.start('v1', {}, { bake: '1s' })).code).toBe(0);
      await sim.canaryOf('v2', { harm: { effect: 'crash', afterMs: 40_000, pod: 1 } });
      await sim.cli('advance');
      expect(await sim.rollout()).toMatchObject({ state: 'rolled-back', stage: 2, cause: 'rejected' });
      await sim.serve('v1');
      const { out } = await sim.cli('status');
      expect([out.includes('rolled back'), out.includes('applying')]).toEqual([true, false]);
      expect([new Set(sim.starts), sim.pods.filter(({ exits }) => exits > 0)]).toEqual([new Set(['v0 v1 v2 v1']), []]);
    }));
});

describe('an instance that fails for a reason of its own', () => {
  async function failSecond(sim: Director): Promise<void> {
    sim.web.setIll(sim.pods[1]!, true);
    await sim.until('it is known to fail', async () => (await sim.client.restarts.status()).data.unavailable?.[0]?.state === 'failing');
  }

  test('keeps the only one that serves from a restart, and is named', async () =>
    scripted({ size: 2 }, async (sim) => {
      await failSecond(sim);
      for (const { out, err } of [await sim.cli('status'), await sim.cli('clients'), await sim.start('v1', { harm: {} })])
        expect(out + err).toMatch(/web-2\W+failing for \d+ s: the HTTP probe returned status 500/);
      expect(await sim.rollout()).toMatchObject({ state: 'paused', status: expect.stringContaining('web-2') as unknown });
      expect(sim.starts[0]).toBe('v0');
    }));

  test('gets no good value rolled back', async () =>
    scripted({ plan: { stages: [100], bake: '1s', maxUnavailable: 2 } }, async (sim) => {
      await failSecond(sim);
      expect((await sim.start('v1', {}, WAIT)).code).toBe(0);
    }));
});

describe('a deployment', () => {
  const replaced = async (sim: Director): Promise<unknown> => sim.rollout(({ counts }) => counts.left === 1 && counts.accepted === 1);

  test('that stops two canaries without a health check pauses the rollout', async () =>
    scripted({ ...UNCHECKED, plan: { bake: 'manual' } }, async (sim) => {
      const first = await sim.canaryOf('v1');
      sim.web.remove(first);
      await replaced(sim);
      sim.web.remove(sim.reachedBy('v1').find((pod) => pod !== first)!);
      expect([await sim.rollout(), sim.starts.toSorted()]).toMatchObject([{ state: 'paused', cause: 'left' }, ['v0', 'v0 v1', 'v0 v1']]);
    }));

  test('that replaces every instance moves the canary once, to a new one', async () =>
    scripted({ plan: { bake: 'manual' } }, async (sim) => {
      const old = sim.pods;
      const canary = await sim.canaryOf('v1');
      const surge = sim.web.add();
      await sim.confirmed(1);
      sim.web.remove(canary);
      expect(await replaced(sim)).toMatchObject({ state: 'running', stage: 1 });
      expect(sim.reachedBy('v1').map(({ name }) => name)).toEqual([canary.name, surge.name]);
      for (const pod of old) sim.web.remove(pod);
      await sim.cli('advance');
      expect(await sim.rollout()).toMatchObject({ state: 'published' });
    }));

  test('that stops a canary before it listens replaces it', async () =>
    scripted({ size: 2, startMs: 7000, plan: { bake: '1s' } }, async (sim) => {
      await sim.start('v1');
      sim.web.remove(await sim.until('the canary starts', () => sim.reachedBy('v1')[0]));
      expect(await sim.rollout()).toMatchObject({ state: 'published' });
    }));

  test('that stops an agent before its application has fetched the value replaces it', async () =>
    scripted({ driver: 'agent', size: 2, pollMs: 30_000, plan: { bake: '1s', timeout: '2m' } }, async (sim) => {
      await sim.start('v1');
      await sim.rollout(({ status }) => status.includes('web-1: the application did not fetch'));
      sim.web.remove(sim.pods[0]!);
      expect(await sim.rollout()).toMatchObject({ state: 'published' });
    }));

  test('that stops a canary which has failed its check for --min-uptime pauses the rollout, which can be resumed', async () =>
    scripted({ size: 2, startMs: 7000, plan: { bake: '1s' } }, async (sim) => {
      await sim.start('v1');
      const canary = await sim.until('the canary starts', () => sim.reachedBy('v1')[0]);
      await sim.pass(3000);
      sim.web.remove(canary);
      expect(await sim.rollout()).toMatchObject({ state: 'paused', status: expect.stringMatching(/shut down.*web-1/) as unknown });
      await sim.cli('resume');
      expect(await sim.rollout()).toMatchObject({ state: 'published' });
    }));
});

test('a program that tests its own rollout does not vouch for unused keys of a source', async () =>
  scripted({ size: 1, inherits: true, overlaps: true, ignores: 'broker', plan: { bake: 'manual' } }, async (sim) => {
    await sim.canaryOf('v1');
    await sim.start('v2', { namespace: 'shared' }, { bake: '1s', detach: true });
    const published = { state: 'published', gaps: [expect.stringContaining('not tested')] };
    expect([await sim.rollout(), sim.starts]).toMatchObject([published, ['v0 v1']]);
  }));

// The bake is longer than an instance may be silent, so that lost reports would roll back.
test.each([2000, 120_000])('%i ms without a leader cause no rollback, and the interrupted bake starts over', async (forMs) =>
  scripted({ size: 2, plan: { stages: [100], bake: '35s' } }, async (sim) => {
    await sim.start('v1');
    await sim.rollout(({ bakeRemainingMs }) => (bakeRemainingMs ?? Infinity) < 20_000);
    await sim.outage(forMs);
    expect(await sim.rollout(({ bakeRemainingMs }) => (bakeRemainingMs ?? 0) > 20_000)).toMatchObject({ state: 'running' });
    expect([(await sim.rollout()).status, sim.starts]).toEqual(['published', ['v0 v1', 'v0 v1']]);
  }),
);
