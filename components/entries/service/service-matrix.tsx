'use client';

import { useQuery } from '@tanstack/react-query';
import { Columns3 } from 'lucide-react';
import { type ComponentType, type ReactElement, useEffect, useState } from 'react';
import { useAddress } from '../../shell/navigation/use-address.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { ReadNotices } from '../../shell/reads/read-notices.tsx';
import { readState } from '../../shell/reads/read-state.ts';
import { useDebouncedAddress } from '../../shell/navigation/use-debounced-address.ts';
import { useRoleCheck } from '../../shell/permissions.ts';
import { EmptyState } from '../../ui/empty-state.tsx';
import { leafOf } from '../../../lib/contract/stages.ts';
import { paths } from '../../shell/paths.ts';
import { formatNumber, pluralize } from '../../ui/format.ts';
import { MatrixTable } from './matrix-table.tsx';
import { Button } from '../../ui/button.tsx';
import { cx } from '../../ui/cx.ts';
import { NativeSelect } from '../../ui/field.tsx';
import { CheckField, Options } from '../../ui/form-fields.tsx';
import type { MenuPart } from '../../ui/menu-parts.ts';
import { Menu } from '../../ui/menu.tsx';
import { SkeletonLines } from '../../ui/skeleton.tsx';
import { type Matrix, matrixQuery } from '../queries/matrix.ts';
import { ClientsLink } from '../../watch/clients-link.tsx';
import { RowMenu } from '../table/row-menu.tsx';
import { useCellEditing } from '../table/use-cell-editing.tsx';
import { VersionLine } from '../version-line.tsx';
import type { EntryAction } from '../actions/action-dialog.tsx';
import { InheritedNotices, InheritedProvider, useInheritedIn } from '../../inheritance/inherited.tsx';
import { POLL_MS } from '../../inheritance/queries.ts';
import { isProductionIn, usePolicies } from '../../policies/environment.tsx';
import { KeyFilter, NewKeyButton } from '../table/toolbar.tsx';

/** Limit of the compare endpoint. */
const COLUMNS_MAX = 6;
/** Pause in scrolling before other rows are requested. */
const SCROLL_DEBOUNCE_MS = 60;

export interface ServiceMatrixProps {
  readonly service: string;
  readonly environments: readonly string[];
  /** Shows the open change requests of the environments. */
  readonly RequestsBar: ComponentType<{ readonly namespaces: readonly string[]; readonly service: string }>;
  readonly onAction: (action: EntryAction) => void;
}

/** Returns the first row to load, which follows the requested one once scrolling pauses. */
function useOffset(filterKey: string): readonly [offset: number, request: (offset: number) => void] {
  const [requestedOffset, setRequestedOffset] = useState(0);
  const [offset, setOffset] = useState(0);
  // Another filter starts at the top. At the earlier offset, it may have no rows.
  const [offsetFilterKey, setOffsetFilterKey] = useState(filterKey);
  if (offsetFilterKey !== filterKey) {
    setOffsetFilterKey(filterKey);
    setRequestedOffset(0);
    setOffset(0);
  }
  useEffect(() => {
    const timer = setTimeout(() => setOffset(requestedOffset), SCROLL_DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [requestedOffset]);
  return [offset, setRequestedOffset];
}

/** The keys of a service across its environments. Filters and columns are part of the URL. */
export function ServiceMatrix({ service, environments, RequestsBar, onAction }: ServiceMatrixProps): ReactElement {
  const { api } = useConsole();
  const may = useRoleCheck();
  const { query: address, write } = useAddress();
  const setParam = (field: string, value: string): void => {
    const fields = new URLSearchParams(location.search);
    if (value === '') fields.delete(field);
    else fields.set(field, value);
    write(`${paths.service(service)}${fields.size === 0 ? '' : '?'}${fields.toString()}`);
  };
  const search = address.get('filter') ?? '';
  const differences = address.get('show') === 'differences';
  const [filter, setFilter] = useState(search);
  useDebouncedAddress(filter.trim(), search, (typed) => setParam('filter', typed));
  const requestedColumns = environments.filter((namespace) => address.get('columns')?.split(',').includes(leafOf(namespace)));
  const columns = (requestedColumns.length === 0 ? environments : requestedColumns).slice(-COLUMNS_MAX);
  const phoneColumn = columns.find((namespace) => leafOf(namespace) === address.get('environment')) ?? columns.at(-1);
  const showOnPhone = (name: string): void => {
    const names = columns.map(leafOf);
    if (!names.includes(name)) setParam('columns', [...names, name].slice(-COLUMNS_MAX).join(','));
    setParam('environment', name);
  };
  const writable = environments.filter((namespace) => may('editor', namespace));

  const filterKey = `${differences} ${search}`;
  const [offset, setRequestedOffset] = useOffset(filterKey);
  const inherited = useInheritedIn(columns);
  const policies = usePolicies(environments);
  const isLinked = columns.some((namespace) => policies.get(namespace)?.inherits !== undefined);
  const options = matrixQuery(api, columns, { search, differences, offset, inherited: isLinked || undefined });
  const polling = inherited.hasHiddenSource === true ? { refetchInterval: POLL_MS } : {};
  // `keepPreviousData` would keep a copy of the previous rows, which lacks later saves.
  const query = useQuery({
    ...options,
    ...polling,
    enabled: policies.isLoaded || policies.hasFailed,
    placeholderData: (previous) => previous,
  });
  const matrix = query.data;
  const { editing, hasEdits, controls } = useCellEditing(environments);
  return (
    <InheritedProvider value={inherited}>
      <div className="flex min-h-13 shrink-0 flex-wrap items-center gap-x-2 gap-y-1 border-b px-4 pt-1.5 pb-1 sm:gap-x-3 sm:gap-y-2 sm:py-2">
        <KeyFilter
          isApplied={filter.trim() === search && matrix !== undefined && !query.isPlaceholderData}
          value={filter}
          maxLength={256}
          onChange={(event) => setFilter(event.target.value)}
          className="w-56 max-sm:flex-[1_1_5rem]"
        />
        <PhoneColumn columns={environments} shown={phoneColumn} onChange={showOnPhone} />
        <div className="flex flex-wrap items-center gap-x-3 max-sm:order-last max-sm:basis-full">
          <CheckField checked={differences} onChange={(on) => setParam('show', on ? 'differences' : '')}>
            Only differences
          </CheckField>
          {matrix === undefined ? null : <Counts comparison={matrix.data} />}
        </div>
        <span className="ml-auto flex gap-1 sm:gap-2">
          <ColumnsMenu environments={environments} columns={columns} onChange={(next) => setParam('columns', next.map(leafOf).join(','))} />
          {writable.length === 0 ? null : (
            <NewKeyButton hasEdits={hasEdits} onClick={() => onAction({ kind: 'new-key', environments: writable })} />
          )}
        </span>
      </div>
      <ReadNotices state={readState(query, null)} queryKey={options.queryKey} className="px-4 py-3" />
      <InheritedNotices table={readState(query, null)} />
      {matrix === undefined ? (
        <div className="flex-1 p-4">{query.isError ? null : <SkeletonLines lines={8} />}</div>
      ) : matrix.data.total > 0 ? (
        <MatrixTable
          key={filterKey}
          service={service}
          environments={environments}
          matrix={matrix}
          phoneColumn={phoneColumn}
          editing={editing}
          canWrite={(namespace) => may('editor', namespace)}
          onOffset={setRequestedOffset}
          renderActions={(key, cells, tabIndex) => (
            <RowMenu path={service} entryKey={key} cells={cells} environments={environments} tabIndex={tabIndex} onAction={onAction} />
          )}
        />
      ) : search !== '' || differences ? (
        <EmptyState title="No matching keys" lead="" />
      ) : (
        <EmptyState title="No keys yet" lead="Add a key to every environment at once with New key." />
      )}
      <RequestsBar namespaces={environments} service={service} />
      {controls}
      <VersionLine read={matrix?.meta} namespaces={columns}>
        <span className="flex flex-wrap gap-x-4">
          {columns.map((namespace) => (
            <ClientsLink key={namespace} namespace={namespace} version={matrix?.meta.token ?? undefined} named />
          ))}
        </span>
      </VersionLine>
    </InheritedProvider>
  );
}

/** Chooses the one environment that fits on a phone. */
function PhoneColumn({
  columns,
  shown = '',
  onChange,
}: {
  readonly columns: readonly string[];
  readonly shown: string | undefined;
  readonly onChange: (name: string) => void;
}): ReactElement {
  return (
    <NativeSelect
      aria-label="Shown column"
      value={leafOf(shown)}
      onChange={({ target }) => onChange(target.value)}
      className="w-28 sm:hidden"
    >
      <Options values={columns.map(leafOf)} />
    </NativeSelect>
  );
}

/** It warns only of values that are required, or that production lacks. */
function Counts({ comparison: { namespaces, counts, lacking } }: { readonly comparison: Matrix['data'] }): ReactElement {
  const { missing, type, different, same, own, unknown = 0 } = counts;
  const policies = usePolicies(namespaces);
  const needed = lacking.reduce(
    (sum, { keys, required }, at) => sum + (isProductionIn(policies, namespaces[at] ?? '') ? keys : required),
    0,
  );
  return (
    <output className="tnum text-xs text-ink-faint">
      {pluralize(missing + type + different + same + own + unknown, 'key', 'keys')}
      {type + different === 0 ? null : (
        <span className={cx(missing > 0 && 'max-sm:hidden')}> · {formatNumber(type + different)} different</span>
      )}
      {missing === 0 || needed > 0 ? null : ` · ${formatNumber(missing)} not set everywhere`}
      {needed === 0 ? null : (
        <>
          {' '}
          · <span className="font-medium text-warn">{pluralize(needed, 'missing value', 'missing values')}</span>
        </>
      )}
    </output>
  );
}

function ColumnsMenu({
  environments,
  columns,
  onChange,
}: {
  readonly environments: readonly string[];
  readonly columns: readonly string[];
  readonly onChange: (columns: readonly string[]) => void;
}): ReactElement {
  const parts = environments.map((namespace): MenuPart => ({
    kind: 'toggle',
    label: leafOf(namespace),
    checked: columns.includes(namespace),
    onToggle: (on) => onChange(on ? [...columns, namespace].slice(-COLUMNS_MAX) : columns.filter((each) => each !== namespace)),
  }));
  if (environments.length > COLUMNS_MAX) parts.unshift({ kind: 'note', title: `Up to ${COLUMNS_MAX} at a time`, lines: [] });
  return (
    <Menu
      parts={parts}
      trigger={
        <Button variant="quiet" className="max-sm:px-2">
          <Columns3 aria-hidden />
          <span className="max-sm:sr-only">Environments</span>
          {columns.length < environments.length ? ` ${columns.length}/${environments.length}` : null}
        </Button>
      }
    />
  );
}
