import { type FetchNextPageOptions, type QueryKey, hashKey } from '@tanstack/react-query';
import { useEffect, useState } from 'react';

/** The parts of an infinite query that `useLoadMore` needs. */
interface Pages {
  readonly data: { readonly pages: readonly unknown[] } | undefined;
  readonly hasNextPage: boolean;
  readonly isFetching: boolean;
  readonly fetchNextPage: (options?: FetchNextPageOptions) => Promise<{ readonly isFetchNextPageError: boolean }>;
}

export interface LoadMore {
  /** Loads the next page; null if there is none. */
  readonly load: (() => void) | null;
  readonly isLoading: boolean;
}

/**
 * Loads one more page of a list when the user asks for it. A save in this tab makes the cache read the shown pages again, which cancels
 * the request for the next one. It is then made once more, and never cancels such a read itself.
 */
export function useLoadMore(list: Pages, queryKey: QueryKey): LoadMore {
  const { data, hasNextPage, isFetching, fetchNextPage } = list;
  const of = hashKey(queryKey);
  const count = data?.pages.length ?? 0;
  const [requested, setRequested] = useState<{ readonly of: string; readonly count: number } | null>(null);
  const isPending = hasNextPage && requested?.of === of && requested.count > count;
  useEffect(() => {
    if (!isPending || isFetching) return;
    const load = async (): Promise<void> => {
      const { isFetchNextPageError } = await fetchNextPage({ cancelRefetch: false });
      if (isFetchNextPageError) setRequested(null);
    };
    void load();
  }, [isPending, isFetching, fetchNextPage]);
  return { load: hasNextPage ? () => setRequested({ of, count: count + 1 }) : null, isLoading: isPending };
}
