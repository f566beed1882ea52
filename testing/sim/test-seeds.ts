/** Shared by the seed test files. */
import { expect, test } from 'vitest';
import { type SeedRange, rangeText, seedRanges } from '../harness/seeds.ts';
import { loadBundled } from './bundled.ts';
import type { ProfileOverrides } from './profile.ts';
import type * as Runs from './runs.ts';

const LINES = 60;

type Tally = Awaited<ReturnType<typeof Runs.runSeeds>>['tally'];

/** Runs seeds in a test, and gives what happened in them; one that fails prints the end of its trace and the command that replays it. */
export async function tallyOf(
  { from, count }: SeedRange,
  overrides: ProfileOverrides,
  annotate: (message: string) => Promise<unknown>,
): Promise<Tally> {
  const { describeTally, replay, replayCommand, runSeeds } = await loadBundled<typeof Runs>('testing/sim/runs.ts');
  const { tally, failure } = await runSeeds(from, count, overrides);
  await annotate(describeTally(tally));
  if (failure !== null) {
    const lines: string[] = [];
    await replay({ ...overrides, seed: failure.seed }, LINES, (line) => void lines.push(line));
    expect.unreachable(`${lines.join('\n')}\nreplay: ${replayCommand(failure.seed, new Set(), overrides)}`);
  }
  return tally;
}

/** Tests every guarantee under the seeds of this run. Without `more`, they are the same in every run. */
export function testSeeds(usual: SeedRange, more?: SeedRange, overrides: ProfileOverrides = {}): void {
  for (const range of more === undefined ? [{ ...usual, isFixed: true }] : seedRanges(usual, more))
    test(`every promise is kept under ${rangeText(range)}`, async ({ annotate }) => {
      const tally = await tallyOf(range, overrides, annotate);
      expect(tally.runs).toBe(range.count);
      if (range.isFixed) expectEventful(tally, overrides);
    });
}

/** Runs in which nothing happens would prove nothing. */
function expectEventful({ counts, runs }: Tally, overrides: ProfileOverrides): void {
  expect(counts.committed / runs).toBeGreaterThan(20);
  expect(counts.leaders / runs).toBeGreaterThan(2);
  expect(counts.crashes / runs).toBeGreaterThan(2);
  expect(counts.installs / runs).toBeGreaterThan(0.1);
  expect(counts.changes / runs).toBeGreaterThan(0.2);
  expect(counts.losses / runs).toBeGreaterThanOrEqual(overrides.members === true ? 1 : 0);
  expect(counts.replays / runs).toBeGreaterThan(0.2);
  expect(counts.unknown / runs).toBeGreaterThan(1);
  expect(counts.conflicts / runs).toBeGreaterThan(2);
  expect(counts.tokenReads / runs).toBeGreaterThan(5);
  expect(counts.linearizableReads / runs).toBeGreaterThan(5);
}
