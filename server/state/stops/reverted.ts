/** Finds the undo of a publication. Each undo leaves a row among the stops, which stays as long as the undone revision. */
import type { StoredChange } from '../change-requests/store.ts';
import type { RequestHead, RequestRow } from '../change-requests/types.ts';
import type { HistoryReader } from '../entries/read/history.ts';
import type { StoredStop, prepareStopStore } from './store.ts';

const takesBack = (undo: StoredStop, revision: number): boolean =>
  undo.revision === revision || (undo.revision < revision && revision < undo.live);

/** The undos of a key that no later one has taken back. One that has written nothing cannot be taken back. */
function lastingUndos(undos: readonly StoredStop[]): readonly StoredStop[] {
  const lasting: StoredStop[] = [];
  let firstUndone = Infinity;
  for (const undo of undos.toSorted((a, b) => b.live - a.live)) {
    if (undo.live >= firstUndone) continue;
    lasting.push(undo);
    if (undo.live !== 0) firstUndone = undo.revision;
  }
  return lasting;
}

export function revertedOf(
  { namespace, published }: RequestHead,
  changes: readonly StoredChange[],
  history: HistoryReader,
  stops: ReturnType<typeof prepareStopStore>,
): Pick<RequestRow, 'reverted' | 'isInForceAgain'> {
  const keys = changes.map((change) => ({ ...change, undos: stops.undosOfKey.all({ namespace, key: change.key }) }));
  if (published === null || keys.every(({ undos }) => undos.length === 0)) return {};
  const writes = keys.flatMap(({ op, key, revision: base, undos }, at) => {
    const revision = op === 'delete' ? base + 1 : (published.revisions[at] ?? 0);
    return history.header(namespace, key, revision)?.positionIndex === published.at.index ? { revision, undos } : [];
  });
  const lasting = writes.map(({ revision, undos }) => lastingUndos(undos).find((undo) => takesBack(undo, revision)));
  const [last] = lasting.filter((undo) => undo !== undefined).toSorted((a, b) => b.timeMs - a.timeMs);
  if (last !== undefined)
    return { reverted: { actorId: last.actorId, actor: last.actor, timeMs: last.timeMs, isPartial: lasting.includes(undefined) } };
  return writes.some(({ revision, undos }) => undos.some((undo) => takesBack(undo, revision))) ? { isInForceAgain: true } : {};
}
