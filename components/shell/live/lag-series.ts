import type { Sample } from './lag-samples.ts';

/** Time without samples after which a line is interrupted. */
const GAP_MS = 5_000;

export interface Series {
  /** Times in seconds since 1970, in ascending order. */
  readonly times: readonly number[];
  /** Values of each node, one for each time; null if it was not known. */
  readonly values: ReadonlyMap<string, readonly (number | null)[]>;
}

/** Returns the lag of some nodes in one group. Lines are interrupted where no samples arrived for a while. */
export function seriesOf(samples: readonly Sample[], group: string, nodes: readonly string[], unit: 'entries' | 'ms'): Series {
  const times: number[] = [];
  const values = new Map<string, (number | null)[]>(nodes.map((node) => [node, []]));
  let previousMs: number | null = null;
  for (const { atMs, replicas } of samples) {
    if (previousMs !== null && atMs - previousMs > GAP_MS) {
      times.push((previousMs + 1) / 1000);
      for (const column of values.values()) column.push(null);
    }
    times.push(atMs / 1000);
    for (const [node, column] of values) {
      const replica = replicas.find((one) => one.node === node && one.group === group);
      column.push(replica?.[unit] ?? null);
    }
    previousMs = atMs;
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
