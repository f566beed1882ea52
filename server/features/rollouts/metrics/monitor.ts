/** Queries the metrics of one rollout while any instance runs its candidate. */
import { METRIC_INTERVAL_MS, type Metric } from '../../../../lib/contract/rollouts.ts';
import type { PrometheusSettings } from '../../../services/settings.ts';
import type { Observation, Timers } from '../observation.ts';
import { readMetric } from './prometheus.ts';
import { type MetricState, withSample } from './samples.ts';

const TIMEOUT_MS = 8_000;

export class MetricMonitor {
  states: readonly MetricState[];
  readonly #server: PrometheusSettings | null;
  #dueMs = -Infinity;

  constructor(server: PrometheusSettings | null, metrics: readonly Metric[] = []) {
    this.#server = server;
    this.states = metrics.map((metric) => ({ ...metric, samples: [], failures: 0 }));
  }

  /** Runs the queries if they are due. Never rejects. */
  async poll({ active }: Timers, { instances, connected, nowMs, wallMs }: Observation): Promise<void> {
    if (this.states.length === 0 || nowMs < this.#dueMs) return;
    const fleet = {
      instances: [...active.values()].flatMap(({ instance, hasAccepted }) => (hasAccepted ? (instances.get(instance)?.name ?? []) : [])),
      others: connected.flatMap(({ instance, name }) => (active.has(instance) ? [] : name)),
    };
    if (fleet.instances.length === 0) return;
    this.#dueMs = Infinity;
    const query = async (state: MetricState): Promise<MetricState> =>
      withSample(state, { ...(await readMetric(this.#server, state, fleet, TIMEOUT_MS)), requestedMs: nowMs, wallMs });
    this.states = await Promise.all(this.states.map(query));
    this.#dueMs = nowMs + METRIC_INTERVAL_MS;
  }
}
