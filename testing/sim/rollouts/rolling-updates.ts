/** A deployment that replaces every instance during a rollout, drawn from a seed. */
import { expect } from 'vitest';
import { Random } from '../random.ts';
import type { Case } from './crash-loops.ts';
import type { Director } from './director.ts';
import { type Harm, describe } from './scenario.ts';
import { type Setting, scripted } from './scripted.ts';

/** A good value is published, or pauses once a second canary has left. A bad one reaches at most one instance besides its canary. */
export function rollingUpdate(seed: number): Case {
  const random = new Random(seed, 'rolling update');
  const driver = random.pick(['run', 'run', 'run', 'agent', 'subscribe'] as const);
  const setting: Setting = {
    seed,
    driver,
    size: random.pick([2, 3, 4]),
    checked: driver !== 'run' || random.chance(0.7),
    startupTimeoutMs: null,
    minUptimeMs: 10_000,
    startMs: random.pick([300, 2000, 7000]),
    pollMs: driver === 'agent' ? random.pick([0, 12_000]) : 0,
    hangsAtShutdown: random.chance(0.4),
    plan: {
      stages: random.pick([
        [1, 100],
        [1, 50, 100],
      ]),
      bake: '15s',
      timeout: '2m',
    },
  };
  const harm: Partial<Harm> | null = random.chance(0.4)
    ? { effect: random.pick(['crash', 'errors', 'hang']), afterMs: random.pick([0, 3000]) }
    : null;
  const kind = random.pick(['surge', 'no surge', 'only the canary'] as const);
  const afterMs = random.int(kind === 'only the canary' || harm !== null ? 10_000 : 60_000);
  const script = async (sim: Director): Promise<void> => {
    const deploy = async (): Promise<void> => {
      const canary = await sim.until('a canary has the value', () => sim.reachedBy('v1')[0]);
      await sim.pass(afterMs);
      if (kind !== 'only the canary') return sim.web.restartAll(kind === 'surge');
      sim.web.add();
      sim.web.remove(canary);
    };
    await sim.pass(10_000);
    await sim.start('v1', harm === null ? {} : { harm });
    const [{ state, cause, stage, counts }] = await Promise.all([sim.rollout(), deploy()]);
    if (harm !== null) {
      await sim.pass(60_000);
      expect((await sim.rollout()).state).not.toBe('published');
      return expect(sim.reachedBy('v1').length).toBeLessThanOrEqual(2);
    }
    if (state !== 'published') {
      expect([state, cause, stage, counts.left >= 2]).toEqual(['paused', 'left', 1, true]);
      await sim.cli('resume');
    }
    expect(await sim.rollout()).toMatchObject({ state: 'published' });
  };
  return { text: describe({ ...setting, harm, kind, afterMs }), play: async () => scripted(setting, script) };
}
