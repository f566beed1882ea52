/** Queries the metrics of one rollout while any instance runs its candidate. */
import { METRIC_INTERVAL_MS, type Metric, planMs } from '../../../../lib/contract/rollouts.ts';
import type { PrometheusSettings } from '../../../services/settings.ts';
import type { Observation, Timers } from '../observation.ts';
import { readMetric } from './prometheus.ts';
import { windowMsOf } from './query.ts';
import { type MetricState, withSample } from './samples.ts';

const TIMEOUT_MS = 8_000;

export class MetricMonitor {
  states: readonly MetricState[];
  readonly #server: PrometheusSettings | null;
  #dueMs = -Infinity;
  readonly #covered = new Set<string>();
  /** When the queries last gained an instance. */
  #grownMs = 0;

  constructor(server: PrometheusSettings | null, metrics: readonly Metric[] = []) {
    this.#server = server;
    this.states = metrics.map((metric) => ({ ...metric, samples: [], failures: 0 }));
  }

  /** Runs the queries if they are due. Never rejects. */
  async poll({ active }: Timers, observation: Pick<Observation, 'head' | 'instances' | 'connected' | 'nowMs' | 'wallMs'>): Promise<void> {
    const { head, instances, connected, nowMs, wallMs } = observation;
    if (this.states.length === 0 || nowMs < this.#dueMs) return;
    const fleet = {
      instances: [...active.values()].flatMap(({ instance, hasAccepted }) => (hasAccepted ? (instances.get(instance)?.name ?? []) : [])),
      others: connected.flatMap(({ instance, name }) => (instances.has(instance) ? [] : name)),
    };
    if (fleet.instances.length === 0) return;
    this.#dueMs = Infinity;
    if (fleet.instances.some((name) => !this.#covered.has(name))) this.#grownMs = nowMs;
    for (const name of fleet.instances) this.#covered.add(name);
    const query = async (state: MetricState): Promise<MetricState> => {
      const isInWindow = nowMs - this.#grownMs < Math.min(windowMsOf(state.query), planMs(head.plan.bake));
      const isEarly = isInWindow && head.plan.bake === 'manual' && !(head.advanced && head.waived === true);
      const next = withSample(state, {
        ...(await readMetric(this.#server, state, fleet, TIMEOUT_MS)),
        requestedMs: nowMs,
        wallMs,
        isEarly,
      });
      if (next.failures <= state.failures || !isInWindow) return next;
      // The window still has older data. If that was high already, the candidate may be its fix.
      const before = await readMetric(this.#server, state, fleet, TIMEOUT_MS, head.startedMs);
      return (before.value ?? state.max) > state.max ? { ...next, failures: state.failures } : next;
    };
    this.states = await Promise.all(this.states.map(query));
    this.#dueMs = nowMs + METRIC_INTERVAL_MS;
  }
}
