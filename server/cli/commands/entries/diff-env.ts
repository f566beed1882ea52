import { isDifference } from '../../../../lib/changes/promotion.ts';
import { flagOption } from '../../arguments.ts';
import type { Run } from '../../declaration.ts';
import { EXIT } from '../../exit.ts';
import { printComparison } from './show-comparison.ts';
import { readComparison } from './read-comparison.ts';

/** Compares two namespaces. Environment-specific values are no drift. */
export async function diffEnv(run: Run, args: readonly string[]): Promise<number | undefined> {
  const comparison = await readComparison(run, args, 'compare');
  const { rows } = comparison;
  await printComparison(comparison, flagOption(run, 'all') ? rows : rows.filter(({ state }) => state !== 'same'));
  return flagOption(run, 'exitCode') && rows.some(isDifference) ? EXIT.drift : EXIT.ok;
}
