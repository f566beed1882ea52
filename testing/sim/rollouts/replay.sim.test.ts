import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../bundled.ts';
import { mutate } from '../mutant-simulation.ts';
import { loadFleet } from './bundle.ts';
import { MUTANTS } from './mutants.ts';
import { REGRESSIONS } from './regressions.ts';

const fleet = loadFleet();

test('a seed gives the same run, whatever has run before', async () => {
  const { runSeed } = await fleet;
  const first = [await runSeed(1), await runSeed(2)];
  expect([await runSeed(2), await runSeed(1)].toReversed()).toEqual(first);
  expect(first.map(({ alarm }) => alarm)).toEqual([null, null]);
  expect(first[0]?.traceHash).not.toBe(first[1]?.traceHash);
});

test.each([...MUTANTS, ...REGRESSIONS])('the source text that "$name" replaces exists', (mutant) => {
  expect(mutate(mutant, readFileSync(join(ROOT, mutant.file), 'utf8'))).toContain(mutant.put);
});
