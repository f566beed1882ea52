'use client';

import { useInfiniteQuery } from '@tanstack/react-query';
import { useEffect, useMemo } from 'react';
import type { RequestSummary } from '../../../lib/contract/schemas/change-requests.ts';
import { useHydrated } from '../../ui/use-hydrated.ts';
import { useConsole } from '../console-provider.tsx';
import { requestsQuery } from './requests.ts';

/** Maximum number of pages of open requests that are loaded. The inbox has all of them. */
const PAGES_MAX = 10;

/** Whether `useOpenRequests` lacks older requests. */
export function useHasMoreOpenRequests(): boolean {
  return useInfiniteQuery(requestsQuery(useConsole().api, 'open')).hasNextPage;
}

/** Returns the open change requests that the user may see, newest first. */
export function useOpenRequests(): readonly RequestSummary[] {
  const { data, hasNextPage, isFetching, isError, fetchNextPage } = useInfiniteQuery(requestsQuery(useConsole().api, 'open'));
  const pageCount = data?.pages.length ?? 0;
  useEffect(() => {
    if (hasNextPage && !isFetching && !isError && pageCount < PAGES_MAX) void fetchNextPage({ cancelRefetch: false });
  }, [hasNextPage, isFetching, isError, pageCount, fetchNextPage]);
  const hydrated = useHydrated();
  return useMemo(() => (hydrated ? (data?.pages.flatMap((page) => page.data.items) ?? []) : []), [data, hydrated]);
}
