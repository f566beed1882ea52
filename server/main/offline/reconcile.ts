/** Prepares the fork of several groups whose states are of different moments, and tells the operator what it could not repair. */
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { COMMAND } from '../../libraries/config/command-name.ts';
import { findDiscrepancies } from '../../state/shards/group-discrepancies.ts';
import type { Restriction } from '../../../lib/contract/restricted.ts';

export interface Reconciliation {
  /** Restrictions that the fork of `default` has to put back. */
  readonly restrictions: readonly Restriction[];
  readonly warnings: readonly string[];
}

export function reconcile(states: readonly { readonly group: string; readonly path: string }[]): Reconciliation {
  const { lifted, missingRules, missedPurges } = findDiscrepancies(
    states.find(({ group }) => group === DEFAULT_GROUP)?.path,
    states.flatMap(({ group, path }) => (group === DEFAULT_GROUP ? [] : path)),
  );
  const warnings = missingRules.map(({ group, namespaces }) => {
    const risk =
      namespaces.length === 0
        ? 'No value was written since.'
        : `Values that were written since may have lost their restrictions. Before clients connect, check the policies of: ${namespaces.join(', ')}`;
    return `group ${group} is newer than group ${DEFAULT_GROUP}, which lacks a change of policies or access. ${risk}`;
  });
  if (lifted.length > 0) {
    const names = lifted.map(({ path, patterns }) => `${path === '' ? 'the whole cluster' : path} (${patterns.join(', ')})`);
    warnings.push(
      `these restrictions are in force again, because their values are from before they were lifted: ${names.join(', ')}. Lift them with ${COMMAND} policy set when that is safe`,
    );
  }
  if (missedPurges.length > 0) {
    const names = missedPurges.map(({ namespace, key, revision }) => `${namespace} ${key} revision ${revision}`);
    warnings.push(`the audit log records purges whose values are still stored. Purge them again: ${names.join(', ')}`);
  }
  return { restrictions: lifted, warnings };
}
