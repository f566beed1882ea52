'use client';

import { keepPreviousData, useQueries, useQuery } from '@tanstack/react-query';
import { type ComponentType, type ReactElement, useDeferredValue, useState } from 'react';
import { nameFilter } from '../../../lib/contract/name-order.ts';
import { byRelevance } from '../../../lib/contract/name-rank.ts';
import { leafOf } from '../../../lib/contract/stages.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { useRecentServices } from '../../shell/navigation/recent-services.ts';
import { paths } from '../../shell/paths.ts';
import { ReadNotices } from '../../shell/reads/read-notices.tsx';
import { readState } from '../../shell/reads/read-state.ts';
import { FilterInput } from '../../ui/field.tsx';
import { pluralize } from '../../ui/format.ts';
import { Link } from '../../ui/link.tsx';
import { ShowMore } from '../../ui/list-filter.tsx';
import { Panel } from '../../ui/page.tsx';
import { Ago } from '../../ui/time.tsx';
import { type ReaderTotal, readerTotalsQuery } from '../../watch/queries.ts';
import { useCapabilities } from '../review/use-capabilities.ts';
import { type ServiceRow, rowAt, serviceQuery, servicesIn, servicesQuery } from './service-list.ts';

const ENVIRONMENTS_MAX = 6;

export interface ActivityProps {
  /** Shows what is going on in a service. */
  readonly Activity?: ComponentType<Pick<ServiceRow, 'path' | 'namespaces'>> | undefined;
}

/** Returns the rows of some services, without those that the user can no longer read. A row that is not `known` is read on its own. */
function useRows(services: readonly string[], known: readonly ServiceRow[] = [], search = ''): readonly ServiceRow[] {
  const { api } = useConsole();
  const byPath = new Map(known.map((row) => [row.path, row]));
  const others = services.filter((service) => !byPath.has(service));
  const lists = useQueries({ queries: others.map((service) => serviceQuery(api, service)) });
  return services.flatMap((service) => {
    const items = lists[others.indexOf(service)]?.data?.data.items;
    return byPath.get(service) ?? (items?.length === 0 ? [] : rowAt(service, items ?? [], search));
  });
}

/** The services in a folder. If they fill more than a page, they have a filter. */
export function ServiceList({ folder, Activity }: ActivityProps & { readonly folder: string }): ReactElement {
  const { api } = useConsole();
  const [{ filter, pages }, setView] = useState({ filter: '', pages: 1 });
  const search = useDeferredValue(filter.trim());
  const isLong = servicesIn(useQuery(servicesQuery(api, folder)).data?.data).hasMore || filter !== '';
  const capabilities = useCapabilities();
  const options = servicesQuery(api, folder, { search, pages, capabilities });
  const list = useQuery({ ...options, placeholderData: keepPreviousData });
  // Until its response is there, another filter shows the rows of the previous one.
  const [shown, setShown] = useState({ search, pages });
  if (!list.isPlaceholderData && (shown.search !== search || shown.pages !== pages)) setShown({ search, pages });
  const { paths: services, complete, hasMore } = servicesIn(list.data?.data, { ...shown, capabilities });
  const recent = useRecentServices();
  // The node does not know the recent services, so they may lie beyond the page.
  const matching = shown.search === '' ? [] : recent.filter(nameFilter(shown.search));
  const listed = new Set([...services, ...matching.filter((service) => folder === '' || service.startsWith(`${folder}/`))]);
  const rows = useRows([...listed].toSorted(byRelevance(shown.search, recent)), complete, shown.search);
  const field = (
    <FilterInput
      label="Filter services"
      value={filter}
      onChange={(event) => setView({ filter: event.target.value, pages: 1 })}
      className="w-48 sm:w-64"
    />
  );
  return (
    <Panel title={isLong ? 'All services' : 'Services'} flush actions={isLong ? field : undefined}>
      {search !== '' || pages > 1 ? <ReadNotices state={readState(list, null)} queryKey={options.queryKey} className="m-3" /> : null}
      <Rows label="Services" rows={rows} Activity={Activity} />
      {search !== '' && rows.length === 0 && list.isSuccess && !list.isPlaceholderData ? (
        <p className="px-4 py-3 text-sm text-ink-soft">No service matches “{search}”.</p>
      ) : null}
      <ShowMore
        key={search}
        label="Show more services"
        isLoading={list.isPlaceholderData}
        load={hasMore ? () => setView({ filter, pages: pages * 2 }) : null}
      />
    </Panel>
  );
}

/** The services that the user has last opened. */
export function RecentServiceList({ Activity }: ActivityProps): ReactElement | null {
  const rows = useRows(useRecentServices());
  return rows.length === 0 ? null : (
    <Panel title="Recent services" flush className="mb-4">
      <Rows label="Recent services" rows={rows} Activity={Activity} />
    </Panel>
  );
}

function Rows({ label, rows, Activity }: ActivityProps & { readonly label: string; readonly rows: readonly ServiceRow[] }): ReactElement {
  const { api } = useConsole();
  const isLoaded = rows.length > 0 && rows.every(({ namespaces }) => namespaces.length > 0);
  const enabled = useCapabilities().hasReaderTotals === true && isLoaded;
  const sets = rows.map(({ namespaces }) => namespaces);
  const { data, isError } = useQuery({ ...readerTotalsQuery(api, sets), enabled });
  return (
    <ul aria-label={label} className="@container divide-y">
      {rows.map((row, at) => (
        <Row key={row.path} row={row} readers={isError ? undefined : data?.[at]} Activity={Activity} />
      ))}
    </ul>
  );
}

/** Returns null if nothing is known about the clients. */
function instancesText({ count, isPartial }: ReaderTotal): string | null {
  if (count === 0) return isPartial ? null : 'No instances';
  return `${isPartial ? 'At least ' : ''}${pluralize(count, 'instance', 'instances')}`;
}

function Row({
  row,
  readers,
  Activity,
}: ActivityProps & { readonly row: ServiceRow; readonly readers: ReaderTotal | undefined }): ReactElement {
  const { path, namespaces, environments, description, changedAt } = row;
  return (
    <li className="relative flex flex-wrap items-center gap-x-3 gap-y-1 px-4 py-2 text-xs text-ink-soft hover:bg-ink/4 @2xl:grid @2xl:grid-cols-[minmax(0,1fr)_7.5rem_5.5rem_11rem]">
      <div className="flex min-w-0 basis-full flex-wrap items-center gap-x-2 gap-y-0.5">
        <Link
          href={namespaces.length > 0 && environments.length === 0 ? paths.namespace(path) : paths.service(path)}
          className="truncate text-sm font-medium text-ink after:absolute after:inset-0"
        >
          {path}
        </Link>
        {Activity === undefined ? null : <Activity path={path} namespaces={namespaces} />}
        {description === '' ? null : <p className="basis-full truncate">{description}</p>}
      </div>
      <span className="tnum">
        {changedAt === undefined ? null : (
          <>
            Changed <Ago time={changedAt} />
          </>
        )}
      </span>
      <span className="tnum">{readers && instancesText(readers)}</span>
      <div className="flex min-w-0 flex-wrap gap-1 empty:hidden @max-lg:basis-full @lg:@max-2xl:ml-auto">
        {environments.slice(0, ENVIRONMENTS_MAX).map((namespace) => (
          <Link
            key={namespace}
            href={paths.namespace(namespace)}
            className="relative truncate rounded-md border bg-surface px-2 leading-6 font-medium text-ink hover:border-line-strong"
          >
            {leafOf(namespace)}
          </Link>
        ))}
      </div>
    </li>
  );
}
