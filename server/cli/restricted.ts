/** How commands treat restricted values. */
import type { ReadOptions } from '../../lib/client/types.ts';
import { flagOption } from './arguments.ts';
import type { Run } from './declaration.ts';

/** Shown in a table in place of a restricted value. */
export const RESTRICTED = '(restricted)';

/** The read option for `--skip-restricted`. */
export function skipRestricted(run: Run): Pick<ReadOptions, 'restricted'> {
  return flagOption(run, 'skipRestricted') ? { restricted: 'omit' } : {};
}

/** Names the entries that an export has left out. */
export function skippedLines(
  skipped: readonly { readonly namespace: string; readonly key: string }[],
  reason = 'its value is restricted',
): string {
  return skipped.map(({ namespace, key }) => `skipped  ${namespace}  ${key}: ${reason}\n`).join('');
}
