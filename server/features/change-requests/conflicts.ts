/** Tells which changes of a request later writes have made impossible, and which of them unnecessary. */
import { isRestricted } from '../../../lib/contract/restricted.ts';
import type { Services } from '../../services/context.ts';
import type { RequestChangeRow, RequestRow } from '../../state/types.ts';

type Row = Pick<RequestRow, 'namespace' | 'outOfDate' | 'equal' | 'rollout' | 'changeCount' | 'reveals'>;

/** The entries that are as proposed already. A restricted value may be a guess, unless its proposer may reveal it. */
export function settledOf(services: Services, { namespace, equal = [], rollout, reveals }: Row): NonNullable<RequestRow['equal']> {
  if (equal.length === 0 || reveals === true) return equal;
  // A key may have been restricted since the start of the rollout.
  const known = new Set(rollout?.settled?.map(({ key, revision }) => `${revision} ${key}`));
  return equal.filter(
    ({ key, revision }) => revision === 0 || known.has(`${revision} ${key}`) || !isRestricted(services.rules.restrictions, namespace, key),
  );
}

/** The keys that make a request out of date. */
export function conflictsOf(services: Services, row: Row): readonly string[] {
  const settled = new Set(settledOf(services, row).map(({ key }) => key));
  return row.outOfDate.filter((key) => !settled.has(key));
}

/** Whether every entry is as proposed already, so that there is nothing to roll out. */
export function isSettled(services: Services, row: Row): boolean {
  return settledOf(services, row).length === row.changeCount;
}

/** Whether a request of `apply` would write nothing, not even a description. It then needs no approvals. */
export function hasNothingLeft(services: Services, row: RequestRow & { readonly changes: readonly RequestChangeRow[] }): boolean {
  return row.origin === 'apply' && isSettled(services, row) && row.changes.every(({ description }) => description === null);
}
