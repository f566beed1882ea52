import { differenceOf } from '../../../lib/contract/difference.ts';
import type { Revision } from '../../../lib/contract/model.ts';
import { previewOf } from '../../../lib/contract/preview.ts';
import type { ComparedCell, ComparedRow, Comparison } from '../../../lib/contract/schemas/compare.ts';
import type { Matrix, MatrixView } from './matrix.ts';
import { compareKeys } from '../../../lib/contract/key-order.ts';

const MISSING: ComparedCell = {
  state: 'missing',
  type: null,
  revision: null,
  version: null,
  changedAt: null,
  changedBy: null,
  renamed: null,
};

/** Puts a saved revision into its cell, and adds or removes its row. Keys outside the window of rows are ignored. */
export function withCell(matrix: Matrix, view: MatrixView, revision: Revision): Matrix {
  const { namespaces, items, counts, total } = matrix.data;
  const { key } = revision;
  const column = namespaces.indexOf(revision.namespace);
  const position = items.findIndex((row) => compareKeys(key, row.key) <= 0);
  const at = position === -1 ? items.length : position;
  const oldRow = items[at]?.key === key ? items[at] : undefined;
  if (oldRow === undefined) {
    const isInWindow = (at > 0 || matrix.offset === 0) && (at < items.length || matrix.offset + items.length >= total);
    // The view of differences hides equal rows, so a key without a row may have other cells.
    if (revision.deleted || view.differences || !isInWindow || !key.toLowerCase().includes(view.search.toLowerCase())) return matrix;
  } else if ((oldRow.cells[column]?.revision ?? 0) >= revision.revision) return matrix;
  const cells = (oldRow?.cells ?? namespaces.map(() => MISSING)).with(column, cellOf(revision));
  const rows = rowsOf(key, cells, oldRow, view);
  const removed = oldRow === undefined ? [] : [oldRow];
  const nextCounts = { ...counts };
  for (const row of removed) nextCounts[categoryOf(row)] = (nextCounts[categoryOf(row)] ?? 0) - 1;
  for (const row of rows) nextCounts[categoryOf(row)] = (nextCounts[categoryOf(row)] ?? 0) + 1;
  return {
    ...matrix,
    data: {
      ...matrix.data,
      items: items.toSpliced(at, removed.length, ...rows),
      counts: nextCounts,
      lacking: lackingAfter(matrix.data.lacking, removed, rows),
      total: total - removed.length + rows.length,
    },
  };

  function cellOf({ deleted, type, version, value, restricted, time, author }: Revision): ComparedCell {
    const change = { ...MISSING, revision: revision.revision, version, changedAt: time, changedBy: author };
    if (deleted) return change;
    const preview = value === null ? undefined : previewOf(value);
    const { description } = oldRow?.cells[column] ?? MISSING;
    return { ...change, state: 'present', type, description, restricted, preview, truncated: preview !== value };
  }
}

function rowsOf(key: string, cells: ComparedCell[], oldRow: ComparedRow | undefined, { inherited }: MatrixView): readonly ComparedRow[] {
  // Only the next read knows how inherited values compare.
  if (inherited === true && oldRow !== undefined) return [{ ...oldRow, cells }];
  return cells.every(({ state }) => state === 'missing') ? [] : [{ key, own: oldRow?.own ?? false, state: stateOf(cells), cells }];
}

function lackingAfter(
  lacking: Comparison['lacking'],
  removed: readonly ComparedRow[],
  added: readonly ComparedRow[],
): Comparison['lacking'] {
  return lacking?.map(({ keys, required }, column) => {
    const change = (isCounted: (cell: ComparedCell) => boolean): number => {
      const count = (rows: readonly ComparedRow[]): number =>
        rows.filter(({ state, cells }) => state === 'missing' && isCounted(cells[column] ?? MISSING)).length;
      return count(added) - count(removed);
    };
    return {
      keys: keys + change(({ state, inherited }) => state === 'missing' && inherited === undefined),
      required: required + change((cell) => cell.required === true),
    };
  });
}

function categoryOf({ own, state }: ComparedRow): keyof Matrix['data']['counts'] {
  return own && state === 'different' ? 'own' : state;
}

/** Compares cells by their previews, which cannot prove that long or restricted values are equal. */
function stateOf(cells: readonly ComparedCell[]): ComparedRow['state'] {
  return differenceOf(
    cells.map(({ state, type, preview = null, truncated }) =>
      state === 'missing' ? undefined : { type, print: preview, isPartial: truncated !== false },
    ),
  );
}
