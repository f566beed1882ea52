/**
 * Decides what a value of one metric and service proves. Pure.
 *
 * The rule: a value counts only if its whole window is the candidate's. So errors from before the candidate never count against it, and a
 * stage never passes on part of its window.
 */
import { queryWindow } from '../../../../lib/contract/query-window.ts';
import { type Limits, isFailing } from '../../../../lib/contract/rollout-metrics.ts';
import { METRIC_INTERVAL_MS, type Metric, type Plan, planMs } from '../../../../lib/contract/rollouts.ts';
import type { Reading } from './prometheus.ts';
import { withHosts } from './query.ts';

/** How long Prometheus repeats the last sample for a selector without a range, by default. */
const LOOKBACK_MS = 300_000;

/** What the driver remembers between two rounds. */
export interface Evidence {
  /** Failing values that have counted since the last passing one. Missing data changes nothing. */
  readonly failures: number;
  readonly hasHadValue: boolean;
  /** What Prometheus has had in every round since `sinceMs`. `unseen`: as expected, no number. */
  readonly data: 'present' | 'missing' | 'unseen';
  readonly sinceMs: number;
}

export interface Measurement {
  /** For all instances that run the candidate. */
  readonly all: Reading;
  /** For those that have run it throughout the window; null if there is no such reading. */
  readonly settled: Reading | null;
  readonly isUnseen: boolean;
  readonly nowMs: number;
  /** Since when the driver has seen all of them run the candidate. */
  readonly startMs: number;
  readonly windowMs: number;
}

export interface Judgement extends Pick<Evidence, 'failures'> {
  readonly reading: Reading;
  /** Whether the reading may end a stage. */
  readonly isWhole: boolean;
  /** Why a value does not count yet, if the bake does not explain that. */
  readonly early: 'failing' | 'gap' | undefined;
}

/** `settleMs`: how long an instance has to run the candidate before it is blamed. Without a range, the bake stands in for the window. */
export function windowsOf({ query }: Metric, { bake }: Pick<Plan, 'bake'>): Readonly<Record<'windowMs' | 'settleMs', number>> {
  const { ms, hasRange } = queryWindow(query);
  return { windowMs: ms, settleMs: hasRange ? ms : Math.max(ms, Math.min(planMs(bake), ms + LOOKBACK_MS)) };
}

/** The members that have run the candidate since `startMs`, and whose names match no younger one. */
export function settledMembers<T extends Readonly<{ name: string; sinceMs: number }>>(
  members: readonly T[],
  startMs: number,
): readonly T[] {
  const young = withHosts(members.filter(({ sinceMs }) => sinceMs > startMs).map(({ name }) => name));
  return members.filter(({ name }) => ![...withHosts([name])].some((one) => young.has(one)));
}

/** `NaN` comes from samples, as of an idle instance. An empty result may come from an outage of the scrapes. */
function dataOf({ all, isUnseen }: Measurement): Evidence['data'] {
  if (isUnseen) return 'unseen';
  return all.value !== null || all.kind === 'nan' || all.kind === 'some-nan' ? 'present' : 'missing';
}

export function judge(limits: Limits, before: Evidence | undefined, measurement: Measurement): readonly [Evidence, Judgement] {
  const { all, settled, nowMs, startMs, windowMs } = measurement;
  const data = dataOf(measurement);
  const sinceMs = before?.data === data ? before.sinceMs : nowMs;
  // Missing data is judged as such, whatever its window.
  const isWhole = nowMs - (data === 'missing' ? startMs : Math.max(startMs, sinceMs)) >= windowMs;
  const counts = settled !== null && isFailing(limits, settled.value);
  const passes = [all, settled].some((one) => one !== null && one.value !== null && !isFailing(limits, one.value));
  const failures = passes ? 0 : (before?.failures ?? 0) + Number(counts);
  const hasGap = !isWhole && sinceMs > startMs + METRIC_INTERVAL_MS;
  const early = counts || all.value === null ? undefined : isFailing(limits, all.value) ? 'failing' : hasGap ? 'gap' : undefined;
  return [
    { failures, hasHadValue: before?.hasHadValue === true || all.value !== null, data, sinceMs },
    { reading: counts ? settled : all, failures, isWhole, early },
  ];
}
