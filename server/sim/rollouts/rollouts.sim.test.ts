import { expect, test } from 'vitest';
import { loadBundled } from '../bundled.ts';
import { loadMutant } from '../mutant-simulation.ts';
import type * as World from './fleet-world.ts';

const ENTRY = 'server/sim/rollouts/fleet-world.ts';
const SEEDS = Array.from({ length: 150 }, (_, at) => at + 1);

test('rollouts keep their promise while drivers change, reports get lost and instances leave', async () => {
  const { simulateFleet } = await loadBundled<typeof World>(ENTRY);
  const outcomes = SEEDS.map((seed) => simulateFleet(seed));
  // Runs in which nothing happens would prove nothing.
  expect(outcomes.map(({ end }) => end)).toEqual(
    expect.arrayContaining(['published', 'paused left', 'rolled-back rejected', 'rolled-back silent', 'rolled-back timeout']),
  );
  for (const count of ['driverChanges', 'lostReports', 'departures'] as const)
    expect(outcomes.reduce((sum, outcome) => sum + outcome[count], 0)).toBeGreaterThan(SEEDS.length / 2);
});

test.each([
  {
    name: 'stages that count all services as one',
    file: 'server/features/rollouts/tally.ts',
    find: "const name = isSplit ? given : '';",
    put: "const name = '';",
    alarm: /switch at once|has reached|is published/,
  },
  {
    name: 'a selection without a limit',
    file: 'server/features/rollouts/pick.ts',
    find: 'limitOf(service, seen) - switchingIn(target)',
    put: 'Infinity',
    alarm: /switch at once/,
  },
  {
    name: 'a replacement for every canary that leaves',
    file: 'server/features/rollouts/progress.ts',
    find: 'const lost = left - ',
    put: 'const lost = 0 * ',
    alarm: /a bad value has reached/,
  },
])('the checks notice $name', async ({ alarm, ...mutant }) => {
  const { simulateFleet } = await loadMutant<typeof World>(ENTRY, mutant);
  expect(() => SEEDS.map((seed) => simulateFleet(seed))).toThrow(alarm);
});
