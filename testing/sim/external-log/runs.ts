/** Runs of many seeds of the shared log, and the report on one that failed. */
import { type LogSimulationOptions, type LogSimulationResult, type LogWorld, simulateLog } from './log-simulation.ts';

export interface LogTally {
  readonly runs: number;
  /** Sums over the runs. */
  readonly counts: Readonly<Record<keyof LogSimulationResult['counts'], number>>;
  readonly failure: LogSimulationResult | null;
}

/** Runs seeds until one fails. */
export async function runLogSeeds(from: number, count: number, world: LogWorld): Promise<LogTally> {
  const sums: Record<string, number> = {};
  for (let seed = from; seed < from + count; seed += 1) {
    const result = await simulateLog({ seed, world });
    for (const [name, value] of Object.entries(result.counts)) sums[name] = (sums[name] ?? 0) + value;
    if (result.alarm !== null) return { runs: seed - from + 1, counts: sums as LogTally['counts'], failure: result };
  }
  return { runs: count, counts: sums as LogTally['counts'], failure: null };
}

export function describeLogTally({ runs, counts }: LogTally): string {
  const sums = Object.entries(counts).map(([name, value]) => `${value} ${name}`);
  return `${runs} seeds: ${sums.join(', ')}`;
}

/** Runs one seed and prints the last lines of its trace. @returns its alarm */
export async function replayLog(options: LogSimulationOptions, lines: number, print: (line: string) => void): Promise<Error | null> {
  const last: string[] = [];
  const { alarm, counts } = await simulateLog({
    ...options,
    trace: (line) => {
      last.push(line);
      if (last.length > lines) last.shift();
    },
  });
  for (const line of last) print(line);
  print(describeLogTally({ runs: 1, counts, failure: null }));
  print(alarm === null ? 'every promise was kept' : `ALARM: ${alarm.stack ?? alarm.message}`);
  return alarm;
}

export function replayLogCommand(seed: number, world: LogWorld): string {
  return `npm run sim -- --external-log ${world} --seed ${seed}`;
}
