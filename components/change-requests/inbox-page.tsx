'use client';

import { useInfiniteQuery } from '@tanstack/react-query';
import { useSearchParams } from 'next/navigation';
import { type ReactElement, useEffect } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { readState } from '../shell/reads/read-state.ts';
import { useLoadMore } from '../shell/queries/use-load-more.ts';
import { EmptyState } from '../ui/empty-state.tsx';
import { EnvironmentBadge } from '../policies/environment.tsx';
import { withQueueFirst } from '../rollouts/queues.ts';
import { paths } from '../shell/paths.ts';
import { pluralize } from '../ui/format.ts';
import { RequestBadge } from './request-badge.tsx';
import { WaitNote } from './wait-note.tsx';
import { Ago } from '../ui/time.tsx';
import { LinkTabs } from '../ui/link-tabs.tsx';
import { Link } from '../ui/link.tsx';
import { Page, Panel } from '../ui/page.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { useHydrated } from '../ui/use-hydrated.ts';
import { requestsQuery } from '../shell/queries/requests.ts';
import { NoMatches, ShowMore, useListFilter } from '../ui/list-filter.tsx';
import { nameFilter } from '../../lib/contract/name-order.ts';

const FILTER_LABELS = { waiting: 'Waiting for me', open: 'Open', draft: 'Drafts', published: 'Published', closed: 'Closed' } as const;

const FILTERS = ['waiting', 'open', 'draft', 'published', 'closed'] as const;

/** A filter loads older requests until it has found this many. */
const MATCHES_MIN = 20;

/** The inbox of change requests. */
export function InboxPage(): ReactElement {
  const { api } = useConsole();
  const requestedFilter = useSearchParams().get('show');
  const waitingCount = useInfiniteQuery(requestsQuery(api, 'waiting')).data?.pages[0]?.data.items.length;
  const hydrated = useHydrated();
  const filter = FILTERS.find((each) => each === requestedFilter) ?? (hydrated && waitingCount === 0 ? 'open' : 'waiting');
  const options = requestsQuery(api, filter);
  const list = useInfiniteQuery(options);
  const more = useLoadMore(list, options.queryKey);
  const items = hydrated ? list.data?.pages.flatMap(({ data }) => data.items) : undefined;
  const loaded = items && (filter === 'open' ? withQueueFirst(items) : items);
  const { search, renderField } = useListFilter('Filter requests');
  const matches = nameFilter(search);
  const requests = loaded?.filter(({ title, namespace, number, author }) => matches(`${title} ${namespace} #${number} ${author.name}`));
  const isSearching = search !== '' && list.hasNextPage && !list.isError && (requests?.length ?? 0) < MATCHES_MIN;
  useEffect(() => {
    if (isSearching && !more.isLoading) more.load?.();
  }, [isSearching, more]);
  return (
    <Page
      title="Change requests"
      lead="Proposed changes to namespaces that require approval."
      below={
        <LinkTabs
          label="Change requests"
          className="-mb-3 border-b-0"
          tabs={FILTERS.map((each) => ({
            href: `${paths.requests}?show=${each}`,
            label: FILTER_LABELS[each],
            current: each === filter,
          }))}
        />
      }
    >
      <ReadNotices state={readState(list, null)} queryKey={options.queryKey} />
      {renderField(loaded?.length ?? 0)}
      {requests === undefined || (isSearching && requests.length === 0) ? (
        <SkeletonLines />
      ) : requests.length === 0 && search !== '' ? (
        list.hasNextPage ? null : (
          <NoMatches />
        )
      ) : requests.length === 0 ? (
        <EmptyState
          title="No change requests here"
          lead="Administrators require approval in the Settings of a service or namespace. Save then becomes Propose."
        />
      ) : (
        <Panel flush>
          <ul className="divide-y">
            {requests.map((request) => (
              <li key={paths.request(request)}>
                <Link href={paths.request(request)} className="flex flex-col gap-1 px-4 py-3 -outline-offset-2 hover:bg-ink/4">
                  <span className="flex flex-wrap items-center gap-2">
                    <span className="min-w-0 font-medium break-words">{request.title}</span>
                    <RequestBadge request={request} />
                    <EnvironmentBadge namespace={request.namespace} />
                  </span>
                  <span className="text-xs break-words text-ink-soft">
                    {request.namespace} #{request.number} · {request.author.name} · <Ago time={request.createdAt} /> ·{' '}
                    {sizeText(request.changeCount, request.commentCount)}
                  </span>
                </Link>
                <WaitNote request={request} className="block px-4 pb-3 text-xs break-words text-ink-soft" />
              </li>
            ))}
          </ul>
        </Panel>
      )}
      <ShowMore key={`${filter} ${search}`} {...more} />
    </Page>
  );
}

function sizeText(changes: number, comments: number): string {
  return `${pluralize(changes, 'change', 'changes')}${comments === 0 ? '' : ` · ${pluralize(comments, 'comment', 'comments')}`}`;
}
