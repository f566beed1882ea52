import type { RecordedOperation } from '../record.ts';

/**
 * Promise for version tokens (docs/reference/consistency.md) that a response has broken.
 *
 * - `missed-demand`: the state that was read is older than the min-version, or belongs to another cluster;
 * - `went-back`: the state is older than one that the same session had seen before;
 * - `not-recent`: a linearizable read or a write does not include everything that any client had seen before the call;
 * - `old-value`: the entry is not the one in the applied version that the response names;
 * - `newer-than-applied`: the entry comes from a change that this applied version does not include;
 * - `value-nobody-wrote`: no recorded write can have made the entry;
 * - `split-log`: two responses name positions that cannot be in one log;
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
  /** Operation with the wrong response. */
  readonly record: RecordedOperation;
  /** Operation whose response contradicts it; null if there is none. */
  readonly against: RecordedOperation | null;
}
