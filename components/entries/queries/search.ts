import { type InfiniteData, infiniteQueryOptions } from '@tanstack/react-query';
import type { Answer } from '../../../lib/client/types.ts';
import type { SearchPage } from '../../../lib/contract/schemas/entries.ts';
import { keys } from '../../shell/queries/keys.ts';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';
import { dependsOnValues } from '../../shell/queries/depends-on.ts';
import { fullClient } from '../../../lib/client/create-client.ts';

export const SEARCH_PAGE = 50;

/** Whether a search looks at keys, values or both. */
export type SearchScope = 'both' | 'key' | 'value';

/** Query for the entries of all namespaces that contain a text, with their values. */
export function searchQuery(api: ConsoleApi, search: string, where: SearchScope, limit = SEARCH_PAGE) {
  return infiniteQueryOptions({
    queryKey: keys.search(search, where, limit),
    meta: dependsOnValues<InfiniteData<Answer<SearchPage>>>(
      (found) => found?.pages.flatMap(({ data }) => data.items.map(({ namespace }) => namespace)) ?? [],
    ),
    initialPageParam: undefined as string | undefined,
    queryFn: ({ pageParam, signal }): Promise<Answer<SearchPage>> =>
      fullClient(api.client)
        .search({
          ...api.options(),
          search,
          in: where === 'both' ? ['key', 'value'] : [where],
          values: true,
          limit,
          cursor: pageParam,
          signal,
        })
        .page(),
    getNextPageParam: (last: Answer<SearchPage>) => last.data.nextCursor ?? undefined,
  });
}
