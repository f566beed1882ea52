import type { RecordedOperation } from '../record.ts';

/**
 * Promise for version tokens (docs/reference/consistency.md) that an answer has broken.
 *
 * - `missed-demand`: the state that was read is older than the min-version, or belongs to another cluster;
 * - `went-back`: the state is older than one that the same session had been told before;
 * - `not-recent`: a linearizable read or a write does not include everything that any client had been told before the call;
 * - `old-value`: the entry is not the one in the applied version that the answer names;
 * - `newer-than-applied`: the entry comes from a change that this applied version does not include;
 * - `value-nobody-wrote`: no recorded write can have made the entry;
 * - `split-log`: two answers name positions that cannot be in one log;
 * - `version-issued-twice`: two writes of one key got the same version.
 */
export type SessionViolationKind =
  | 'missed-demand'
  | 'went-back'
  | 'not-recent'
  | 'old-value'
  | 'newer-than-applied'
  | 'value-nobody-wrote'
  | 'split-log'
  | 'version-issued-twice';

export interface SessionViolation {
  readonly kind: SessionViolationKind;
  /** Explanation in one sentence. */
  readonly message: string;
  /** Operation with the wrong answer. */
  readonly record: RecordedOperation;
  /** Operation whose answer contradicts it; null if there is none. */
  readonly against: RecordedOperation | null;
}
