import { isConfmanError } from '../../../../lib/client/errors.ts';
import { findingLine } from '../../../../lib/contract/policy-findings.ts';
import { isShallow } from '../../../../lib/contract/shallow-patterns.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';

/**
 * Warns administrators of the stored restrictions that miss nested keys.
 *
 * @param patterns those of `restricted` that the command shows
 * @param paths checks only the policies at and above these
 */
export async function warnOfMissedKeys(
  run: Run,
  { client, read }: Connection,
  patterns: readonly string[],
  paths?: readonly string[],
): Promise<void> {
  if (!patterns.some(isShallow)) return;
  const warnings = await client.policies.list({ ...read, paths, check: true }).then(
    ({ data }) => (data.findings ?? []).map(findingLine),
    (error: unknown) => {
      if (!isConfmanError(error) || error.code === 'aborted') throw error;
      return [`could not check whether the restrictions miss nested keys (${error.code})`];
    },
  );
  for (const warning of warnings) await run.io.stderr.write(`confman: warning: ${warning}\n`);
}
