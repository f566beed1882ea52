/** Sequences of steps that seeds rarely draw. */
import { describe, expect, test } from 'vitest';
import type { Scenario } from './scenario.ts';
import { scenarioOf, simulate, simulateOverlaps } from './scripted.ts';

const ERRORS = { service: 'web', effect: 'errors', afterMs: 0, pod: null } as const;

const oneStage = (scenario: Scenario): Scenario => ({ ...scenario, plan: { ...scenario.plan, stages: [100] } });

/** Plays a scenario, which has to keep every guarantee. @returns the values of each start of a pod */
async function play(scenario: Scenario, run = simulate): Promise<(pod: string) => readonly string[]> {
  const trace: string[] = [];
  const { alarm } = await run(scenario, (line) => void trace.push(line));
  expect(alarm).toBeNull();
  return (pod) => trace.flatMap((line) => new RegExp(` ${pod} +starts with (.*)`).exec(line)?.[1] ?? []);
}

describe.each(['run', 'agent', 'subscribe'] as const)('under %s', (driver) => {
  const pods = ['web-1', 'web-2', 'web-3'];

  test('a rejection does not undo what another rollout has published meanwhile', async () => {
    const steps = {
      0: { type: 'rollout', namespace: 'shop', key: 'mode', value: 'v1', harm: null },
      40_000: { type: 'rollout', namespace: 'shared', key: 'broker', value: 'v2', harm: { ...ERRORS, afterMs: 45_000 } },
    } as const;
    const startsOf = await play({ ...oneStage(scenarioOf(steps, { driver })), inherits: true }, simulateOverlaps);
    expect(startsOf('web-1').slice(-2)).toEqual(['broker=v2 mode=v1 pool=v0', 'broker=v0 mode=v1 pool=v0']);
  });

  test('the rollback of a fix does not uncover the write that an instance has failed with, beneath a second candidate', async () => {
    const steps = {
      0: { type: 'write', namespace: 'shared', key: 'broker', value: 'v1', harm: ERRORS },
      40_000: { type: 'rollout', namespace: 'shop', key: 'mode', value: 'v2', harm: null },
      90_000: { type: 'rollout', namespace: 'shared', key: 'broker', value: 'v3', harm: null },
      130_000: { type: 'rollback', namespace: 'shared', immediate: false },
    } as const;
    const startsOf = await play({ ...oneStage(scenarioOf(steps, { driver })), inherits: true }, simulateOverlaps);
    const starts = pods.map((pod) => startsOf(pod).join(', ')).join('\n');
    expect(starts).toMatch(/broker=v1 mode=v2.*broker=v3 mode=v2/);
    expect(starts).not.toMatch(/broker=v3 .*broker=v1 /);
  });

  const fixBeneathCandidate = {
    0: { type: 'write', namespace: 'shared', key: 'broker', value: 'v1', harm: ERRORS },
    40_000: { type: 'rollout', namespace: 'shop', key: 'mode', value: 'v2', harm: null },
    45_000: { type: 'write', namespace: 'shared', key: 'broker', value: 'v3', harm: null },
    80_000: { type: 'rollback', namespace: 'shop', immediate: false },
  } as const;

  test('a fix in a source reaches its consumer, also if it arrives with a candidate', async () => {
    const startsOf = await play({ ...scenarioOf(fixBeneathCandidate, { driver, fallback: true, size: 1 }), inherits: true });
    expect(startsOf('web-1').at(-1)).toBe('broker=v3 mode=v0 pool=v0');
  });
});

test.each(['run', 'agent', 'subscribe'] as const)('a rejection under %s uncovers no bad write beneath the candidate', async (driver) => {
  const steps = {
    0: { type: 'rollout', namespace: 'shop', key: 'mode', value: 'v1', harm: { ...ERRORS, afterMs: 45_000 } },
    5000: { type: 'scale-up', service: 'web' },
    5100: { type: 'write', namespace: 'shop', key: 'pool', value: 'v2', harm: ERRORS },
  } as const;
  const { alarm, seen } = await simulate(scenarioOf(steps, { driver, fallback: true }));
  expect([alarm, seen]).toEqual([null, expect.arrayContaining(['rolled-back rejected'])]);
});

test.each([
  ['agent', 0, 108_000],
  ['subscribe', 20_000, 104_000],
] as const)("a return under %s that also leaves another rollout's candidate interrupts its bake", async (driver, startMs, rollbackMs) => {
  const steps = {
    [startMs]: { type: 'rollout', namespace: 'shared', key: 'broker', value: 'v1', harm: null },
    95_000: { type: 'write', namespace: 'shop', key: 'pool', value: 'v2', harm: null },
    95_500: { type: 'rollout', namespace: 'shop', key: 'mode', value: 'v3', harm: null },
    [rollbackMs]: { type: 'rollback', namespace: 'shop', immediate: false },
  } as const;
  const startsOf = await play({ ...oneStage(scenarioOf(steps, { driver, startMs: 7000, size: 2 })), inherits: true }, simulateOverlaps);
  // The delays of the network decide which instance has the permit at the rollback.
  const lastStarts = ['web-1', 'web-2'].map((pod) => startsOf(pod).slice(-2));
  expect(lastStarts).toContainEqual(['broker=v0 mode=v0 pool=v0', 'broker=v1 mode=v0 pool=v2']);
});

test('an immediate rollback gets past an instance that is down, also to a write that an instance has skipped', async () => {
  const steps = {
    0: { type: 'write', namespace: 'shop', key: 'mode', value: 'v1', harm: null },
    500: { type: 'rollout', namespace: 'shop', key: 'mode', value: 'v2', harm: null },
    79_900: { type: 'illness', service: 'web', pod: 'switching', afterMs: 100, forMs: Infinity },
    80_000: { type: 'rollback', namespace: 'shop', immediate: false },
    150_000: { type: 'rollback', namespace: 'shop', immediate: true },
  } as const;
  const scenario = scenarioOf(steps, { fallback: true, startMs: 7000, size: 6 });
  const startsOf = await play({ ...scenario, plan: { ...scenario.plan, stages: [100], bake: '300s' } });
  expect([1, 2, 3, 4, 5, 6].map((number) => startsOf(`web-${number}`).at(-1))).toEqual(Array(6).fill('mode=v1 pool=v0'));
});

test('a new leader does not blame a candidate for the death of an instance that was failing before', async () => {
  const target = { service: 'web', pod: 0, afterMs: 0 };
  const steps = {
    0: { type: 'illness', ...target, forMs: 40_000 },
    20_000: { type: 'rollout', namespace: 'shop', key: 'mode', value: 'v1', harm: null },
    30_000: { type: 'kill', ...target },
    35_000: { type: 'election', node: 0, forMs: 2000 },
  } as const;
  const { alarm, seen } = await simulate(scenarioOf(steps));
  expect([alarm, seen]).toEqual([null, expect.arrayContaining(['published'])]);
});
