import { describe, expect, test } from 'vitest';
import { alarmsUntil, loadMutant, mutate } from './mutant-simulation.ts';
import { MUTANTS } from './mutants.ts';
import type * as Simulation from './simulation.ts';

describe('the checkers detect', () => {
  for (const mutant of MUTANTS) {
    test(`${mutant.name} (${mutant.rule})`, async () => {
      const { simulate } = await loadMutant<typeof Simulation>('testing/sim/simulation.ts', mutant);
      const { state: kind = 'reference', moves = false } = mutant;
      const alarms = await alarmsUntil(mutant.alarm, 1, mutant.seedsMax, async (seed) =>
        simulate({ seed, kind, moves, groups: moves ? 2 : 0 }),
      );
      expect(alarms).toContainEqual(expect.stringMatching(mutant.alarm));
    });
  }
});

describe('a mutant', () => {
  const mutant = { name: 'x', file: 'y.ts', find: 'a = 1', put: 'a = 2' };

  test('replaces its search text', () => expect(mutate(mutant, 'let a = 1;')).toBe('let a = 2;'));

  test('does not count when its search text is missing or occurs twice', () => {
    expect(() => mutate(mutant, 'let a = 3;')).toThrow('found 0 times');
    expect(() => mutate(mutant, 'a = 1; a = 1;')).toThrow('found 2 times');
  });
});
