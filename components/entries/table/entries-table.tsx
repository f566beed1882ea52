'use client';

import { ArrowDown, ArrowUp } from 'lucide-react';
import { useRouter } from 'next/navigation';
import { type ComponentProps, type ReactElement, type ReactNode, memo, useEffect, useEffectEvent, useMemo } from 'react';
import type { Entry } from '../../../lib/contract/model.ts';
import { formatNumber } from '../../ui/format.ts';
import type { ListedEntry } from '../queries/entries.ts';
import { storedContentOf } from '../../../lib/changes/edit.ts';
import { paths } from '../../shell/paths.ts';
import { Ago } from '../../ui/time.tsx';
import { cx } from '../../ui/cx.ts';
import { type Selection, useRowKeys } from '../../ui/row-keys.ts';
import { SelectCell, VirtualTable } from '../../ui/virtual-table.tsx';
import { type SortColumn, type Sorting, nextSorting, sortEntries } from './sort-entries.ts';
import { TypeTag } from '../type-tag.tsx';
import { COLUMN_LABELS, type OptionalColumn } from './table-view.ts';
import { PendingChange, useProposals } from './proposals.tsx';
import type { RequestSummary } from '../../../lib/contract/schemas/change-requests.ts';
import type { CellEditing, CellValue } from './cell.ts';
import { ValueCell } from './value-cell.tsx';
import { LongName } from '../../ui/long-name.tsx';

const ROW_PX = 36;
const HEAD_PX = 33;

/**
 * Classes with the width of each column. The value gets the space that the other columns leave. On a phone, only key and value are
 * visible.
 */
const cellStyles: Readonly<Record<SortColumn, string>> = {
  key: 'pl-4 max-sm:w-[36%] xl:w-1/4',
  value: '',
  type: 'w-24 max-md:hidden',
  revision: 'w-20 text-right max-sm:hidden',
  updatedAt: 'w-28 max-sm:hidden',
  updatedBy: 'w-36 pr-4 max-lg:hidden',
};

export interface SelectAllState {
  /** Whether some entries are not loaded yet. */
  readonly hasMore: boolean;
  /** Whether they are being loaded in order to be selected. */
  readonly isWaiting: boolean;
  readonly onWait: (isWaiting: boolean) => void;
}

export interface EntriesTableProps {
  readonly namespace: string;
  readonly entries: readonly Entry[];
  readonly columns: readonly OptionalColumn[];
  /** Order of the entries; null for the order in which they arrive. */
  readonly sorting: Sorting | null;
  readonly onSort: (sorting: Sorting | null) => void;
  /** undefined if the user may not change entries. */
  readonly editing: CellEditing | undefined;
  readonly renderActions: (cell: CellValue, tabIndex: number) => ReactNode;
  /** Selected entries; undefined if none can be selected. */
  readonly selection?: Selection | undefined;
  /** Called when the user approaches the last row and more entries may exist. */
  readonly onNearEnd?: (() => void) | undefined;
  readonly selectAll: SelectAllState;
}

/**
 * Table of the entries in a namespace. The document contains only the visible rows. Arrows, Home, End and Page keys move between rows, and
 * Enter opens an entry.
 */
export function EntriesTable({
  namespace,
  entries,
  columns: shownColumns,
  sorting,
  onSort,
  editing,
  renderActions,
  selection,
  onNearEnd,
  selectAll,
}: EntriesTableProps): ReactElement {
  const columns = useMemo((): readonly SortColumn[] => ['key', ...shownColumns], [shownColumns]);

  const rows = useMemo(() => sortEntries(entries, sorting), [entries, sorting]);
  const proposals = useProposals();
  const { tabbable, onFocus, choose, ...table } = useRowKeys(rows, { rowPx: ROW_PX, headPx: HEAD_PX, selection });

  // This number changes when more rows arrive, so the effect runs again if the end is still near.
  const rowCountNearEnd = table.windowed.end >= rows.length - 20 ? rows.length : null;
  useEffect(() => {
    if (rowCountNearEnd !== null) onNearEnd?.();
  }, [rowCountNearEnd, onNearEnd]);

  return (
    <VirtualTable
      label={`Keys of ${namespace}`}
      {...table}
      head={
        <>
          {selection === undefined ? null : <SelectAll rows={rows} selection={selection} {...selectAll} />}
          {columns.map((column) => (
            <HeaderCell key={column} column={column} sorting={sorting} onSort={() => onSort(nextSorting(sorting, column))} />
          ))}
          <th scope="col" className="sticky top-0 z-10 w-10 border-b bg-sunken">
            <span className="sr-only">Actions</span>
          </th>
        </>
      }
      renderRow={(index) => {
        const entry = rows[index];
        return (
          entry && (
            <EntryRow
              requests={proposals(entry, !('inherited' in entry))}
              key={entry.key}
              entry={entry}
              index={index}
              chosen={selection?.chosen.has(entry.key) ?? null}
              onChoose={choose}
              tabbable={index === tabbable}
              onFocus={onFocus}
              columns={columns}
              editing={editing}
              renderActions={renderActions}
            />
          )
        );
      }}
    />
  );
}

function HeaderCell({
  column,
  sorting,
  onSort,
}: {
  readonly column: SortColumn;
  readonly sorting: Sorting | null;
  readonly onSort: () => void;
}): ReactElement {
  const sorted = sorting?.column === column;
  const Arrow = sorted && sorting.descending ? ArrowDown : ArrowUp;
  return (
    <th
      scope="col"
      aria-sort={sorted ? (sorting.descending ? 'descending' : 'ascending') : undefined}
      className={cx(
        'sticky top-0 z-10 border-b bg-sunken px-2 text-xs font-medium text-ink-soft',
        column !== 'revision' && 'text-left',
        cellStyles[column],
      )}
    >
      <button
        type="button"
        onClick={onSort}
        className={cx(
          '-mx-1 inline-flex h-8 items-center gap-1 rounded-sm px-1 hover:text-ink',
          column === 'revision' && 'flex-row-reverse',
        )}
      >
        {COLUMN_LABELS[column]}
        <Arrow className={cx('size-3', !sorted && 'invisible')} aria-hidden />
      </button>
    </th>
  );
}

interface SelectAllProps extends SelectAllState {
  readonly rows: readonly Entry[];
  readonly selection: Selection;
}

/** Checkbox that selects all entries that match the filter, or none. It selects nothing until all are loaded. */
function SelectAll({ rows, selection: { chosen, onChoose }, hasMore, isWaiting, onWait }: SelectAllProps): ReactElement {
  const hasSelection = chosen.size > 0;
  const isAllSelected = hasSelection && !hasMore && rows.every(({ key }) => chosen.has(key));
  const chooseAll = (on: boolean): void =>
    onChoose(
      rows.map(({ key }) => key),
      on,
    );
  const finish = useEffectEvent(() => {
    onWait(false);
    chooseAll(true);
  });
  useEffect(() => (isWaiting && !hasMore ? finish() : undefined), [isWaiting, hasMore]);
  return (
    <th scope="col" className="sticky top-0 z-10 w-10 border-b bg-sunken pl-4 text-left">
      <input
        type="checkbox"
        aria-label="Select all shown"
        checked={isAllSelected}
        ref={(box) => {
          if (box !== null) box.indeterminate = isWaiting || (hasSelection && !isAllSelected);
        }}
        aria-busy={isWaiting}
        onChange={() => (hasMore ? onWait(!isWaiting) : chooseAll(!isAllSelected))}
        className="block accent-accent"
      />
    </th>
  );
}

interface EntryRowProps extends Pick<EntriesTableProps, 'editing' | 'renderActions'> {
  readonly entry: ListedEntry;
  readonly index: number;
  /** Whether the entry is selected; null if none can be selected. */
  readonly chosen: boolean | null;
  readonly tabbable: boolean;
  readonly onFocus: (index: number) => void;
  readonly onChoose: (index: number, on: boolean, range: boolean) => void;
  readonly columns: readonly SortColumn[];
  readonly requests: readonly RequestSummary[] | undefined;
}

/** Row of one entry. It is rendered again only if its own properties change, because scrolling moves dozens of rows. */
const EntryRow = memo(function EntryLine({
  entry,
  index,
  chosen,
  tabbable,
  onFocus,
  onChoose,
  columns,
  requests,
  editing,
  renderActions,
}: EntryRowProps): ReactElement {
  const hasColumn = (column: SortColumn): boolean => columns.includes(column);
  const cell = 'h-9 truncate border-b border-line/60 px-2';
  const value: CellValue = {
    namespace: entry.namespace,
    key: entry.key,
    type: entry.type,
    stored: entry.inherited === true ? null : storedContentOf(entry),
    truncated: entry.truncated === true,
  };
  return (
    <tr
      data-row={index}
      aria-rowindex={index + 2}
      className={cx('relative', chosen === true ? 'bg-accent-wash' : 'focus-within:bg-ink/5 hover:bg-ink/4')}
    >
      {chosen === null ? null : entry.inherited === true ? (
        <td className={cell}>
          <span className="sr-only">Inherited</span>
        </td>
      ) : (
        <SelectCell
          label={`Select ${entry.key}`}
          checked={chosen}
          tabIndex={tabbable ? 0 : -1}
          onFocus={() => onFocus(index)}
          onChange={(on, range) => onChoose(index, on, range)}
        />
      )}
      <td className={cx(cell, cellStyles.key)} title={[entry.key, entry.description ?? []].flat().join('\n')}>
        {/* The link covers its row, so that the whole row can be clicked. */}
        <RowLink
          href={paths.entry(entry.namespace, entry.key)}
          data-main
          tabIndex={tabbable ? 0 : -1}
          onFocus={() => onFocus(index)}
          aria-label={entry.key}
          className="flex min-h-6 items-center font-mono text-xs text-ink-soft after:absolute after:inset-0 focus-visible:outline-none focus-visible:after:rounded-sm focus-visible:after:outline-2 focus-visible:after:-outline-offset-2 focus-visible:after:outline-accent"
        >
          <LongName name={entry.key} />
        </RowLink>
      </td>
      {hasColumn('value') ? (
        <td className={cx(cell, cellStyles.value)}>
          <span className="flex @container/cell items-center gap-2">
            <ValueCell cell={value} name={entry.key} tabIndex={tabbable ? 0 : -1} editing={editing} />
            <PendingChange requests={requests} entryKey={entry.key} tabIndex={tabbable ? 0 : -1} />
          </span>
        </td>
      ) : null}
      {hasColumn('type') ? (
        <td className={cx(cell, cellStyles.type)}>
          <TypeTag type={entry.type} />
        </td>
      ) : null}
      {hasColumn('updatedAt') ? (
        <td className={cx(cell, 'tnum text-ink-soft', cellStyles.updatedAt)}>
          <Ago time={entry.updatedAt} />
        </td>
      ) : null}
      {hasColumn('updatedBy') ? (
        <td className={cx(cell, 'text-ink-soft', cellStyles.updatedBy)} title={entry.updatedBy}>
          {entry.updatedBy}
        </td>
      ) : null}
      {hasColumn('revision') ? (
        <td className={cx(cell, 'tnum text-ink-soft', cellStyles.revision)}>{formatNumber(entry.revision)}</td>
      ) : null}
      <td className="border-b border-line/60">{renderActions(value, tabbable ? 0 : -1)}</td>
    </tr>
  );
});

/** A link that does less work than the router's own link when it appears. Each step of a scroll adds dozens of them. */
function RowLink({ href, ...rest }: ComponentProps<'a'> & { readonly href: string; readonly 'data-main'?: boolean }): ReactElement {
  const router = useRouter();
  return (
    // oxlint-disable-next-line jsx-a11y/anchor-has-content -- `rest` contains its content
    <a
      href={href}
      onClick={(event) => {
        // The browser handles clicks that open a new tab or start a download.
        if (event.button !== 0 || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
        event.preventDefault();
        router.push(href);
      }}
      {...rest}
    />
  );
}

/** Placeholder that is shown while the table is loading. */
export function EntriesTableSkeleton(): ReactElement {
  return (
    <div className="min-h-0 flex-1 overflow-hidden" aria-hidden>
      <div className="h-8 border-b bg-sunken" />
      {skeletonWidths.map((width, at) => (
        <div key={at} className="flex h-9 items-center gap-6 border-b border-line/60 px-4">
          <span className={cx('skeleton h-3', width)} />
          <span className="skeleton ml-auto h-3 w-14" />
          <span className="skeleton h-3 w-20 max-sm:hidden" />
        </div>
      ))}
    </div>
  );
}

const skeletonWidths = ['w-40', 'w-56', 'w-32', 'w-64', 'w-48', 'w-36', 'w-52', 'w-44', 'w-60', 'w-40'] as const;
