import { describe, expect, test } from 'vitest';
import { alarmsUntil, loadMutant } from '../mutant-simulation.ts';
import type * as Simulation from './log-simulation.ts';
import { LOG_MUTANTS } from './mutants.ts';

describe('the checkers of the shared log detect', () => {
  for (const mutant of LOG_MUTANTS) {
    test(`${mutant.name} (${mutant.rule})`, async () => {
      const { simulateLog } = await loadMutant<typeof Simulation>('testing/sim/external-log/log-simulation.ts', mutant);
      const { alarm, firstSeed = 1, seedsMax, world } = mutant;
      const alarms = await alarmsUntil(alarm, firstSeed, seedsMax, async (seed) => simulateLog({ seed, world }));
      expect(alarms).toContainEqual(expect.stringMatching(alarm));
    });
  }
});
