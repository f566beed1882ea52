import { isConfmanError } from '../../../lib/client/errors.ts';
import { UNKNOWN_OUTCOME } from '../../../lib/contract/problem-types.ts';
import { errorText } from '../field-errors.ts';
import { hasProgress } from './after-steps.ts';
import type { FormError } from './form-dialog.tsx';

/** Whether a request had no effect because no leader was available. */
export function lacksLeader(error: Error | null): boolean {
  return isConfmanError(error) && !error.outcomeUnknown && (error.code === 'no-leader' || error.code === 'read-index-timeout');
}

/** For an unknown outcome: a sentence about the refusal of another attempt, with a leading space; empty without one. */
export function refusalBeside({ cause }: Error): string {
  return isConfmanError(cause) && cause.problem !== null ? ` Another attempt was refused: ${cause.message}` : '';
}

/** Says what has become of a change whose request has failed. */
export function writeFailure(error: Error | null): FormError | null {
  if (error === null) return null;
  return isConfmanError(error) && error.outcomeUnknown
    ? {
        variant: 'warn',
        title: 'No response in time',
        body: `The change ${UNKNOWN_OUTCOME}.${refusalBeside(error)}`,
      }
    : { title: 'The request failed', body: errorText(error), isOutage: isConfmanError(error) && error.retryable && !hasProgress(error) };
}
