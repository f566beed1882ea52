/**
 * Histogram of the durations of requests. That of `prom-client` looks up the series and the bucket by strings, which takes a twentieth of
 * the time of a read.
 */
import type { MetricFamily, Series } from './families.ts';

/** Upper bounds of the buckets, in seconds. */
const BOUNDS = [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30];

/** Durations of the requests with the same labels. */
export class Durations {
  readonly #labels: Series['labels'];
  /** Number of durations by the bucket they belong to. The last bucket has no upper bound. */
  readonly #buckets = [...BOUNDS, Infinity].map(() => 0);
  #seconds = 0;

  constructor(labels: Series['labels']) {
    this.#labels = labels;
  }

  /** Records a request that is answered now. @param startedMs monotonic time at which it arrived */
  record(startedMs: number): void {
    const seconds = (performance.now() - startedMs) / 1000;
    let at = 0;
    while (at < BOUNDS.length && seconds > (BOUNDS[at] ?? 0)) at += 1;
    this.#buckets[at] = (this.#buckets[at] ?? 0) + 1;
    this.#seconds += seconds;
  }

  series(name: string): readonly Series[] {
    const labels = this.#labels;
    let count = 0;
    const buckets = this.#buckets.map((value, at) => {
      count += value;
      return { metricName: `${name}_bucket`, labels: { le: String(BOUNDS[at] ?? '+Inf'), ...labels }, value: count };
    });
    return [...buckets, { metricName: `${name}_sum`, labels, value: this.#seconds }, { metricName: `${name}_count`, labels, value: count }];
  }
}

export class RequestDurations {
  readonly #series = new Map<string, Durations>();

  /** The durations of requests with these labels, of which there are few: `route` is a pattern. */
  of(method: string, route: string, status: number): Durations {
    const name = `${method} ${status} ${route}`;
    let series = this.#series.get(name);
    if (series === undefined) {
      series = new Durations({ method, route, status: String(status) });
      this.#series.set(name, series);
    }
    return series;
  }

  family({ name, help }: Pick<MetricFamily, 'name' | 'help'>): MetricFamily {
    return { name, help, type: 'histogram', values: [...this.#series.values()].flatMap((durations) => durations.series(name)) };
  }
}
