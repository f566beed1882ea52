/** Judges an instance that shuts down with a candidate by its last report. Leaving is no evidence that the candidate works. */
import { REPORT_MS } from '../../../lib/contract/rollouts.ts';
import type { MonotonicMs } from '../../clock/clock.ts';
import type { InstanceRow, RolloutStep } from '../../state/types.ts';
import { type Report, isFailedCheck } from './observation.ts';

/** After this time without a report, an instance has skipped one. */
export const OVERDUE_MS = REPORT_MS * 1.5;

export type Verdict = Omit<Extract<RolloutStep, { kind: 'rollout-report' }>, 'kind' | 'id' | 'instance'>;

/** @param isComplete whether every node has told its reports */
export function judgeDeparture({ checked }: InstanceRow, last: Report | undefined, nowMs: MonotonicMs, isComplete: boolean): Verdict {
  const rejected = { status: 'rejected', reason: 'unhealthy', healthy: false } as const;
  if (isFailedCheck(last?.failure)) return { ...rejected, failure: last?.failure };
  if (last?.status !== 'accepted' || !isComplete) return { status: 'left', reason: null };
  if (checked !== undefined) return { status: 'left', reason: null, healthy: true };
  // A client that declares nothing names no failing check either. It skips its reports instead.
  return nowMs - last.atMs > OVERDUE_MS ? rejected : { status: 'left', reason: null };
}
