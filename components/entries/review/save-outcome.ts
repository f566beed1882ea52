import type { Entry } from '../../../lib/contract/model.ts';
import type { Problem } from '../../../lib/contract/schemas/problem.ts';
import { ConfmanError } from '../../../lib/client/errors.ts';
import { errorText } from '../../shell/field-errors.ts';
import { refusalBeside } from '../../shell/writes/write-failure.ts';

/** State of a save. The text that was typed stays unchanged in every state except `saved`. */
export type SaveOutcome =
  | { readonly kind: 'idle' }
  | { readonly kind: 'saving' }
  /** `version` is committed. `replayed` means that an earlier attempt had already done it. */
  | { readonly kind: 'saved'; readonly version: string; readonly replayed: boolean }
  /** The precondition failed, because somebody else has saved the entry. `current` is null if the entry does not exist. */
  | { readonly kind: 'conflict'; readonly current: Entry | null }
  /** The entry was definitely not saved. */
  | { readonly kind: 'refused'; readonly code: string; readonly message: string; readonly problem: Problem | null }
  /** It is unknown whether the entry was saved. The same request may be sent again, and is carried out at most once. */
  | { readonly kind: 'unknown'; readonly message: string; readonly refusal: string }
  /** The session has ended. */
  | { readonly kind: 'signed-out' };

/** Whether the same save may be tried again without changes. */
export function canRetry(outcome: SaveOutcome): boolean {
  return (
    outcome.kind === 'unknown' ||
    outcome.kind === 'signed-out' ||
    (outcome.kind === 'refused' && (outcome.problem === null || outcome.problem.retryable))
  );
}

/** Converts the error of a write to its outcome. */
export function outcomeOf(error: unknown): SaveOutcome {
  if (!(error instanceof ConfmanError))
    return { kind: 'refused', code: 'unknown', message: error instanceof Error ? error.message : String(error), problem: null };
  const [{ code, problem }, message] = [error, errorText(error)];
  if (error.outcomeUnknown) return { kind: 'unknown', message, refusal: refusalBeside(error) };
  switch (code) {
    case 'version-conflict':
      return { kind: 'conflict', current: problem?.current ?? null };
    case 'unauthenticated':
      return { kind: 'signed-out' };
    default:
      return { kind: 'refused', code, message, problem };
  }
}
