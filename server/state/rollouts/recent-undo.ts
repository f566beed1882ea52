/** Decides whether the rollout of an undo may skip its bake times. */
import type { ApplyContext } from '../apply/context.ts';
import type { RequestHead } from '../change-requests/types.ts';
import { isAtKeyStopsLevel } from '../stops/record.ts';

/** Part of command level 13. */
const RECENT_MS = 86_400_000;

/** Whether every value that a request restores was published less than a day ago, and has not been replaced by an undo. */
export function undoesRecentChange(context: ApplyContext, head: RequestHead): boolean {
  if (!isAtKeyStopsLevel(context) || head.isUndo !== true) return false;
  const { statements, timeMs } = context;
  const { namespace } = head;
  return statements.requests.changes(head).every(({ key, undoes }) => {
    const undone = JSON.parse(undoes ?? '[]') as number[];
    if (undone.length === 0) return true;
    const revision = Math.min(...undone);
    const isRecent = timeMs - (statements.revision.get({ namespace, key, revision })?.timeMs ?? 0) < RECENT_MS;
    return isRecent && statements.stops.undosOfKey.all({ namespace, key }).every(({ live }) => live < revision);
  });
}
