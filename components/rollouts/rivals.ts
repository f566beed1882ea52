import { isUnderWay } from '../../lib/contract/life-cycle.ts';
import { awaitsRollout } from '../../lib/contract/queue.ts';
import { isActive } from '../../lib/contract/rollouts.ts';
import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import type { ChangedKeys } from './use-key-previews.ts';

const isRolling = ({ rollout }: RequestSummary): boolean => isActive(rollout?.state);

/** The requests that will change some keys without a further command. One that is rolling out comes first, then the oldest. */
export function pendingFor(open: readonly RequestSummary[], changes: readonly ChangedKeys[]): readonly RequestSummary[] {
  const overlaps = ({ namespace, keys = [] }: RequestSummary): boolean =>
    changes.some((change) => change.namespace === namespace && change.edits.some(({ key }) => keys.includes(key)));
  return open
    .filter((one) => isUnderWay(one) && one.outOfDate.length === 0 && overlaps(one))
    .toSorted((a, b) => Number(isRolling(b)) - Number(isRolling(a)) || a.number - b.number);
}

/** Those of them that roll out. The queue takes no other value for their keys. */
export function rivalsOf(open: readonly RequestSummary[], changes: readonly ChangedKeys[]): readonly RequestSummary[] {
  return pendingFor(open, changes).filter((one) => isRolling(one) || awaitsRollout(one));
}
