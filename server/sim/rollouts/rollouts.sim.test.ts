import { expect, test } from 'vitest';
import { must } from '../../../lib/kernel/assert.ts';
import { loadFleet } from './bundle.ts';
import { MUTANTS } from './mutants.ts';
import { drawScenario } from './scenario.ts';

const SEEDS = { from: 5, count: 200 };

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
