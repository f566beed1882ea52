'use client';

import { keepPreviousData, useQueries, useQuery } from '@tanstack/react-query';
import { type ComponentType, type ReactElement, useDeferredValue, useState } from 'react';
import { environmentsOf, leafOf } from '../../../lib/contract/stages.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { useRecentServices } from '../../shell/navigation/recent-services.ts';
import { paths } from '../../shell/paths.ts';
import { type ListedNamespace, namespacesQuery, selectionAt } from '../../shell/queries/namespace-lists.ts';
import { ReadNotices } from '../../shell/reads/read-notices.tsx';
import { readState } from '../../shell/reads/read-state.ts';
import { buttonStyle } from '../../ui/button.tsx';
import { cx } from '../../ui/cx.ts';
import { FilterInput } from '../../ui/field.tsx';
import { Link } from '../../ui/link.tsx';
import { ShowMore } from '../../ui/list-filter.tsx';
import { servicesIn, servicesSelection } from './service-list.ts';

const ENVIRONMENTS_MAX = 6;
const GRID = 'grid grid-cols-1 gap-3 sm:grid-cols-2 xl:grid-cols-3';

export interface ActivityProps {
  /** Shows what is going on in a service. */
  readonly Activity?: ComponentType<{ readonly service: string }> | undefined;
}

/** Cards for the services in a folder. If they fill more than a page, they have a filter. */
export function ServiceCards({ folder, Activity }: ActivityProps & { readonly folder: string }): ReactElement {
  const { api } = useConsole();
  const [{ filter, pages }, setView] = useState({ filter: '', pages: 1 });
  const search = useDeferredValue(filter.trim());
  const isLong = servicesIn(useQuery(namespacesQuery(api, servicesSelection(folder))).data?.data).hasMore || filter !== '';
  const options = namespacesQuery(api, servicesSelection(folder, search, pages));
  const list = useQuery({ ...options, placeholderData: keepPreviousData });
  const { services, hasMore } = servicesIn(list.data?.data, pages);
  return (
    <>
      {isLong ? (
        <div className="mb-2 flex items-center justify-between gap-3">
          <h2 className="shrink-0 text-sm font-semibold">All services</h2>
          <div className="w-64 min-w-0">
            <FilterInput label="Filter services" value={filter} onChange={(event) => setView({ filter: event.target.value, pages: 1 })} />
          </div>
        </div>
      ) : null}
      {search !== '' || pages > 1 ? <ReadNotices state={readState(list, null)} queryKey={options.queryKey} className="mb-3" /> : null}
      <ul aria-label="Services" className={GRID}>
        {services.map((service) => (
          <ServiceCard key={service} service={service} namespaces={list.data?.data.items ?? []} Activity={Activity} />
        ))}
      </ul>
      {search !== '' && services.length === 0 && list.isSuccess && !list.isPlaceholderData ? (
        <p className="py-3 text-sm text-ink-soft">No service matches “{search}”.</p>
      ) : null}
      <ShowMore
        key={search}
        label="Show more services"
        isLoading={list.isPlaceholderData}
        load={hasMore ? () => setView({ filter, pages: pages * 2 }) : null}
      />
    </>
  );
}

/** Cards for the services that the user has last opened, and can still read. */
export function RecentServiceCards({ Activity }: ActivityProps): ReactElement | null {
  const { api } = useConsole();
  const recent = useRecentServices();
  const lists = useQueries({ queries: recent.map((service) => namespacesQuery(api, selectionAt(service))) });
  const cards = recent.flatMap((service, at) => {
    const items = lists[at]?.data?.data.items;
    return items?.length === 0 ? [] : [<ServiceCard key={service} service={service} namespaces={items ?? []} Activity={Activity} />];
  });
  return cards.length === 0 ? null : (
    <>
      <h2 className="mb-2 text-sm font-semibold">Recent services</h2>
      <ul aria-label="Recent services" className={cx(GRID, 'mb-6')}>
        {cards}
      </ul>
    </>
  );
}

interface ServiceCardProps extends ActivityProps {
  readonly service: string;
  readonly namespaces: readonly ListedNamespace[];
}

function ServiceCard({ service, namespaces, Activity }: ServiceCardProps): ReactElement {
  const names = namespaces.map(({ namespace }) => namespace);
  const environments = environmentsOf(service, names);
  return (
    <li className="relative flex flex-col gap-1 rounded-lg border bg-surface p-3.5 shadow-card hover:border-line-strong">
      <Link
        href={environments.length === 0 ? paths.namespace(service) : paths.service(service)}
        className="truncate text-base font-medium after:absolute after:inset-0"
      >
        {service}
      </Link>
      <p className="truncate text-sm text-ink-soft">
        {namespaces.find(({ namespace }) => namespace === (environments.at(-1) ?? service))?.description}
      </p>
      {Activity === undefined ? null : <Activity service={service} />}
      <div className="mt-auto flex flex-wrap gap-1.5 pt-2">
        {environments.slice(0, ENVIRONMENTS_MAX).map((namespace) => (
          <Link key={namespace} href={paths.namespace(namespace)} className={cx(buttonStyle({ size: 'sm' }), 'relative max-w-full')}>
            <span className="truncate">{leafOf(namespace)}</span>
          </Link>
        ))}
      </div>
    </li>
  );
}
