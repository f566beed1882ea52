/** Runs of many seeds, and the replay and reduction of one that fails. */
import { type Scenario, describe, drawScenario, reduced } from './scenario.ts';
import { type Result, simulate } from './world.ts';

export { simulate };

type Print = (line: string) => void;

/** The guarantee that an alarm is about: its first word. */
const kindOf = ({ alarm }: Result): string | undefined => alarm?.message.split(':')[0];

export async function runSeed(seed: number, without: readonly string[] = []): Promise<Result> {
  return simulate(reduced(drawScenario(seed), without));
}

/** Runs one seed, and prints its scenario and the last lines of its trace. */
export async function replay(seed: number, without: readonly string[], lines: number, print: Print): Promise<Result> {
  const scenario: Scenario = reduced(drawScenario(seed), without);
  const trace: string[] = [];
  const result = await simulate(scenario, (line) => void trace.push(line));
  const { plan, inherits, paceWrites, advanceMs } = scenario;
  print(`seed ${seed}: ${describe({ ...plan, stages: plan.stages.join(), inherits, paceWrites, advanceMs })}`);
  for (const service of scenario.services) print(describe(service));
  for (const line of trace.slice(-lines)) print(line);
  print(`${result.events} events in ${(result.atMs / 1000).toFixed(1)} virtual seconds, trace ${result.traceHash.toString(16)}`);
  print(result.alarm === null ? 'every promise was kept' : `ALARM: ${result.alarm.message}`);
  return result;
}

/** Leaves out one service or step after the other, as long as the seed breaks the same guarantee. */
export async function shrink(seed: number): Promise<readonly string[]> {
  const { services, steps } = drawScenario(seed);
  const kind = kindOf(await runSeed(seed));
  const without: string[] = [];
  for (const part of [...services.map(({ name }) => name), ...steps.map(({ id }) => id).toReversed()])
    if (kindOf(await runSeed(seed, [...without, part])) === kind) without.push(part);
  return without;
}

/** Prints the shortest form of a failing seed, with the command that replays it. */
export async function explain(seed: number, lines: number, print: Print): Promise<void> {
  const without = await shrink(seed);
  await replay(seed, without, lines, print);
  print(`replay: npm run sim -- --rollouts --seed ${seed}${without.length === 0 ? '' : ` --without ${without.join()}`}`);
}

export interface Tally {
  readonly failed: readonly number[];
  /** In how many runs each outcome was seen. */
  readonly seen: Readonly<Record<string, number>>;
}

/** Runs all the seeds, and prints the alarm of each that fails. */
export async function runSeeds(from: number, count: number, print: Print): Promise<Tally> {
  const failed: number[] = [];
  const seen: Record<string, number> = {};
  for (let seed = from; seed < from + count; seed++) {
    const result = await runSeed(seed);
    for (const outcome of result.seen) seen[outcome] = (seen[outcome] ?? 0) + 1;
    if (result.alarm !== null) failed.push(seed);
    if (result.alarm !== null) print(`seed ${seed}: ${result.alarm.message}`);
    const runs = seed - from + 1;
    if (runs % 200 === 0 || runs === count) print(`${runs} seeds, ${failed.length} failed: ${describe(seen)}`);
  }
  return { failed, seen };
}
