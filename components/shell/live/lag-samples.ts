/**
 * Remembers the lag of every replica for some minutes as a limited list of samples, and converts it to series for charts. Pure functions.
 */
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import { summarize } from './cluster-summary.ts';

/** Time span that charts show. */
export const HISTORY_MS = 5 * 60_000;
/** Maximum number of samples. It is enough for the whole span, because at most two statuses arrive per second. */
export const SAMPLES_MAX = 700;
/** Time without samples after which a line is interrupted. */
const GAP_MS = 5_000;

export interface ReplicaSample {
  readonly group: string;
  readonly node: string;
  /** Number of entries that the replica was behind; null if it was not known. */
  readonly entries: number | null;
  readonly ms: number | null;
}

export interface Sample {
  readonly atMs: number;
  /** Number of entries that the slowest replica of all groups was behind; null if it is not known. */
  readonly lag: number | null;
  readonly replicas: readonly ReplicaSample[];
}

export function sampleOf(status: ClusterStatus, atMs: number): Sample {
  const stale = new Set(status.nodes.filter(({ state, ageMs }) => state === 'unreachable' || ageMs > 0).map(({ id }) => id));
  return {
    atMs,
    lag: summarize(status).lag,
    replicas: status.groups.flatMap(({ id, members }) =>
      members.map(({ node, lagEntries, lagMs, ageMs }) => {
        const known = ageMs === 0 && !stale.has(node);
        return { group: id, node, entries: known ? lagEntries : null, ms: known ? lagMs : null };
      }),
    ),
  };
}

/** Adds a sample, and removes the oldest ones. */
export function withSample(samples: readonly Sample[], sample: Sample): readonly Sample[] {
  const kept = samples.filter(({ atMs }) => atMs > sample.atMs - HISTORY_MS && atMs < sample.atMs);
  return [...kept.slice(-(SAMPLES_MAX - 1)), sample];
}

export interface Series {
  /** Times in seconds since 1970, in ascending order. */
  readonly times: readonly number[];
  /** Values of each node, one for each time; null if it was not known. */
  readonly values: ReadonlyMap<string, readonly (number | null)[]>;
}

/** Returns the lag of some nodes in one group. Lines are interrupted where no samples arrived for a while. */
export function seriesOf(samples: readonly Sample[], group: string, nodes: readonly string[], what: 'entries' | 'ms'): Series {
  const times: number[] = [];
  const values = new Map<string, (number | null)[]>(nodes.map((node) => [node, []]));
  let beforeMs: number | null = null;
  for (const { atMs, replicas } of samples) {
    if (beforeMs !== null && atMs - beforeMs > GAP_MS) {
      times.push((beforeMs + 1) / 1000);
      for (const column of values.values()) column.push(null);
    }
    times.push(atMs / 1000);
    for (const [node, column] of values) {
      const replica = replicas.find((one) => one.node === node && one.group === group);
      column.push(replica?.[what] ?? null);
    }
    beforeMs = atMs;
  }
  return { times, values };
}

export interface LagRow {
  readonly node: string;
  readonly now: number | null;
  readonly lastMinute: number | null;
  readonly all: number | null;
}

/** Returns the series as a table: the current value, and the maximum of the last minute and of all samples. */
export function lagRows({ times, values }: Series): readonly LagRow[] {
  const end = times.at(-1) ?? 0;
  return [...values].map(([node, column]) => ({
    node,
    now: column.at(-1) ?? null,
    lastMinute: greatest(column.filter((_value, at) => (times[at] ?? 0) > end - 60)),
    all: greatest(column),
  }));
}

function greatest(column: readonly (number | null)[]): number | null {
  return column.reduce((most, value) => (value === null ? most : Math.max(most ?? value, value)), null);
}
