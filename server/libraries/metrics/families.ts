/** Metrics as data, and the only way in which they become text. */
import { type Metric, Registry } from 'prom-client';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import type { MetricSample } from '../../engine/types.ts';

export interface Series {
  /** Name of a part of a histogram; the family's name by default. */
  readonly metricName?: string;
  readonly labels?: MetricSample['labels'];
  readonly value: number;
}

/** All series of one metric, in the shape that `prom-client` renders. */
export interface MetricFamily {
  readonly name: string;
  readonly type: MetricSample['type'] | 'histogram';
  readonly help: string;
  readonly values: readonly Series[];
}

export function familiesOf(samples: readonly MetricSample[]): readonly MetricFamily[] {
  return [...groupBy(samples, ({ name }) => name).values()].flatMap((values) =>
    values.slice(0, 1).map(({ name, type, help }) => ({ name, type, help, values })),
  );
}

/** Renders the families, and the metrics that `prom-client` keeps itself, in the text format of Prometheus. */
export async function renderMetrics(families: readonly MetricFamily[], baseRegistry: Registry): Promise<string> {
  const registry = Registry.merge([baseRegistry]);
  // A registry renders whatever has a name and `get`, but its type lists the classes of the library.
  for (const family of families) registry.registerMetric({ name: family.name, get: () => family } as unknown as Metric);
  return registry.metrics();
}
