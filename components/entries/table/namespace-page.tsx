'use client';

import { useSearchParams } from 'next/navigation';
import { type UseInfiniteQueryResult, useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Columns3 } from 'lucide-react';
import { type ReactElement, type ReactNode, Suspense, useCallback, useDeferredValue, useEffect, useMemo, useState } from 'react';
import { useConsole } from '../../shell/console-provider.tsx';
import { ReadNotices } from '../../shell/reads/read-notices.tsx';
import { type FirstFailure, readState } from '../../shell/reads/read-state.ts';
import { useHasRole } from '../../shell/permissions.ts';
import { formatNumber, pluralize } from '../../ui/format.ts';
import { EntriesTable, type EntriesTableProps, EntriesTableSkeleton, type SelectAllState } from './entries-table.tsx';
import type { Selection } from '../../ui/row-keys.ts';
import type { NoEntriesProps } from './no-entries.tsx';
import { COLUMN_LABELS, OPTIONAL_COLUMNS, type TableView, viewFrom, viewQuery } from './table-view.ts';
import type { CellValue } from './cell.ts';
import { Button } from '../../ui/button.tsx';
import { cx } from '../../ui/cx.ts';
import { Menu } from '../../ui/menu.tsx';
import { type ListedEntry, entriesQuery, toListedEntry } from '../queries/entries.ts';
import { namespaceQuery } from '../../shell/queries/namespaces.ts';
import { PathHeader } from '../path-header.tsx';
import { RowMenu } from './row-menu.tsx';
import { useCellEditing } from './use-cell-editing.tsx';
import { useActionDialog } from '../actions/use-action-dialog.tsx';
import { VersionLine } from '../version-line.tsx';
import { inKeyOrder } from '../../../lib/contract/inheritance.ts';
import { incrementalFilter } from '../../../lib/kernel/incremental-filter.ts';
import { type Inherited, InheritedNotices, InheritedProvider, useInheritedIn } from '../../inheritance/inherited.tsx';
import { usePolicies } from '../../policies/environment.tsx';
import { useHydrated } from '../../ui/use-hydrated.ts';
import { lazyPart, optionalPart } from '../../ui/lazy-part.ts';
import { SecretsAmong } from '../../policies/secret-masking.tsx';
import { KeyFilter, NewKeyButton } from './toolbar.tsx';
import type { SelectionBarProps } from './selection-bar.tsx';
import { useDebouncedAddress } from '../../shell/navigation/use-debounced-address.ts';
import { ReadOnlyLock } from './read-only-lock.tsx';
import { useDeletion } from '../deleted-namespace.tsx';

const SelectionBar = optionalPart(async () => (await import('./selection-bar.tsx')).SelectionBar);

/** Number of selected entries, and actions on them. The actions are loaded with the first selection. */
function SelectedEntries(props: SelectionBarProps): ReactElement {
  return (
    <Suspense fallback={<output className="tnum text-sm font-medium text-accent">{formatNumber(props.count)} selected</output>}>
      <SelectionBar {...props} />
    </Suspense>
  );
}

const LinksBar = lazyPart(async () => (await import('../../inheritance/reach.tsx')).LinksBar);
const NoEntries = lazyPart(async () => (await import('./no-entries.tsx')).NoEntries);
const MissingNamespace = lazyPart(async () => (await import('./no-entries.tsx')).MissingNamespace);

const NO_ENTRIES: readonly ListedEntry[] = [];

export interface NamespacePageProps {
  readonly namespace: string;
  readonly entriesFailure: FirstFailure | null;
  readonly requestsBar: ReactNode;
}

/** Page with the entries of a namespace. */
export function NamespacePage({ namespace, entriesFailure, requestsBar }: NamespacePageProps): ReactElement {
  const { api } = useConsole();
  const details = useQuery(namespaceQuery(api, namespace));
  const list = useInfiniteQuery(entriesQuery(api, namespace));
  const { view, change } = useTableView();
  const deferredFilter = useDeferredValue(view.filter.trim().toLowerCase());

  // `concat` copies whole pages, which is many times faster than `flatMap`.
  const loaded = useMemo(() => NO_ENTRIES.concat(...(list.data?.pages.map(({ data }) => data.items) ?? [])), [list.data]);
  const inherited = useInheritedIn([namespace]);
  const sourceEntries = list.data !== undefined && !list.hasNextPage ? inherited.entries : null;
  const allEntries = useMemo(() => withInherited(namespace, loaded, sourceEntries), [namespace, loaded, sourceEntries]);
  const entries = useFiltered(allEntries, deferredFilter);
  const { inherits, sharedWith } = usePolicies([namespace]).get(namespace) ?? {};
  const state = readState(list, entriesFailure);
  const isMissing = state.failure?.code === 'namespace-not-found';
  const canWrite = useHasRole('editor', namespace);

  // Filtering, sorting and resolving need every key, so the whole list is loaded for them.
  const { loadMore, selectAll } = useNextPage(list, deferredFilter !== '' || view.sorting !== null || inherited.entries.size > 0);

  const { selection, clear } = useSelection();
  const chosen = useMemo(
    () => (selection.chosen.size === 0 ? NO_ENTRIES : loaded.filter(({ key }) => selection.chosen.has(key))),
    [loaded, selection.chosen],
  );
  const firstChosen = chosen[0];
  const [openAction, dialog] = useActionDialog(namespace, clear);
  const { editing, hasEdits, controls } = useCellEditing([namespace]);
  const renderActions = useCallback(
    (cell: CellValue, tabIndex: number) => (
      <RowMenu path={cell.namespace} entryKey={cell.key} cells={[cell]} tabIndex={tabIndex} onAction={openAction} />
    ),
    [openAction],
  );
  const total = Math.max(details.data?.data.entries ?? 0, allEntries.length);
  return (
    <InheritedProvider value={inherited}>
      <PathHeader path={namespace} current="Keys" />
      <Suspense>{(inherits ?? sharedWith) === undefined ? null : <LinksBar namespace={namespace} />}</Suspense>
      <div className="flex flex-wrap items-center gap-x-3 gap-y-2 border-b px-4 py-1.5 sm:min-h-13 sm:py-2">
        <KeyFilter
          isApplied={deferredFilter === view.filter.trim().toLowerCase()}
          value={view.filter}
          onChange={(event) => change({ filter: event.target.value })}
          className={cx('w-56 max-sm:flex-[1_1_6rem]', firstChosen !== undefined && 'max-sm:hidden')}
        />
        {firstChosen === undefined ? (
          <TableControls
            summary={list.data === undefined ? null : countText(deferredFilter, entries.length, total)}
            loading={selectAll.isWaiting || (deferredFilter !== '' && list.hasNextPage) ? loaded.length : null}
            view={view}
            onView={change}
            namespace={namespace}
            newKey={<NewKeyButton hasEdits={hasEdits} onClick={() => openAction({ kind: 'new-key', environments: [namespace] })} />}
          />
        ) : (
          <SelectedEntries
            count={chosen.length}
            onCopy={() => openAction({ kind: 'copy', key: firstChosen.key })}
            onRename={() => openAction({ kind: 'rename', key: firstChosen.key })}
            onExport={() => openAction({ kind: 'export', only: selection.chosen, count: chosen.length })}
            onDelete={() => openAction({ kind: 'delete', entries: chosen })}
            onClear={clear}
          />
        )}
      </div>
      {isMissing ? null : <ReadNotices className="px-4 py-3" state={state} queryKey={entriesQuery(api, namespace).queryKey} />}
      <InheritedNotices table={state} />
      {list.data !== undefined ? (
        <SecretsAmong entries={allEntries}>
          <Entries
            namespace={namespace}
            entries={entries}
            filter={deferredFilter}
            columns={view.columns}
            sorting={view.sorting}
            onSort={(sorting) => change({ sorting })}
            editing={canWrite ? editing : undefined}
            renderActions={renderActions}
            canWrite={canWrite}
            selection={canWrite ? selection : undefined}
            onImport={() => openAction({ kind: 'import' })}
            onNearEnd={loadMore}
            selectAll={selectAll}
            onClear={() => change({ filter: '' })}
          />
        </SecretsAmong>
      ) : isMissing ? (
        <Suspense>
          <MissingNamespace namespace={namespace} />
        </Suspense>
      ) : state.failure === null ? (
        <EntriesTableSkeleton />
      ) : null}
      {requestsBar}
      {controls}
      {dialog}
      <VersionLine read={list.data?.pages[0]?.meta} namespaces={[namespace]} />
    </InheritedProvider>
  );
}

function withInherited(
  namespace: string,
  ownEntries: readonly ListedEntry[],
  inherited: Inherited['entries'] | null,
): readonly ListedEntry[] {
  if (inherited === null || inherited.size === 0) return ownEntries;
  const sourceEntries = Array.from(inherited.values(), (entry): ListedEntry => ({ ...toListedEntry(entry), namespace, inherited: true }));
  return inKeyOrder(new Map([...sourceEntries, ...ownEntries].map((entry) => [entry.key, entry])).values());
}

interface TableControlsProps {
  /** Text with the number of all entries, or of those that are shown. */
  readonly summary: string | null;
  /** Number of entries that are loaded, if a filter or a selection is waiting for the rest; null otherwise. */
  readonly loading: number | null;
  readonly namespace: string;
  readonly newKey: ReactNode;
  readonly view: TableView;
  readonly onView: (part: Partial<TableView>) => void;
}

/** Right half of the bar if no entry is selected. */
function TableControls({ summary, loading, namespace, newKey, view: { columns }, onView }: TableControlsProps): ReactElement {
  const isDeleted = useDeletion(namespace) !== null;
  return (
    <>
      <output className="tnum text-xs text-ink-faint">
        {summary}
        {loading === null ? null : ` · ${formatNumber(loading)} loaded so far`}
      </output>
      <span className="ml-auto" />
      <Menu
        parts={OPTIONAL_COLUMNS.map((column) => ({
          kind: 'toggle',
          label: COLUMN_LABELS[column],
          checked: columns.includes(column),
          onToggle: (on) => onView({ columns: OPTIONAL_COLUMNS.filter((each) => (each === column ? on : columns.includes(each))) }),
        }))}
        trigger={
          <Button variant="quiet" className="max-sm:hidden">
            <Columns3 aria-hidden />
            Columns
          </Button>
        }
      />
      {useHasRole('editor', namespace) ? !isDeleted && newKey : <ReadOnlyLock namespace={namespace} />}
    </>
  );
}

/** The table of entries, or the reason why there is none. */
function Entries({ filter, canWrite, onImport, onClear, ...table }: EntriesTableProps & NoEntriesProps): ReactElement | null {
  const isHydrated = useHydrated();
  if (table.entries.length > 0) return <EntriesTable {...table} />;
  // Rendered on the server, its buttons would ignore clicks until their code has loaded.
  if (!isHydrated) return null;
  return (
    <Suspense>
      <NoEntries filter={filter} canWrite={canWrite} onImport={onImport} onClear={onClear} />
    </Suspense>
  );
}

function countText(filter: string, shown: number, total: number): string {
  return filter === '' || shown === total
    ? pluralize(total, 'key', 'keys')
    : `${formatNumber(shown)} of ${pluralize(total, 'key', 'keys')}`;
}

function useFiltered(entries: readonly ListedEntry[], filter: string): readonly ListedEntry[] {
  const filterKeys = useMemo(() => incrementalFilter(({ key }: ListedEntry) => key.toLowerCase().includes(filter)), [filter]);
  return useMemo(() => filterKeys(entries), [filterKeys, entries]);
}

interface Paging {
  readonly loadMore: () => void;
  readonly selectAll: SelectAllState;
}

/** Loads the next page of a list on demand. With `needsAll`, or to select all entries, all pages are loaded, one after the other. */
function useNextPage({ hasNextPage, isFetching, fetchNextPage }: UseInfiniteQueryResult, needsAll: boolean): Paging {
  const [isWaiting, onWait] = useState(false);
  const loadMore = useCallback(() => {
    if (hasNextPage && !isFetching) void fetchNextPage();
  }, [hasNextPage, isFetching, fetchNextPage]);
  useEffect(() => {
    if (needsAll || isWaiting) loadMore();
  }, [needsAll, isWaiting, loadMore]);
  return { loadMore, selectAll: { hasMore: hasNextPage, isWaiting, onWait } };
}

interface SelectionState {
  readonly selection: Selection;
  readonly clear: () => void;
}

/** Remembers which entries of a namespace are selected. */
function useSelection(): SelectionState {
  const [chosen, setChosen] = useState<ReadonlySet<string>>(new Set());
  const clear = useCallback(() => setChosen(new Set()), []);
  const selection = useMemo(
    (): Selection => ({
      chosen,
      onChoose: (keys, on) =>
        setChosen((before) => {
          const next = new Set(before);
          for (const key of keys) {
            if (on) next.add(key);
            else next.delete(key);
          }
          return next;
        }),
    }),
    [chosen],
  );
  return { selection, clear };
}

interface TableViewState {
  readonly view: TableView;
  readonly change: (part: Partial<TableView>) => void;
}

/** Keeps the view of a table in the URL, so that it can be reopened and shared. */
function useTableView(): TableViewState {
  const urlQuery = viewQuery(viewFrom(useSearchParams()));
  const [view, setView] = useState(() => viewFrom(new URLSearchParams(urlQuery)));
  const [lastUrlQuery, setLastUrlQuery] = useState(urlQuery);
  /**
   * Address that was written below, until the router reports it. Any other address from the router is older, and must not replace the view.
   */
  const [pendingQuery, setPendingQuery] = useState<string | null>(null);
  if (urlQuery !== lastUrlQuery) {
    setLastUrlQuery(urlQuery);
    if (pendingQuery === null) setView(viewFrom(new URLSearchParams(urlQuery)));
    else if (pendingQuery === urlQuery) setPendingQuery(null);
  }
  useDebouncedAddress(viewQuery(view), urlQuery, (query) => {
    setPendingQuery(query);
    window.history.replaceState(null, '', `${window.location.pathname}${query}`);
  });
  return { view, change: (part) => setView((before) => ({ ...before, ...part })) };
}
