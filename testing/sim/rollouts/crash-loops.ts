/** Undos under required rollouts, each drawn from a seed: for a service that a published value has taken down, and for one that works. */
import { expect } from 'vitest';
import { Random } from '../random.ts';
import type { Director } from './director.ts';
import { type Harm, describe } from './scenario.ts';
import { type Setting, scripted } from './scripted.ts';

const HEALTH_URL = 'http://health.invalid/';
/** The default of `run`, which is longer than the latest crash. */
const MIN_UPTIME_MS = 10_000;
/** A new leader's 60 s after almost 60 s of the old one, the stages of a working service, and a back-off. */
const UNDO_MS = 240_000;

export interface Case {
  readonly text: string;
  readonly play: () => Promise<void>;
}

function drawSetting(seed: number, random: Random): Setting {
  const driver = random.pick(['run', 'run', 'run', 'run', 'agent', 'subscribe'] as const);
  const size = random.pick([1, 2, 3, 3]);
  const beside = random.chance(0.3) ? { name: 'mail', size: 2 } : undefined;
  return {
    seed,
    driver,
    size,
    checked: driver !== 'run' || random.chance(0.6),
    startupTimeoutMs: null,
    minUptimeMs: MIN_UPTIME_MS,
    startMs: random.pick([300, 2000]),
    restartMs: random.pick([10_000, undefined]),
    isRenamed: random.chance(0.4),
    diesWithProgram: random.chance(0.4),
    paceWrites: false,
    ...(beside && { beside }),
    plan: {
      timeout: '5m',
      ...(random.chance(0.3) && { minInstances: size + (beside?.size ?? 0) }),
      ...(random.chance(0.4) && { healthUrl: HEALTH_URL }),
    },
  };
}

const isServing = (sim: Director): boolean => sim.web.programs.some((program) => program.isServing);

/** Every instance of `web` fails with the published value. The undo is published, and the service recovers, without a further step. */
export function crashLoop(seed: number): Case {
  const random = new Random(seed, 'crash loop');
  const drawn = drawSetting(seed, random);
  const liveness =
    drawn.checked === true && random.chance(0.3) ? ({ signal: random.pick(['SIGTERM', 'SIGKILL']), afterMs: 12_000 } as const) : null;
  const setting = { ...drawn, liveness } as Setting;
  const harm: Partial<Harm> = { effect: random.pick(['crash', 'crash', 'errors', 'hang']), afterMs: random.pick([0, 5000]) };
  const flaps = random.chance(0.5);
  const undoMs = random.pick([1000, 20_000, 50_000]) + random.int(10_000);
  const electionMs = random.chance(0.3) ? random.int(60_000) : null;
  const script = async (sim: Director): Promise<void> => {
    sim.setHealthUrl(() =>
      (flaps ? random.chance(0.4) || sim.web.programs.some(({ values, isServing: up }) => up && values?.['mode'] === 'v0') : isServing(sim))
        ? 200
        : 503,
    );
    await sim.breakWith('bad', harm);
    await sim.pass(undoMs);
    await sim.undo();
    const startMs = sim.nowMs;
    if (electionMs !== null) void sim.pass(electionMs).then(() => sim.disturb({ type: 'election', node: 1, forMs: 2000 }));
    expect(await sim.outcome()).toMatchObject({ state: 'published' });
    expect(sim.nowMs - startMs).toBeLessThan(UNDO_MS);
    await sim.until(
      'the service has recovered',
      () => sim.web.isComplete && sim.web.programs.every((one) => one.isServing && one.values?.['mode'] === 'v0'),
    );
  };
  return { text: describe({ ...setting, harm, flaps, undoMs, electionMs }), play: async () => scripted(setting, script) };
}

/** The service works, so its undo is tested. If the earlier value has become harmful, the undo is rolled back. */
export function workingService(seed: number): Case {
  const random = new Random(seed, 'working service');
  const drawn = drawSetting(seed, random);
  const isSlow = drawn.checked === true && drawn.driver !== 'agent' && random.chance(0.4);
  const setting = { ...drawn, ...(isSlow && { startMs: 75_000, startupTimeoutMs: 120_000 }) };
  const harm: Partial<Harm> | null = random.chance(0.5)
    ? { effect: random.pick(['crash', 'errors']), afterMs: random.pick([0, 0, 5000]) }
    : null;
  const fault = random.chance(0.5)
    ? { type: random.pick(['node-restart', 'node-cut', 'election'] as const), node: random.int(2), forMs: random.pick([2000, 90_000]) }
    : null;
  const script = async (sim: Director): Promise<void> => {
    await sim.serve('v0');
    await sim.breakWith('v1', { service: 'none' });
    await sim.serve('v1');
    await sim.pass(MIN_UPTIME_MS + 5000);
    if (harm !== null) sim.harm('v0', harm);
    await sim.undo();
    if (fault !== null) void sim.pass(random.int(5000)).then(() => sim.disturb(fault));
    const { state, gaps = [] } = await sim.outcome();
    expect(gaps.join()).not.toContain('not tested');
    expect(state).toBe(harm === null ? 'published' : 'open');
  };
  return { text: describe({ ...setting, harm, fault }), play: async () => scripted(setting, script) };
}
