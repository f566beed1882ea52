/**
 * Removes the rows of a range that a group has given away, or has imported for a voided move, in the order of their namespaces and a
 * bounded number at a time.
 */
import { covers } from '../../../shards/range.ts';
import { type MoveRow, rangeOf } from '../move-rows.ts';
import { partitionOf } from '../partition.ts';
import type { ApplyContext, Budget } from '../../apply/context.ts';

/** Extent of a sweep. `entries`: entries and namespaces, while their history stays. `history`: the history as well. */
export type SweepExtent = 'entries' | 'history';

/** The first namespace after `after` with rows to be removed. */
function nextName({ statements }: ApplyContext, after: string, extent: SweepExtent): string | null {
  const found = [statements.nextNameOfEntries.get({ after }), statements.nextNameOfNamespaces.get({ after })];
  for (const table of statements.namespaceTables.values()) found.push(table.nextName(after));
  if (extent === 'history') found.push(statements.nextNameOfRevisions.get({ after }));
  const names = found.flatMap((row) => (row === undefined ? [] : [row.namespace]));
  // Names are ASCII, so JavaScript and SQLite order them in the same way.
  return names.length === 0 ? null : names.reduce((first, name) => (name < first ? name : first));
}

function dropHistory(context: ApplyContext, namespace: string, budget: Budget): void {
  const { statements, progress } = context;
  const last = statements.lastRevisionId.get()?.id ?? 0;
  for (const row of statements.revisionsOf.all({ namespace, rows: budget.rows })) {
    statements.dropRevisionById.run({ id: row.id });
    // Watches can no longer start from before this revision.
    if (row.origin === null) progress.historyFloorIndex = Math.max(progress.historyFloorIndex, row.positionIndex);
    budget.rows -= 1;
  }
  if ((statements.lastRevisionId.get()?.id ?? 0) < last) {
    statements.dropRevision.run({ namespace: '', key: '', revision: 0 });
    statements.markRevisionId.run({ id: last });
  }
}

/**
 * Continues to remove the rows of a move's range.
 *
 * @param isDue whether to remove a namespace of the range; a later move may have brought it back
 * @returns whether nothing is left
 */
export function sweep(
  context: ApplyContext,
  row: MoveRow,
  extent: SweepExtent,
  budget: Budget,
  isDue: (namespace: string) => boolean,
): boolean {
  const { statements } = context;
  const range = rangeOf(row);
  let after = row.swept ?? '';
  for (;;) {
    const namespace = nextName(context, after, extent);
    if (namespace === null) return true;
    if (budget.rows <= 0) break;
    budget.rows -= 1;
    if (covers(range, namespace, () => partitionOf(namespace)) && isDue(namespace)) {
      budget.rows -= statements.dropHeads.run({ namespace, rows: Math.max(0, budget.rows) }).changes;
      for (const table of statements.namespaceTables.values()) budget.rows -= table.drop(namespace, Math.max(0, budget.rows));
      if (extent === 'history' && budget.rows > 0) dropHistory(context, namespace, budget);
      // The namespace may have more rows, with which the next command continues.
      if (budget.rows <= 0) break;
      statements.dropNamespaceNamed.run({ namespace });
      context.forgetNamespace(namespace);
    }
    after = namespace;
  }
  statements.sweepMove.run({ move: row.move, swept: after });
  return false;
}
