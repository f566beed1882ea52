'use client';

import { keepPreviousData, useQueries, useQuery } from '@tanstack/react-query';
import { type ReactElement, type ReactNode, useDeferredValue, useState } from 'react';
import { nameFilter } from '../../../lib/contract/name-order.ts';
import { byRelevance } from '../../../lib/contract/name-rank.ts';
import { serviceOf } from '../../../lib/contract/stages.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { useRecentServices } from '../../shell/navigation/recent-services.ts';
import { paths } from '../../shell/paths.ts';
import { useHasMoreOpenRequests, useOpenRequests } from '../../shell/queries/use-open-requests.ts';
import { ReadNotices } from '../../shell/reads/read-notices.tsx';
import { readState } from '../../shell/reads/read-state.ts';
import { FilterInput } from '../../ui/field.tsx';
import { pluralize } from '../../ui/format.ts';
import { Link } from '../../ui/link.tsx';
import { ShowMore } from '../../ui/list-filter.tsx';
import { Panel } from '../../ui/page.tsx';
import { Ago } from '../../ui/time.tsx';
import { EnvironmentTile, useEnvironmentStatus } from './environment-tile.tsx';
import { type ServiceRow, rowAt, serviceQuery, servicesIn, servicesQuery } from './service-list.ts';

const ENVIRONMENTS_MAX = 6;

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
export function ServiceList({ folder }: { readonly folder: string }): ReactElement {
  const { api } = useConsole();
  const [{ filter, pages }, setView] = useState({ filter: '', pages: 1 });
  const search = useDeferredValue(filter.trim());
  const isLong = servicesIn(useQuery(servicesQuery(api, folder)).data?.data).hasMore || filter !== '';
  const options = servicesQuery(api, folder, { search, pages });
  const list = useQuery({ ...options, placeholderData: keepPreviousData });
  // Until its response is there, another filter shows the rows of the previous one.
  const [shown, setShown] = useState({ search, pages });
  if (!list.isPlaceholderData && (shown.search !== search || shown.pages !== pages)) setShown({ search, pages });
  const { paths: services, complete, hasMore } = servicesIn(list.data?.data, shown);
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
      <Rows label="Services" rows={rows} />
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
export function RecentServiceList(): ReactElement | null {
  const rows = useRows(useRecentServices());
  return rows.length === 0 ? null : (
    <Panel title="Recent services" flush className="mb-4">
      <Rows label="Recent services" rows={rows} />
    </Panel>
  );
}

/** The namespaces of a row that get a tile. Production is last, so it stays if there are too many. */
function tilesOf({ path, namespaces, environments }: ServiceRow): readonly string[] {
  return [...(namespaces.includes(path) ? [path] : []), ...environments].slice(-ENVIRONMENTS_MAX);
}

function Rows({ label, rows }: { readonly label: string; readonly rows: readonly ServiceRow[] }): ReactElement {
  const isLoaded = rows.every(({ namespaces }) => namespaces.length > 0);
  const statusOf = useEnvironmentStatus(rows.flatMap(tilesOf), isLoaded);
  const requests = useOpenRequests();
  const atLeast = useHasMoreOpenRequests() ? 'At least ' : '';
  return (
    <ul aria-label={label} className="@container divide-y">
      {rows.map((row) => {
        // A request may propose the first key of an environment.
        const { length } = requests.filter(({ namespace }) => serviceOf(namespace) === row.path || row.namespaces.includes(namespace));
        return (
          <Row key={row.path} row={row} note={length === 0 ? null : atLeast + pluralize(length, 'open request', 'open requests')}>
            {tilesOf(row).map((namespace) => (
              <EnvironmentTile key={namespace} namespace={namespace} status={statusOf(namespace)} />
            ))}
          </Row>
        );
      })}
    </ul>
  );
}

function Row({ row, note, children }: Readonly<{ row: ServiceRow; note: string | null; children: ReactNode }>): ReactElement {
  const { path, namespaces, environments, description, changedAt } = row;
  const hiddenCount = namespaces.length - ENVIRONMENTS_MAX;
  const facts = [note, hiddenCount > 0 ? pluralize(hiddenCount, 'more environment', 'more environments') : null].filter(Boolean);
  return (
    <li className="relative grid grid-cols-1 items-start gap-x-4 gap-y-2 px-4 py-2.5 text-xs hover:bg-ink/4 @2xl:grid-cols-[minmax(0,1fr)_26rem]">
      <div className="tnum min-w-0 text-ink-faint">
        <Link
          href={namespaces.length > 0 && environments.length === 0 ? paths.namespace(path) : paths.service(path)}
          className="block truncate text-sm font-medium text-ink after:absolute after:inset-0"
        >
          {path}
        </Link>
        {description === '' ? null : <p className="truncate text-ink-soft">{description}</p>}
        {changedAt === undefined ? null : (
          <>
            Changed <Ago time={changedAt} />
          </>
        )}
        {[...(changedAt === undefined ? [] : ['']), ...facts].join(' · ')}
      </div>
      <div className="flex flex-wrap items-start gap-1.5 empty:hidden @2xl:justify-end">{children}</div>
    </li>
  );
}
