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
    const revision = undone.reduce((a, b) => Math.min(a, b));
    const publishedMs = statements.revision.get({ namespace, key, revision })?.timeMs ?? 0;
    const undos = statements.stops.undosOfKey.all({ namespace, key });
    // A row of level 12 does not name the revision that its undo wrote.
    return timeMs - publishedMs < RECENT_MS && undos.every((one) => (one.live === 0 ? one.timeMs < publishedMs : one.live < revision));
  });
}
