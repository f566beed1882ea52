/** Paced writes: a rolling restart that stops while too many instances are down or have vanished. */
import { describe, expect, test } from 'vitest';
import type { Director } from './director.ts';
import type { Pod } from './program.ts';
import { scripted } from './scripted.ts';

const CRASH = { harm: { effect: 'crash' } } as const;

const others = (sim: Director, pod: Pod): readonly Pod[] => sim.pods.filter((one) => one !== pod);

/** Writes a value that makes programs fail, and waits for a while. @returns the pod that has tried it */
async function writeBad(sim: Director, effect: 'crash' | 'errors' = 'crash'): Promise<Pod> {
  await sim.write('v1', { harm: { effect } });
  await sim.pass(120_000);
  expect(sim.reachedBy('v1')).toHaveLength(1);
  return sim.reachedBy('v1')[0]!;
}

describe.each([
  ['run', 'crash'],
  ['run', 'errors'],
  ['agent', 'errors'],
  ['subscribe', 'errors'],
] as const)('a write that fails under %s (%s) stops by itself', (driver, effect) => {
  test.each(['v0', 'fix'])('and %s reaches the failing instance, and then the rest', async (value) =>
    scripted({ driver }, async (sim) => {
      const failed = await writeBad(sim, effect);
      await sim.write(value);
      await sim.serve(value);
      expect(others(sim, failed).map(({ taken }) => taken.length)).toEqual(value === 'v0' ? [1, 1] : [2, 2]);
    }),
  );
});

test('a fix that is rolled out in one stage reaches all instances', async () =>
  scripted({ plan: { stages: [100], bake: '15s' } }, async (sim) => {
    await writeBad(sim, 'errors');
    await sim.start('fix');
    expect(await sim.rollout()).toMatchObject({ state: 'published' });
    await sim.serve('fix');
  }));

test('with a fallback, instances try a bad write in turn, and all go on serving', async () =>
  scripted({ fallback: true }, async (sim) => {
    await sim.write('v1', CRASH);
    await sim.listed('fallback', 3);
    await sim.serve('v0');
    expect(sim.starts).toEqual(['v0 v1 v0', 'v0 v1 v0', 'v0 v1 v0']);
    await sim.write('fix');
    await sim.serve('fix');
  }));

describe('an instance that vanishes', () => {
  /** The minimum uptime is 10 s. */
  const SETTING = { reloadMs: 8000, plan: { timeout: '2m' } };

  /** Kills the first instance 3 s after it has returned its permit. The second one has begun to restart by then. */
  async function killAfterTrial(sim: Director): Promise<Pod> {
    await sim.write('v1');
    const first = await sim.until('one restarts', () => sim.reachedBy('v1')[0]);
    await sim.until('the next one restarts', () => sim.reachedBy('v1')[1]);
    await sim.pass(3000);
    sim.web.vanish(first);
    await sim.pass(100_000);
    expect(sim.reachedBy('v1')).toHaveLength(2);
    return first;
  }

  test('after its restart counts as down until the timeout, and the status names it', async () =>
    scripted(SETTING, async (sim) => {
      const { name } = await killAfterTrial(sim);
      expect((await sim.cli('status')).out).toContain(`1 instance unavailable: ${name} (gone without a shutdown for`);
      await sim.pass(30_000);
      expect(sim.reachedBy('v1')).toHaveLength(3);
    }));

  test('counts no longer once a new instance works', async () =>
    scripted({ ...SETTING, plan: { timeout: '10m' } }, async (sim) => {
      await killAfterTrial(sim);
      sim.web.add();
      await sim.pass(25_000);
      expect(sim.reachedBy('v1')).toHaveLength(4);
    }));

  test.each([
    { end: 'vanish', reached: 0 },
    { end: 'remove', reached: 2 },
  ] as const)('before a write delays it, unlike one that shuts down: $end', async ({ end, reached }) =>
    scripted(SETTING, async (sim) => {
      await sim.pass(60_000);
      sim.web[end](sim.pods[0]!);
      await sim.pass(10_000);
      await sim.write('v1');
      await sim.pass(60_000);
      expect(sim.reachedBy('v1')).toHaveLength(reached);
    }),
  );

  test.each([
    { when: 'before', returned: 2 },
    { when: 'during', returned: 0 },
  ])('$when a rollback lets $returned others return', async ({ when, returned }) =>
    scripted({ startMs: 7000, plan: { stages: [100], bake: 'manual', timeout: '2m' } }, async (sim) => {
      await sim.start('v1');
      await sim.accepted(3);
      if (when === 'before') sim.web.vanish(sim.pods[0]!);
      await sim.pass(1000);
      await sim.cli('rollback');
      const gone = when === 'before' ? sim.pods[0]! : await sim.until('one returns', () => sim.pods.find(({ taken }) => taken.length > 2));
      await sim.pass(2000);
      sim.web.vanish(gone);
      await sim.pass(90_000);
      expect(others(sim, gone).filter(({ taken }) => taken.length > 2)).toHaveLength(returned);
    }),
  );
});

describe('a good write goes on', () => {
  test('once an instance that was failing before is stopped', async () =>
    scripted({}, async (sim) => {
      const sick = sim.pods[2]!;
      sim.web.setIll(sick, true);
      await sim.pass(20_000);
      await sim.write('v1');
      await sim.pass(60_000);
      expect(sim.reachedBy('v1')).toEqual([sick]);
      sim.web.remove(sick);
      await sim.serve('v1', others(sim, sick));
    }));

  test('after the shutdown of an instance that starts with it', async () =>
    scripted({ startMs: 7000, plan: { timeout: '10m' } }, async (sim) => {
      await sim.write('v1');
      const first = await sim.until('one starts', () => sim.reachedBy('v1')[0]);
      sim.web.remove(first);
      await sim.pass(60_000);
      expect(sim.reachedBy('v1')).toHaveLength(3);
    }));
});

test.each([300, 2000])('instances that start in %i ms take turns while writes come faster than a trial ends', async (startMs) =>
  scripted({ startMs }, async (sim) => {
    for (let write = 1; write <= 30; write++) {
      await sim.write(`v${write}`);
      await sim.pass(1500);
    }
    const oldest = Math.min(...sim.pods.map(({ taken }) => Number(taken.at(-1)?.['mode']?.slice(1))));
    expect(oldest).toBeGreaterThan(20);
  }),
);

test('an instance in a crash loop counts as down between its starts, until it is replaced', async () =>
  scripted({ size: 2 }, async (sim) => {
    const failed = await writeBad(sim);
    await sim.write('v2', CRASH);
    await sim.pass(200_000);
    expect(sim.reachedBy('v2')).toEqual([failed]);
    await sim.write('v3');
    sim.web.remove(failed);
    sim.web.add();
    await sim.pass(10_000);
    expect(sim.reachedBy('v3')).toEqual(others(sim, failed));
  }));

test('a job that keeps writing another key takes no more instances down than the limit', async () =>
  scripted({ startMs: 2000 }, async (sim) => {
    await sim.write('v1', CRASH);
    for (let write = 0; write < 20; write++) {
      await sim.write(`p${write}`, { key: 'pool' });
      await sim.pass(8000);
    }
    expect(sim.reachedBy('v1')).toHaveLength(1);
  }));

test('a direct write names the instances that keep it from the others', async () =>
  scripted({}, async (sim) => {
    const { name } = await writeBad(sim, 'errors');
    expect((await sim.cli('put', {}, 'pool', 'other')).err).toContain(`do not get this write while these are down: ${name}`);
  }));

test.each([
  ['run', 'crash'],
  ['run', 'errors'],
  ['agent', 'errors'],
  ['subscribe', 'errors'],
] as const)('an undo that is rolled out under %s (%s) does not let the stopped write reach another instance', async (driver, effect) =>
  scripted({ driver }, async (sim) => {
    const failed = await writeBad(sim, effect);
    await sim.undo();
    expect(await sim.rollout()).toMatchObject({ state: 'published', gaps: [expect.stringContaining('without bake times')] });
    await sim.serve('v0');
    expect(others(sim, failed).map(({ taken }) => taken.length)).toEqual([1, 1]);
  }),
);
