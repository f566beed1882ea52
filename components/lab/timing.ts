/**
 * Converts the times that nodes report about an entry to the browser's clock. A node reports durations, such as "applied 3.2 ms before this
 * response". The browser knows an earliest and a latest time for each response, and so an interval for each of the node's times. The order
 * of causes and effects makes the interval narrower: a request comes before its effect, and an effect before its response. Nothing else is
 * assumed.
 *
 * All times are milliseconds since the start of a run.
 */
import type { EntrySteps } from '../../lib/contract/schemas/journal.ts';
import { formatNumber } from '../ui/format.ts';

export const STEPS = ['received', 'durable', 'committed', 'applied'] as const;
export type Step = (typeof STEPS)[number];

/** One report of a node about the entry, with the times of its request and response. */
export interface Observation {
  readonly sentMs: number;
  readonly respondedMs: number;
  readonly entry: EntrySteps;
}

export interface StepTimes extends Readonly<Record<Step, number | null>> {
  /** Maximum error of the times. It is the same for all of them. */
  readonly plusMinusMs: number;
}

/** Limits for the time of each step: the earliest and the latest possible moment. */
export type Bounds = Readonly<Partial<Record<Step, { readonly notBefore?: number; readonly notAfter?: number }>>>;

/** @returns null if there are no observations, or if the entry was overwritten between two of them */
export function estimateStepTimes(observations: readonly Observation[], bounds: Bounds): StepTimes | null {
  const last = observations.at(-1);
  if (last === undefined || last.entry.receivedAgoMs === null) return null;
  const receivedAgo = last.entry.receivedAgoMs;
  // These limits are for the time when the entry was received. All other steps have a fixed distance from it.
  let [low, high] = [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];
  const narrow = (from: number, to: number): void => {
    const [nextLow, nextHigh] = [Math.max(low, from), Math.min(high, to)];
    // Rounding errors may leave an empty interval. The previous, wider one is kept then.
    if (nextLow <= nextHigh) [low, high] = [nextLow, nextHigh];
  };
  for (const { sentMs, respondedMs, entry } of observations) {
    if (entry.term !== last.entry.term) return null;
    if (entry.receivedAgoMs !== null) narrow(sentMs - entry.receivedAgoMs, respondedMs - entry.receivedAgoMs);
  }
  const offsetOf = (step: Step): number | null => {
    const ago = agoOf(last.entry, step);
    return ago === null ? null : receivedAgo - ago;
  };
  for (const step of STEPS) {
    const distance = offsetOf(step);
    if (distance === null) continue;
    const { notBefore = Number.NEGATIVE_INFINITY, notAfter = Number.POSITIVE_INFINITY } = bounds[step] ?? {};
    narrow(notBefore - distance, notAfter - distance);
  }
  const received = (low + high) / 2;
  const timeOf = (step: Step): number | null => {
    const distance = offsetOf(step);
    return distance === null ? null : received + distance;
  };
  return {
    received,
    durable: timeOf('durable'),
    committed: timeOf('committed'),
    applied: timeOf('applied'),
    plusMinusMs: (high - low) / 2,
  };
}

function agoOf(entry: EntrySteps, step: Step): number | null {
  switch (step) {
    case 'received':
      return entry.receivedAgoMs;
    case 'durable':
      return entry.durableAgoMs;
    case 'committed':
      return entry.committedAgoMs;
    case 'applied':
      return entry.appliedAgoMs;
  }
}

/** Formats a measured duration, with a decimal if it is short. */
export function formatDuration(value: number): string {
  if (value < 10) return `${value.toFixed(1)} ms`;
  return value < 10_000 ? `${formatNumber(Math.round(value))} ms` : `${(value / 1000).toFixed(1)} s`;
}

export function formatTime(value: number): string {
  return value < 9995 ? `${value.toFixed(1)} ms` : `${(value / 1000).toFixed(2)} s`;
}
