/** Puts several subjects under the same load, one after another in each round, so that a slow phase of the machine affects all of them. */
import type { LoadResult } from './load/plan.ts';
import { ratioOf, type Spread, spreadOf } from './stats.ts';

/** Name of the extra figure that holds the servers' CPU time per request. */
export const CPU = 'µs CPU';

export interface Subject {
  readonly name: string;
  /** Makes one measurement. `extra` contains further figures by name. */
  run(connections: number): Promise<{ readonly load: LoadResult; readonly extra?: Readonly<Record<string, number>> | undefined }>;
}

export interface SubjectResult {
  readonly name: string;
  readonly perSecond: Spread;
  readonly p50Ms: Spread;
  readonly p99Ms: Spread;
  readonly errors: number;
  readonly extra: Readonly<Record<string, Spread>>;
}

export interface Point {
  readonly connections: number;
  readonly subjects: readonly SubjectResult[];
  /** Requests per second of the first subject, as a multiple of those of each other subject, by its name. */
  readonly ratios: Readonly<Record<string, Spread>>;
  /** The same for requests per CPU second; empty unless the subjects report `CPU`. */
  readonly cpuRatios: Readonly<Record<string, Spread>>;
}

/** Yields each subject once per round. */
export function* inTurns<T>(subjects: readonly T[], rounds: number): Iterable<T> {
  for (let round = 0; round < rounds; round += 1) {
    // The subjects take turns to begin, because the first one finds the machine rested. Every other round goes backwards, because each
    // subject is affected by the one before it.
    const turn = Math.floor(round / 2) % subjects.length;
    const order = [...subjects.slice(turn), ...subjects.slice(0, turn)];
    yield* round % 2 === 0 ? order : order.toReversed();
  }
}

export async function measurePoint(subjects: readonly Subject[], connections: number, rounds: number): Promise<Point> {
  const runs = new Map(subjects.map(({ name }) => [name, [] as Awaited<ReturnType<Subject['run']>>[]]));
  for (const subject of inTurns(subjects, rounds)) runs.get(subject.name)?.push(await subject.run(connections));
  const rates = (name: string): readonly number[] => (runs.get(name) ?? []).map(({ load }) => load.perSecond);
  const [first, ...others] = subjects;
  const ratios = Object.fromEntries(others.map(({ name }) => [name, ratioOf(rates(first?.name ?? ''), rates(name))]));
  const costs = (name: string): readonly number[] => (runs.get(name) ?? []).flatMap(({ extra }) => extra?.[CPU] ?? []);
  const costed = others.filter(({ name }) => costs(name).length > 0);
  const cpuRatios = Object.fromEntries(costed.map(({ name }) => [name, ratioOf(costs(name), costs(first?.name ?? ''))]));
  return { connections, subjects: subjects.map(({ name }) => resultOf(name, runs.get(name) ?? [])), ratios, cpuRatios };
}

function resultOf(name: string, runs: readonly Awaited<ReturnType<Subject['run']>>[]): SubjectResult {
  const names = Object.keys(runs[0]?.extra ?? {});
  return {
    name,
    perSecond: spreadOf(runs.map(({ load }) => load.perSecond)),
    p50Ms: spreadOf(runs.map(({ load }) => load.p50Ms)),
    p99Ms: spreadOf(runs.map(({ load }) => load.p99Ms)),
    errors: runs.reduce((sum, { load }) => sum + load.errors, 0),
    extra: Object.fromEntries(names.map((extra) => [extra, spreadOf(runs.map((run) => run.extra?.[extra] ?? Number.NaN))])),
  };
}
