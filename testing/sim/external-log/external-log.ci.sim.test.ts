import { describe, expect, test } from 'vitest';
import { seedRanges } from '../../harness/seeds.ts';
import { loadBundled } from '../bundled.ts';
import type * as Simulation from './log-simulation.ts';
import type * as Runs from './runs.ts';

const RANGES = seedRanges({ from: 1, count: 20 }, { from: 1, count: 60 });
const LINES = 60;

/** @returns what has happened in the fixed seeds, on average */
async function expectNoAlarm(
  world: Simulation.LogWorld,
  annotate: (message: string) => Promise<unknown>,
  ranges = RANGES,
): Promise<Runs.LogTally['counts']> {
  const { runLogSeeds, describeLogTally, replayLog, replayLogCommand } = await loadBundled<typeof Runs>('testing/sim/external-log/runs.ts');
  const averages: Record<string, number> = {};
  for (const { from, count, isFixed } of ranges) {
    const tally = await runLogSeeds(from, count, world);
    await annotate(`from seed ${from}, ${describeLogTally(tally)}`);
    if (tally.failure !== null) {
      const { seed } = tally.failure;
      const lines: string[] = [];
      await replayLog({ seed, world }, LINES, (line) => void lines.push(line));
      expect.unreachable(`${lines.join('\n')}\nreplay: ${replayLogCommand(seed, world)}`);
    }
    if (isFixed) for (const [name, sum] of Object.entries(tally.counts)) averages[name] = sum / count;
  }
  return averages as Runs.LogTally['counts'];
}

describe('a shared log', () => {
  test('keeps every promise over a store that lies, as long as the store loses nothing', async ({ annotate }) => {
    const counts = await expectNoAlarm('honest', annotate);
    // Runs in which nothing happens would prove nothing.
    expect(counts.acknowledged).toBeGreaterThan(20);
    expect(counts.crashes).toBeGreaterThan(2);
    expect(counts.failovers).toBeGreaterThan(1);
    expect(counts.takeOvers).toBeGreaterThan(2);
    expect(counts.snapshots).toBeGreaterThan(1);
    expect(counts.trimmed).toBeGreaterThan(5);
  });

  test('never has two entries at one position when the store loses entries, and restores or reports what is missing', async ({
    annotate,
  }) => {
    const counts = await expectNoAlarm('losses', annotate);
    expect(counts.refilled).toBeGreaterThan(2);
    expect(counts.parted).toBeGreaterThan(1 / 12);
    expect(counts.lost).toBeGreaterThan(1 / 12);
  });

  test('follows a store that moves to another system, and restores or reports what is missing', async ({ annotate }) => {
    const counts = await expectNoAlarm('moves', annotate, seedRanges({ from: 1, count: 6 }, { from: 1, count: 60 }));
    expect(counts.refilled).toBeGreaterThan(2);
  });

  test('stops the nodes of a replaced log for good, and keeps them apart from the new one', async ({ annotate }) => {
    const counts = await expectNoAlarm('replaced', annotate, seedRanges({ from: 1, count: 6 }, { from: 1, count: 60 }));
    expect(counts.stopped).toBeGreaterThan(1);
    expect(counts.refilled).toBe(0);
  });

  test('trims the log behind no state that is wrong', async ({ annotate }) => {
    const counts = await expectNoAlarm('wrong-states', annotate);
    expect(counts.parted).toBeGreaterThan(1 / 12);
    expect(counts.trimmed).toBeGreaterThan(5);
  });
});
