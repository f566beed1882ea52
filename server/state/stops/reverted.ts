/** Finds the undo of a publication. Each undo leaves a row among the stops, which stays as long as the undone revision. */
import type { StoredChange } from '../change-requests/store.ts';
import type { RequestHead } from '../change-requests/types.ts';
import type { HistoryReader } from '../entries/read/history.ts';
import type { QueryResult } from '../types.ts';
import type { prepareStopStore } from './store.ts';

export function revertedOf(
  { namespace, published }: RequestHead,
  changes: readonly StoredChange[],
  history: HistoryReader,
  stops: ReturnType<typeof prepareStopStore>,
): NonNullable<QueryResult<'changeRequest'>>['reverted'] {
  if (published === null) return undefined;
  const undos = changes.flatMap(({ op, key, revision: base }, at) => {
    const revision = op === 'delete' ? base + 1 : (published.revisions[at] ?? 0);
    if (history.header(namespace, key, revision)?.positionIndex !== published.at.index) return [];
    const all = stops.undosOfKey.all({ namespace, key });
    return all.find((one) => one.revision === revision || (one.revision < revision && revision < one.live)) ?? null;
  });
  const [last] = undos.filter((one) => one !== null).toSorted((a, b) => b.timeMs - a.timeMs);
  return last && { actorId: last.actorId, actor: last.actor, timeMs: last.timeMs, isPartial: undos.includes(null) };
}
