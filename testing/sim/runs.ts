/** Runs many seeds, and reports one that fails. */
import { type FaultKind, FAULT_KINDS, type ProfileOverrides } from './profile.ts';
import { simulate, type SimulationOptions, type SimulationResult } from './simulation.ts';

export interface Runs {
  readonly from: number;
  readonly count: number;
  readonly overrides?: ProfileOverrides | undefined;
  readonly print: (line: string) => void;
}

/** Sums over runs. */
export interface Tally {
  runs: number;
  events: number;
  wallMs: number;
  counts: SimulationResult['counts'];
}

function sumCounts(a: Tally['counts'], b: Tally['counts']): Tally['counts'] {
  return Object.fromEntries(
    Object.entries(b).map(([name, value]) => [name, value + ((a as Partial<typeof b>)[name as keyof typeof b] ?? 0)]),
  ) as unknown as Tally['counts'];
}

/** Runs seeds until one fails. @returns the tally, and the failure if there was one */
export async function runSeeds(
  from: number,
  count: number,
  overrides: ProfileOverrides = {},
  onProgress: (tally: Tally) => void = () => undefined,
): Promise<{ readonly tally: Tally; readonly failure: SimulationResult | null }> {
  const tally: Tally = { runs: 0, events: 0, wallMs: 0, counts: {} as Tally['counts'] };
  const startedMs = performance.now();
  for (let seed = from; seed < from + count; seed += 1) {
    const result = await simulate({ ...overrides, seed });
    tally.runs += 1;
    tally.events += result.events;
    tally.counts = sumCounts(tally.counts, result.counts);
    tally.wallMs = performance.now() - startedMs;
    if (result.alarm !== null) return { tally, failure: result };
    onProgress(tally);
  }
  return { tally, failure: null };
}

export function describeTally({ runs, events, wallMs, counts }: Tally): string {
  const sums = Object.entries(counts).map(([name, value]) => `${value} ${name}`);
  return `${runs} seeds, ${events} events, ${Math.round(events / (wallMs / 1000))} events/s: ${sums.join(', ')}`;
}

/** Runs one seed and prints the last lines of its trace. @returns its alarm */
export async function replay(options: SimulationOptions, lines: number, print: (line: string) => void): Promise<Error | null> {
  const last: string[] = [];
  const result = await simulate({
    ...options,
    trace: (line) => {
      last.push(line);
      if (last.length > lines) last.shift();
    },
  });
  for (const line of last) print(line);
  const faults = result.profile.faults.map(({ kind }) => kind).join(', ');
  print(
    `seed ${result.seed}: ${result.profile.nodes} nodes, state machine ${result.profile.kind.name}, faults ${faults === '' ? 'none' : faults}`,
  );
  print(`${result.events} events in ${(result.atMs / 1000).toFixed(1)} virtual seconds, trace ${result.traceHash.toString(16)}`);
  print(result.alarm === null ? 'every promise was kept' : `ALARM: ${result.alarm.stack ?? result.alarm.message}`);
  return result.alarm;
}

/** Leaves out one kind of fault after the other, as long as the seed still fails. */
export async function shorten(options: SimulationOptions): Promise<ReadonlySet<FaultKind>> {
  let without = new Set(options.without);
  for (const kind of FAULT_KINDS) {
    const fewer = new Set([...without, kind]);
    const { alarm } = await simulate({ ...options, without: fewer });
    if (alarm !== null) without = fewer;
  }
  return without;
}

/** The command that replays a run. */
export function replayCommand(
  seed: number,
  without: ReadonlySet<FaultKind>,
  { kind, groups = 0, moves, members, readReplicas }: ProfileOverrides,
): string {
  return `npm run sim -- --seed ${seed}${kind === undefined ? '' : ` --state ${kind}`}${groups === 0 ? '' : ` --groups ${groups}`}${moves === true ? ' --moves' : ''}${members === true ? ' --members' : ''}${readReplicas === true ? ' --read-replicas' : ''}${without.size === 0 ? '' : ` --without ${[...without].join(',')}`}`;
}

/** Runs many seeds; a seed that fails is replayed and shortened. */
export async function runMany({ from, count, overrides = {}, print }: Runs): Promise<SimulationResult | null> {
  const { tally, failure } = await runSeeds(from, count, overrides, (current) => {
    if (current.runs % 200 === 0) print(describeTally(current));
  });
  print(describeTally(tally));
  if (failure === null) return null;
  await replay({ ...overrides, seed: failure.seed }, 40, print);
  const without = await shorten({ ...overrides, seed: failure.seed });
  print(`replay: ${replayCommand(failure.seed, overrides.without ?? new Set(), overrides)}`);
  if (without.size > 0) print(`with fewer faults: ${replayCommand(failure.seed, without, overrides)}`);
  return failure;
}
