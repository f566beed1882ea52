import { expect, test } from 'vitest';
import { type SeedRange, newSeedOffset, rangeText, seedRanges } from '../../harness/seeds.ts';
import { loadFleet } from './bundle.ts';
import { BAD_WRITE_SEEDS_FROM, VARIED_SEEDS_FROM } from './scenario.ts';

/** `report` explains the first seed that has failed. */
async function run({ from, count }: SeedRange) {
  const { runSeeds, explain } = await loadFleet();
  const lines: string[] = [];
  const print = (line: string): void => void lines.push(line);
  const { failed, seen } = await runSeeds(from, count, print);
  if (failed[0] !== undefined) await explain(failed[0], 60, print);
  return { failed, seen, report: lines.join('\n') };
}

for (const range of seedRanges({ from: 5, count: 15 }, { from: 1, count: 84 }))
  test(`a fleet keeps every guarantee while programs fail, pods are replaced, leaders change and messages get lost, under ${rangeText(range)}`, async () => {
    const { failed, seen, report } = await run(range);
    expect(failed, report).toEqual([]);
    // Runs in which nothing happens would prove nothing.
    const rare = ['paused left', 'paused unhealthy', 'rolled-back silent', 'rolled-back timeout'];
    const ends = ['published', 'rolled-back rejected', ...(newSeedOffset() === null ? [] : rare)];
    if (range.isFixed) expect(Object.keys(seen)).toEqual(expect.arrayContaining([...ends, 'waits for a failing instance']));
  });

for (const [what, from, waitingShare] of [
  ['while operators act on top of a bad write', BAD_WRITE_SEEDS_FROM, 1 / 2],
  ['with several namespaces, templates, signals and crash loops', VARIED_SEEDS_FROM, 1 / 4],
] as const)
  for (const range of seedRanges({ from, count: 7 }, { from, count: 20 }))
    test(`a fleet keeps every guarantee ${what}, under ${rangeText(range)}`, async () => {
      const { failed, seen, report } = await run(range);
      expect(failed, report).toEqual([]);
      if (range.isFixed) expect(seen['waits for a failing instance']).toBeGreaterThan(range.count * waitingShare);
    });
