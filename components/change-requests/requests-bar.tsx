'use client';

import { useInfiniteQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { Suspense, useEffect } from 'react';
import { RestartsBar } from '../rollouts/restarts-bar.tsx';
import { useConsole } from '../shell/console-provider.tsx';
import { sidePart } from '../ui/lazy-part.ts';
import { requestsQuery } from './queries.ts';

const OpenRequests = sidePart(async () => (await import('./open-requests.tsx')).OpenRequests);

/** Most pages of open requests that are searched. The inbox has all of them. */
const PAGES_MAX = 10;

/** The holds, open change requests and rollouts of these namespaces; nothing if there are none. */
export function RequestsBar({ namespaces }: { readonly namespaces: readonly string[] }): ReactElement {
  const { data, hasNextPage, isFetching, isError, fetchNextPage } = useInfiniteQuery(requestsQuery(useConsole().reader, 'open'));
  const pages = data?.pages ?? [];
  useEffect(() => {
    if (hasNextPage && !isFetching && !isError && pages.length < PAGES_MAX) void fetchNextPage();
  }, [hasNextPage, isFetching, isError, pages.length, fetchNextPage]);
  const requests = pages.flatMap((page) => page.data.items).filter(({ namespace }) => namespaces.includes(namespace));
  return (
    <>
      <RestartsBar namespaces={namespaces} className="max-h-[40dvh] shrink-0 overflow-y-auto border-t bg-ground px-4 py-2" />
      <Suspense>{requests.length === 0 ? null : <OpenRequests requests={requests} />}</Suspense>
    </>
  );
}
