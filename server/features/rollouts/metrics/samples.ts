/** What the driver of a rollout remembers of a metric. Pure. */
import { type Metric, metricText } from '../../../../lib/contract/rollouts.ts';
import type { MonotonicMs, WallMs } from '../../../clock/clock.ts';
import type { Reading } from './prometheus.ts';

const SAMPLES_MAX = 60;

/** `isEarly`: a manual bake has not lasted for the window of the query, so a low value may come from before the candidate. */
type Sample = Reading & { readonly requestedMs: MonotonicMs; readonly wallMs: WallMs; readonly isEarly?: boolean };

export interface MetricState extends Metric {
  /** Oldest first. */
  readonly samples: readonly Sample[];
  /** Values above `max` since the last passing one. Missing data changes nothing. */
  readonly failures: number;
}

export function withSample(state: MetricState, sample: Sample): MetricState {
  const failures = sample.value === null ? state.failures : sample.value > state.max ? state.failures + 1 : 0;
  return { ...state, failures, samples: [...state.samples, sample].slice(-SAMPLES_MAX) };
}

/** Judges a metric by its latest sample, which counts only if it was requested after the end of the bake. */
export function verdictOf({ samples, max }: MetricState, bakeEndMs: number): 'pending' | 'passed' | 'exceeded' | 'no-data' {
  const last = samples.at(-1);
  if (last === undefined || last.requestedMs < bakeEndMs) return 'pending';
  if (last.value === null) return 'no-data';
  return last.value > max ? 'exceeded' : last.isEarly === true ? 'pending' : 'passed';
}

export function latestText(state: MetricState): string {
  const last = state.samples.at(-1);
  return metricText(state, last?.value === null ? last.problem : (last?.value ?? 'it has not been queried yet'));
}
