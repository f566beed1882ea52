/** The ways in which values reach a program: several namespaces, files, signals and single keys. */
import { describe, expect, test } from 'vitest';
import type { Director } from './director.ts';
import { OPTIONAL_KEY } from './scenario.ts';
import { scripted } from './scripted.ts';

const WAIT = {};

test.each([
  { hosts: 'listed', listsSource: true },
  { hosts: 'inheriting' },
  { hosts: 'inheriting', driver: 'agent' },
  { splayMs: 20_000 },
  { driver: 'render' },
  { signals: true },
] as const)('a bad candidate reaches one instance, and a good one all: %o', async (service) =>
  scripted({ ...service, inherits: true, plan: { bake: '15s' } }, async (sim) => {
    expect((await sim.start('v1', { harm: {} }, WAIT)).code).toBe(7);
    await sim.serve('v0');
    expect((await sim.start('v2', {}, WAIT)).code).toBe(0);
    expect(sim.starts.toSorted()).toEqual(['v0 v1 v0 v2', 'v0 v2', 'v0 v2']);
  }),
);

test('the creation of a key that applications have read as absent is paced', async () =>
  scripted({ driver: 'agent', readsKeys: true, pollMs: 20_000, restarts: false }, async (sim) => {
    await sim.pass(7000);
    await sim.write('v1', { key: OPTIONAL_KEY, harm: {} });
    await sim.listed('waiting', 2);
    await sim.pass(60_000);
    expect(sim.reachedBy('v1')).toHaveLength(1);
  }));

describe('a reloaded program returns to the variables that it had', () => {
  const CRASH = { effect: 'crash' } as const;

  async function expectReturn(sim: Director): Promise<void> {
    await sim.pass(60_000);
    for (const { exits, taken, disk } of sim.pods) {
      expect([exits, taken.at(-1)]).toEqual([0, { mode: 'v0', pool: 'v0' }]);
      expect([...disk.values()].join(), 'the last known good values').not.toContain('untried');
    }
    const { readers } = (await sim.client.readers.list('shop', { key: 'pool' })).data;
    expect(readers.map(({ revision }) => revision)).toEqual([1, 1, 1]);
  }

  test('and keeps the files that it has reloaded during the bake', async () =>
    scripted({ signals: true, plan: { stages: [1, 100], bake: 'manual' } }, async (sim) => {
      const canary = await sim.canaryOf('v1', { key: 'pool', harm: { ...CRASH, afterMs: 90_000 } });
      await sim.write('rotated');
      await sim.until('it has reloaded', () => canary.taken.at(-1)?.['mode'] === 'rotated');
      const reloads = canary.taken.length;
      expect(await sim.rollout()).toMatchObject({ state: 'rolled-back' });
      await sim.pass(60_000);
      expect(canary.taken.slice(reloads)).toEqual([{ mode: 'rotated', pool: 'v0' }]);
    }));

  test('when the restart for a candidate has brought it a bad one', async () =>
    scripted({ signals: true }, async (sim) => {
      await sim.write('untried', { key: 'pool', harm: CRASH });
      for (const value of ['v1', 'v2']) {
        await sim.start(value, { key: OPTIONAL_KEY });
        expect(await sim.rollout()).toMatchObject({ state: 'rolled-back' });
        await expectReturn(sim);
      }
    }));

  test.each(['mode', OPTIONAL_KEY])('when a bad one is written during a rollout of %s', async (key) =>
    scripted({ signals: true }, async (sim) => {
      await sim.canaryOf('v1', { key, harm: { ...CRASH, afterMs: 20_000 } });
      await sim.write('untried', { key: 'pool', harm: CRASH });
      expect(await sim.rollout()).toMatchObject({ state: 'rolled-back' });
      await expectReturn(sim);
    }),
  );
});

describe.each([{ driver: 'render' }, { driver: 'agent', drains: true }] as const)('$driver stops following during a rollout', (service) => {
  const setting = { ...service, size: 2, restarts: false, plan: { stages: [100], bake: 'manual' } };

  test.each([
    ['running', 'v0'],
    ['published', 'v1'],
  ])('that is %s, and passes on no write that awaits a permit', async (state, mode) =>
    scripted({ ...setting, reloadMs: 12_000 }, async (sim) => {
      await sim.start('v1');
      await sim.accepted(2);
      await sim.write('waits', { key: 'pool' });
      await sim.listed('waiting', 1);
      if (state === 'published') await sim.cli('advance');
      await sim.rollout((rollout) => rollout.state === state);
      await sim.pass(1000);
      const { instances } = (await sim.client.restarts.status()).data;
      const pod = sim.pods.find(({ name }) => name === instances[0]?.name)!;
      sim.web.remove(pod);
      await sim.until('it has exited', () => pod.exits > 0);
      expect(pod.taken.at(-1)).toEqual({ mode, pool: 'v0' });
    }),
  );
});

describe.each([{ listsSource: true }, { hosts: 'inheriting' }] as const)('overlapping rollouts: %o', (service) => {
  const setting = { ...service, inherits: true, overlaps: true, startMs: 7000, plan: { stages: [100] } };
  const first = async (sim: Director): Promise<unknown> => (await sim.client.changeRequests.rollout({ namespace: 'shop', number: 1 })).data;

  test('share the limit, and are both rolled back by a failure', async () =>
    scripted(setting, async (sim) => {
      await sim.start('v1');
      await sim.start('v2', { namespace: 'shared', harm: { effect: 'crash', afterMs: 40_000 } });
      await sim.rollout();
      await sim.serve('v0');
      expect([await first(sim), await sim.rollout()]).toMatchObject([{ state: 'rolled-back' }, { state: 'rolled-back' }]);
    }));

  test('pause, and name the instance that uses up the limit', async () =>
    scripted(setting, async (sim) => {
      sim.web.setIll(sim.pods[0]!, true);
      await sim.pass(30_000);
      await sim.start('v1');
      await sim.start('v2', { namespace: 'shared' });
      await sim.pass(180_000);
      const paused = { state: 'paused', status: expect.stringContaining('web-1') as unknown };
      expect([await first(sim), await sim.rollout()]).toMatchObject([paused, paused]);
    }));
});

test('a write to a source is paced for processes that have started with saved values', async () =>
  scripted({ size: 2, hosts: 'inheriting', fallback: true, liveness: { signal: 'SIGTERM', afterMs: 12_000 } }, async (sim) => {
    await sim.write('bad', { harm: {} });
    await sim.until('one has fallen back at its start', () => sim.starts.includes('v0 bad v0'));
    await sim.pass(60_000);
    await sim.write('fix');
    await sim.serve('fix');
    expect(sim.starts).toContain('v0 bad v0 fix');
  }));
