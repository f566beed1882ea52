/**
 * Deletes a namespace and its entries. History and audit stay, and every entry gets a deletion as its newest revision. If there are many
 * entries, `sweep-deletions` writes these later. Readers see them as deleted in either case.
 */
import type { CommandBody, CommandResult } from '../../types.ts';
import type { ApplyContext } from '../../apply/context.ts';
import { isMarked, stopDeleted, unmark } from '../../stops/marks.ts';

export function applyDeleteNamespace(context: ApplyContext, body: Extract<CommandBody, { type: 'delete-namespace' }>): CommandResult {
  const { namespace } = body;
  const { statements, position, timeMs } = context;
  context.flushCounts();
  const row = statements.namespace.get({ namespace });
  if (row === undefined) return { kind: 'refused', code: 'namespace-not-found' };
  if (body.ifEmpty === true && row.entries > 0) return { kind: 'refused', code: 'namespace-not-empty' };

  const count = row.entries;
  const message = `deleted with ${count === 1 ? '1 entry' : `${count} entries`}`;
  const change = context.changeNumber();
  const deletion = { namespace, term: position.term, index: position.index, timeMs, author: context.actor.name, message, change };
  // Entries that an earlier, unfinished deletion has yet to delete do not belong to this one.
  const isAtOnce = change === null || (count <= context.endedAtOnceMax && context.deletions.of(namespace).length === 0);
  const isStopping = count > 0 && isMarked(context, namespace);
  const stoppedKeys = isStopping ? statements.liveKeysAfter.all({ namespace, after: '', rows: context.endedAtOnceMax }) : [];
  const fromApply = stoppedKeys.some(({ key }) =>
    statements.isApplied(namespace, key, statements.head.get({ namespace, key })?.revision ?? 0),
  );
  if (isAtOnce) {
    statements.insertTombstones.run(deletion);
    statements.tombstoneHeads.run(deletion);
  } else {
    statements.insertDeletion.run(deletion);
    context.reloadDeletions();
  }
  statements.deleteNamespace.run({ id: row.id });
  context.forgetNamespace(namespace);
  context.audit({ action: 'namespace.deleted', namespace, count, message });
  // The files may still have the deleted entries. Without any, the name is free for other uses.
  if (count === 0) unmark(context, namespace);
  if (isAtOnce) stopDeleted(context, { ...deletion, positionIndex: position.index }, stoppedKeys);
  return { kind: 'namespace-deleted', entriesDeleted: count, ...(isStopping && { stopped: { fromApply } }) };
}
