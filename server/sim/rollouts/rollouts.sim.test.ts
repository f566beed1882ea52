import { expect, test } from 'vitest';
import { must } from '../../../lib/kernel/assert.ts';
import { loadFleet } from './bundle.ts';
import { MUTANTS } from './mutants.ts';
import { type Action, type Scenario, type Service, drawScenario } from './scenario.ts';

const SEEDS = { from: 5, count: 200 };
/** Seeds that have raised an alarm. As with the mutants, a change of `drawScenario` needs new ones. */
const REGRESSIONS: Readonly<Record<string, readonly number[]>> = {
  'a hold outlasts a candidate that overrides its key': [1431, 1606, 1916],
  'the end of a candidate uncovers no skipped values': [653, 1666, 2287, 2386, 3689, 4437],
  'a killed process raises no limit': [1962],
  'a pause names an instance that keeps being killed': [626, 1590, 1854, 3503],
  'an instance is listed between two requests for its permit': [2752],
  'an instance that starts ends the hold of a rollback in its source': [700_254],
  'a fix that fails late, and an immediate rollback, get past a hold': [1_402_280, 1_402_731, 1_500_489],
  'the return from a candidate ends no hold of a write': [800_793, 900_900, 900_907, 901_121, 901_932],
  'a restart for a write beneath a candidate is not blamed on it': [700_130, 803_540],
  'an instance that never served with a candidate, or never got it, does not reject it': [803_622, 900_568, 900_869],
  'the token of an agent includes no write that a layer lacks': [5530, 900_824],
  'a fallback without a health check counts as down': [801_580, 801_641],
  'a permit covers no second restart while others are down': [802_910, 900_909],
  'an instance that has missed a rollout waits for a permit': [641, 900_368],
  'a return to values that nobody waits for causes no hold': [800_517],
  'a pod that has just been killed is a true cause': [800_602],
  'a rejection returns to held values that the instance ran before': [1_200_677, 1_200_872],
  'a check that has failed during a load allows no second restart': [1_501_251, 1_508_222],
  'an agent keeps its permit until a rollback beneath another candidate is fetched': [1_402_808, 1_501_661],
  'an instance that leaves is not judged by a failure that has ended': [1_500_550],
  'an instance that shuts down with a failure is not selected': [1_506_162],
  'a failure frees no permit before the report of the outage': [1_100_994],
  'the checks keep to the conditions of the guide': [1946, 2217, 2330, 2341, 2392, 2468, 2796, 2846],
};

/** Three instances under `run`, of which one may be down. */
function scenarioOf(steps: Readonly<Record<number, Action>>, more: Partial<Service> = {}): Scenario {
  const program = { checked: true, fallback: false, ignores: null, startMs: 300, restarts: true, pollMs: 0, reloadMs: 0 };
  const service = { name: 'web', namespace: 'shop', size: 3, fromMs: -15_000, startupTimeoutMs: 20_000, liveness: null };
  return {
    seed: 1,
    plan: { stages: [1, 100], bake: '60s', timeout: '40s', maxSilent: 5, healthUrl: undefined, maxUnavailable: 1 },
    inherits: false,
    paceWrites: true,
    services: [{ ...service, ...program, driver: 'run', ...more }],
    steps: Object.entries(steps).map(([atMs, action]) => ({ id: atMs, atMs: Number(atMs), action })),
  };
}

test('a fleet keeps every promise while programs fail, pods are replaced, leaders change and messages get lost', async ({ annotate }) => {
  const { runSeeds, explain } = await loadFleet();
  const lines: string[] = [];
  const say = (line: string): void => void lines.push(line);
  const { failed, seen } = await runSeeds(SEEDS.from, SEEDS.count, say);
  if (failed[0] !== undefined) await explain(failed[0], 60, say);
  expect(failed, lines.join('\n')).toEqual([]);
  await annotate(lines.join('\n'));
  // Runs in which nothing happens would prove nothing.
  const ends = ['published', 'paused left', 'paused unhealthy', 'rolled-back rejected', 'rolled-back silent', 'rolled-back timeout'];
  expect(Object.keys(seen)).toEqual(expect.arrayContaining([...ends, 'hold of a write']));
});

test.each(Object.entries(REGRESSIONS))('%s', async (_, seeds) => {
  const { runSeed } = await loadFleet();
  for (const seed of seeds) expect((await runSeed(seed)).alarm, `seed ${seed}`).toBeNull();
});

test.each(['run', 'agent', 'subscribe'] as const)(
  'a rejection under %s uncovers no write that is held beneath the candidate',
  async (driver) => {
    const harm = { service: 'web', effect: 'errors', afterMs: 0, pod: null } as const;
    const steps = {
      0: { type: 'rollout', namespace: 'shop', key: 'mode', value: 'v1', harm: { ...harm, afterMs: 45_000 } },
      5000: { type: 'scale-up', service: 'web' },
      5100: { type: 'write', namespace: 'shop', key: 'pool', value: 'v2', harm },
    } as const;
    const { alarm, seen } = await (await loadFleet()).simulate(scenarioOf(steps, { driver, fallback: true }));
    expect([alarm, seen]).toEqual([null, expect.arrayContaining(['hold of a write', 'rolled-back rejected'])]);
  },
);

test('a new leader does not blame a candidate for the death of an instance that was failing before', async () => {
  const target = { service: 'web', pod: 0, afterMs: 0 };
  const steps = {
    0: { type: 'illness', ...target, forMs: 40_000 },
    20_000: { type: 'rollout', namespace: 'shop', key: 'mode', value: 'v1', harm: null },
    30_000: { type: 'kill', ...target },
    35_000: { type: 'election', node: 0, forMs: 2000 },
  } as const;
  const { alarm, seen } = await (await loadFleet()).simulate(scenarioOf(steps));
  expect([alarm, seen]).toEqual([null, expect.arrayContaining(['published'])]);
});

test('the checks notice a skipped bake, also if the value hangs just before the next stage', async () => {
  const harm = { service: 'web', effect: 'hang', afterMs: 3000, pod: null } as const;
  const scenario = scenarioOf({ 0: { type: 'rollout', namespace: 'shop', key: 'mode', value: 'v1', harm } }, { size: 8 });
  const roomy = { ...scenario, plan: { ...scenario.plan, maxUnavailable: 2 } };
  const mutant = {
    name: 'a short bake',
    file: 'server/features/rollouts/decide.ts',
    find: 'nowMs + planMs(head.plan.bake)',
    put: 'nowMs + 1000',
  };
  expect((await (await loadFleet(mutant)).simulate(roomy)).alarm?.message).toMatch(/^containment: v1 has reached/);
  expect((await (await loadFleet()).simulate(roomy)).alarm).toBeNull();
});

test.each(MUTANTS)('the checks notice $name', async (mutant) => {
  const { runSeed } = await loadFleet(mutant);
  expect((await runSeed(mutant.seed)).alarm?.message).toMatch(mutant.alarm);
});

test('the seeds of the mutants keep every promise without them', async () => {
  const { runSeed } = await loadFleet();
  for (const { seed } of MUTANTS) expect((await runSeed(seed)).alarm, `seed ${seed}`).toBeNull();
});

test('a failing seed shrinks to a replay with the same alarm', async () => {
  const mutant = must(
    MUTANTS.find(({ seed }) => drawScenario(seed).steps.length > 3),
    'a scenario has steps to spare',
  );
  const { shrink, runSeed } = await loadFleet(mutant);
  const without = await shrink(mutant.seed);
  expect(without).not.toEqual([]);
  expect((await runSeed(mutant.seed, without)).alarm?.message).toMatch(mutant.alarm);
});
