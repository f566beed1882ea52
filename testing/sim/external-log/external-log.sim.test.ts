import { describe, expect, test } from 'vitest';
import { casesOf } from '../../../scripts/suites.mjs';
import { loadBundled } from '../bundled.ts';
import { alarmsUntil, loadMutant } from '../mutant-simulation.ts';
import type * as Simulation from './log-simulation.ts';
import { LOG_MUTANTS } from './mutants.ts';
import type * as Runs from './runs.ts';

const SEEDS = 60;
const LINES = 60;

async function expectNoAlarm(
  world: Simulation.LogWorld,
  annotate: (message: string) => Promise<unknown>,
): Promise<Runs.LogTally['counts']> {
  const { runLogSeeds, describeLogTally, replayLog, replayLogCommand } = await loadBundled<typeof Runs>('testing/sim/external-log/runs.ts');
  const tally = await runLogSeeds(1, SEEDS, world);
  await annotate(describeLogTally(tally));
  if (tally.failure !== null) {
    const { seed } = tally.failure;
    const lines: string[] = [];
    await replayLog({ seed, world }, LINES, (line) => void lines.push(line));
    expect.unreachable(`${lines.join('\n')}\nreplay: ${replayLogCommand(seed, world)}`);
  }
  return tally.counts;
}

describe('a shared log', () => {
  test('keeps every promise over a store that lies, as long as the store loses nothing', async ({ annotate }) => {
    const counts = await expectNoAlarm('honest', annotate);
    // Runs in which nothing happens would prove nothing.
    expect(counts.acknowledged / SEEDS).toBeGreaterThan(20);
    expect(counts.crashes / SEEDS).toBeGreaterThan(2);
    expect(counts.failovers / SEEDS).toBeGreaterThan(1);
    expect(counts.takeOvers / SEEDS).toBeGreaterThan(2);
    expect(counts.snapshots / SEEDS).toBeGreaterThan(1);
    expect(counts.trimmed / SEEDS).toBeGreaterThan(5);
  });

  test('never has two entries at one position when the store loses entries, and restores or reports what is missing', async ({
    annotate,
  }) => {
    const counts = await expectNoAlarm('losses', annotate);
    expect(counts.refilled / SEEDS).toBeGreaterThan(2);
    expect(counts.parted).toBeGreaterThan(5);
    expect(counts.lost).toBeGreaterThan(5);
  });

  test('trims the log behind no state that is wrong', async ({ annotate }) => {
    const counts = await expectNoAlarm('wrong-states', annotate);
    expect(counts.parted).toBeGreaterThan(5);
    expect(counts.trimmed / SEEDS).toBeGreaterThan(5);
  });
});

describe('the checkers of the shared log detect', () => {
  for (const mutant of casesOf(LOG_MUTANTS.slice(0, 1), LOG_MUTANTS.slice(1))) {
    test(`${mutant.name} (${mutant.rule})`, async () => {
      const { simulateLog } = await loadMutant<typeof Simulation>('testing/sim/external-log/log-simulation.ts', mutant);
      const { alarm, firstSeed = 1, seedsMax, world } = mutant;
      const alarms = await alarmsUntil(alarm, firstSeed, seedsMax, async (seed) => simulateLog({ seed, world }));
      expect(alarms).toContainEqual(expect.stringMatching(alarm));
    });
  }
});
