import { describe, expect, test } from 'vitest';
import { loadMutant, mutate } from './mutant-simulation.ts';
import { MUTANTS } from './mutants.ts';
import type * as Simulation from './simulation.ts';

describe('the checkers detect', () => {
  for (const mutant of MUTANTS) {
    test(`${mutant.name} (${mutant.rule})`, async ({ annotate }) => {
      const { simulate } = await loadMutant<typeof Simulation>('testing/sim/simulation.ts', mutant);
      const others: string[] = [];
      for (let seed = 1; seed <= mutant.seedsMax; seed += 1) {
        const { state = 'reference', moves = false } = mutant;
        const { alarm } = await simulate({ seed, kind: state, moves, groups: moves ? 2 : 0 });
        if (alarm === null) continue;
        if (!mutant.alarm.test(alarm.message)) {
          // A mistake may show first in what it leads to; the promise that it breaks has to be named all the same.
          others.push(alarm.message);
          continue;
        }
        await annotate(`seed ${seed}: ${alarm.message}`);
        expect(seed).toBeLessThanOrEqual(mutant.seedsMax);
        return;
      }
      expect.unreachable(`${mutant.name} went unnoticed for ${mutant.seedsMax} seeds; other alarms: ${others.join('; ')}`);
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
