/** What the driver of a rollout remembers of a metric, over all services. Nodes send it to each other for the status. Pure. */
import { isFailing, metricText } from '../../../../lib/contract/rollout-metrics.ts';
import type { Metric } from '../../../../lib/contract/rollouts.ts';
import type { MonotonicMs, WallMs } from '../../../clock/clock.ts';
import type { Reading } from './prometheus.ts';

const SAMPLES_MAX = 60;

/** The worst reading of one round of queries. */
export type Summary = Reading & {
  /** Whose reading it is, if there are several services. */
  readonly service?: string | undefined;
  /** What the reading does not prove. */
  readonly warning?: string | undefined;
  /** Whether the metric measures only instances that the change does not affect. */
  readonly isSkipped?: boolean;
};

/** `isEarly`: the value is of part of a window, so it cannot end the stage. */
type Sample = Summary & { readonly requestedMs: MonotonicMs; readonly wallMs: WallMs; readonly isEarly?: boolean };

export interface MetricState extends Metric {
  /** Oldest first. */
  readonly samples: readonly Sample[];
  /** The most failing values that one service has had since its last passing one. */
  readonly failures: number;
}

export function withSample(state: MetricState, sample: Sample, failures: number): MetricState {
  return { ...state, failures, samples: [...state.samples, sample].slice(-SAMPLES_MAX) };
}

/** Judges a metric by its latest sample, which counts only if it was requested after the end of the bake. */
export function verdictOf(state: MetricState, bakeEndMs: number): 'pending' | 'passed' | 'exceeded' | 'no-data' {
  const last = state.samples.at(-1);
  if (last === undefined || last.requestedMs < bakeEndMs) return 'pending';
  if (last.value === null && last.isSkipped !== true) return 'no-data';
  return isFailing(state, last.value) ? 'exceeded' : last.isEarly === true ? 'pending' : 'passed';
}

/** Whether the last value before the missing data has failed, also if that did not count yet. */
export function hasFailedLast(state: MetricState): boolean {
  return state.failures > 0 || isFailing(state, state.samples.findLast(({ value }) => value !== null)?.value ?? null);
}

export function latestText(state: MetricState): string {
  const last = state.samples.at(-1);
  if (last === undefined) return metricText(state, 'it has not been queried yet');
  const name = last.service === undefined ? state.name : `${state.name} of ${last.service}`;
  return metricText({ ...state, name }, last.value ?? last.problem) + (last.warning === undefined ? '' : `; ${last.warning}`);
}
