import type { Entry } from '../../../lib/contract/model.ts';

export type SortColumn = 'key' | 'value' | 'type' | 'revision' | 'updatedAt' | 'updatedBy';

export interface Sorting {
  readonly column: SortColumn;
  readonly descending: boolean;
}

const byName = new Intl.Collator('en', { numeric: true }).compare;
const byCode = (a: string, b: string): number => (a === b ? 0 : a < b ? -1 : 1);

const comparators: Readonly<Record<SortColumn, (a: Entry, b: Entry) => number>> = {
  key: (a, b) => byName(a.key, b.key),
  value: (a, b) => byName(a.value ?? '', b.value ?? ''),
  type: (a, b) => byCode(a.type, b.type),
  revision: (a, b) => a.revision - b.revision,
  updatedAt: (a, b) => byCode(a.updatedAt, b.updatedAt),
  updatedBy: (a, b) => byName(a.updatedBy, b.updatedBy),
};

/** Sorts entries by a column. Equal entries keep their order; null keeps the order of all entries. */
export function sortEntries(entries: readonly Entry[], sorting: Sorting | null): readonly Entry[] {
  if (sorting === null) return entries;
  const order = comparators[sorting.column];
  return entries.toSorted(sorting.descending ? (a, b) => order(b, a) : order);
}

/** Returns the order after a click on the head of a column: ascending, then descending, then unsorted. */
export function nextSorting(current: Sorting | null, column: SortColumn): Sorting | null {
  if (current?.column !== column) return { column, descending: false };
  return current.descending ? null : { column, descending: true };
}
