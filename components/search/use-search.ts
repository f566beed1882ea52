import { type InfiniteData, type QueryKey, type UseInfiniteQueryResult, useInfiniteQuery, useQueryClient } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import type { LoadMore } from '../shell/queries/use-load-more.ts';
import type { SearchProgressProps } from './search-progress.tsx';
import type { Answer } from '../../lib/client/types.ts';
import type { Entry } from '../../lib/contract/model.ts';
import type { SearchPage } from '../../lib/contract/schemas/entries.ts';
import { SEARCH_PAGE, type SearchScope, searchQuery, isScan } from '../entries/queries/search.ts';

const STALE_MS = 30_000;

export interface Search {
  readonly list: UseInfiniteQueryResult<InfiniteData<Answer<SearchPage>>>;
  readonly queryKey: QueryKey;
  readonly found: readonly Entry[] | undefined;
  readonly more: LoadMore;
  /** null once there are enough matches, or no more. */
  readonly unfinished: SearchProgressProps | null;
  readonly resume: () => void;
}

/** Follows the cursors of a search until it has a screenful of matches, is cancelled, or its page is left. */
export function useSearch(query: string, where: SearchScope): Search {
  const { api } = useConsole();
  const options = searchQuery(api, query, where);
  const list = useInfiniteQuery({
    ...options,
    enabled: query !== '',
    refetchOnWindowFocus: ({ state }) => !isScan(state.data),
    staleTime: ({ state }) => (state.error === null && isScan(state.data) ? Infinity : STALE_MS),
  });
  const queries = useQueryClient();
  const [targetCount, setTargetCount] = useState(SEARCH_PAGE);
  const [isCancelled, setCancelled] = useState(false);
  const found = list.data?.pages.flatMap(({ data }) => data.items);
  const count = found?.length ?? 0;
  // A page may be short or empty although there are more matches.
  const { hasNextPage, isFetching, isError, fetchNextPage } = list;
  const lastPage = list.data?.pages.at(-1)?.data;
  const isUnfinished = hasNextPage && !isError && count < targetCount;
  const pageToContinue = isUnfinished && !isCancelled && !isFetching ? lastPage : undefined;
  useEffect(() => {
    if (pageToContinue !== undefined) void fetchNextPage({ cancelRefetch: false });
  }, [pageToContinue, fetchNextPage]);
  const toggle = (): void => {
    setCancelled(!isCancelled);
    void queries.cancelQueries({ queryKey: options.queryKey });
  };

  return {
    list,
    queryKey: options.queryKey,
    found,
    more: { load: hasNextPage && !isCancelled && !isError ? () => setTargetCount(count + SEARCH_PAGE) : null, isLoading: isUnfinished },
    unfinished: isUnfinished ? { progress: lastPage?.progress, isCancelled, onToggle: toggle } : null,
    resume: () => setCancelled(false),
  };
}
