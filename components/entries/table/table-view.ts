import type { SortColumn, Sorting } from './sort-entries.ts';

export const COLUMN_LABELS = {
  key: 'Key',
  value: 'Value',
  type: 'Type',
  revision: 'Revision',
  updatedAt: 'Changed',
  updatedBy: 'By',
} as const;

/** Columns that can be hidden. The key is always visible. */
export const OPTIONAL_COLUMNS = ['value', 'type', 'updatedAt', 'updatedBy', 'revision'] as const;
export type OptionalColumn = (typeof OPTIONAL_COLUMNS)[number];

/** Visible columns, filter and order of a table of entries. All of them are part of the URL. */
export interface TableView {
  /** Text that a key must contain. */
  readonly filter: string;
  /** Order of the entries; null for the order of their keys. */
  readonly sorting: Sorting | null;
  readonly columns: readonly OptionalColumn[];
}

const COLUMNS_BY_DEFAULT: readonly OptionalColumn[] = ['value', 'type', 'updatedAt', 'updatedBy'];

/** Reads the view from URL parameters. Invalid parts are ignored. */
export function viewFrom(params: Pick<URLSearchParams, 'get'>): TableView {
  const sort = params.get('sort') ?? '';
  const column = (['key', ...OPTIONAL_COLUMNS] as readonly SortColumn[]).find((each) => each === sort.replace(/^-/, ''));
  const requested = params.get('columns')?.split(',');
  return {
    filter: params.get('filter') ?? '',
    sorting: column === undefined ? null : { column, descending: sort.startsWith('-') },
    columns: requested === undefined ? COLUMNS_BY_DEFAULT : OPTIONAL_COLUMNS.filter((each) => requested.includes(each)),
  };
}

/** Returns the query string for a view, with its `?`; empty for the default view. */
export function viewQuery({ filter, sorting, columns }: TableView): string {
  const fields = new URLSearchParams();
  if (filter !== '') fields.set('filter', filter);
  if (sorting !== null) fields.set('sort', `${sorting.descending ? '-' : ''}${sorting.column}`);
  if (columns.join(',') !== COLUMNS_BY_DEFAULT.join(',')) fields.set('columns', columns.join(','));
  const query = fields.toString();
  return query === '' ? '' : `?${query}`;
}
