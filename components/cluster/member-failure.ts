import { errorSentence } from '../shell/field-errors.ts';
import type { FormError } from '../shell/writes/form-dialog.tsx';
import { outcomeOf } from '../entries/review/save-outcome.ts';
import { UNKNOWN_OUTCOME } from '../../lib/contract/problem-types.ts';

/** Time limit for a change of members. It is longer than an election and the steps of the change. */
export const MEMBER_TIMEOUT_MS = 20_000;

/** Describes why a change of members has failed, or may have failed. */
export function memberFailure(error: Error): FormError {
  return outcomeOf(error).kind === 'unknown'
    ? {
        variant: 'warn',
        title: 'No response in time',
        body: `The change ${UNKNOWN_OUTCOME}. Check the list of nodes before you try again.`,
      }
    : {
        title: 'Nothing was changed',
        body: errorSentence(error),
      };
}
