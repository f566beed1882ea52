/**
 * Writes the deletions of entries whose namespace was deleted: a bounded number per command, with position, time and author of the
 * namespace's deletion. In the end the state reads as if all had been written at once.
 */
import type { DeletionRow } from '../deletions.ts';
import type { CommandBody, CommandResult } from '../../types.ts';
import type { ApplyContext } from '../../apply/context.ts';
import { stopDeleted } from '../../stops/marks.ts';

/** Deletes the entries from key `from` to key `to`. */
function deleteEntries({ statements }: ApplyContext, deletion: DeletionRow, from: string, to: string): void {
  const { namespace, positionTerm: term, positionIndex: index, change, timeMs, author, message } = deletion;
  statements.insertSomeTombstones.run({ namespace, from, to, term, index, change, timeMs, author, message });
  statements.tombstoneSomeHeads.run({ namespace, from, to, term, index, change });
}

/** Writes the deletion of a single entry that is about to be changed, if its namespace was deleted and the sweep has not reached it yet. */
export function applyPendingDeletion(context: ApplyContext, namespace: string, key: string, lastChange: number | null): boolean {
  const deletion = context.deletions.pendingFor(namespace, lastChange);
  if (deletion === null) return false;
  deleteEntries(context, deletion, key, key);
  stopDeleted(context, deletion, [{ key }]);
  return true;
}

export function applySweepDeletions(context: ApplyContext, { rowsMax }: Extract<CommandBody, { type: 'sweep-deletions' }>): CommandResult {
  const { statements } = context;
  const [deletion] = statements.deletionRows.all();
  if (deletion === undefined) return { kind: 'done' };
  const keys = statements.liveKeysAfter.all({ namespace: deletion.namespace, after: deletion.swept ?? '', rows: rowsMax });
  const [from, to] = [keys[0]?.key, keys.at(-1)?.key];
  if (from !== undefined && to !== undefined) deleteEntries(context, deletion, from, to);
  stopDeleted(context, deletion, keys);
  if (to !== undefined && keys.length >= rowsMax) {
    statements.sweepDeletion.run({ id: deletion.id, swept: to });
    return { kind: 'done', more: true };
  }
  statements.dropDeletion.run({ id: deletion.id });
  context.reloadDeletions();
  return context.deletions.rows.length > 0 ? { kind: 'done', more: true } : { kind: 'done' };
}
