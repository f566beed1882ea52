import { type InfiniteData, infiniteQueryOptions } from '@tanstack/react-query';
import type { Answer } from '../../../lib/client/types.ts';
import type { SearchPage } from '../../../lib/contract/schemas/entries.ts';
import { keys } from '../../shell/queries/keys.ts';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';
import { dependsOnValues, type Dependency, type LiveChange, outdatedBy } from '../../shell/queries/depends-on.ts';
import { fullClient } from '../../../lib/client/create-client.ts';

export const SEARCH_PAGE = 50;

/** Whether a search looks at keys, values or both. */
export type SearchScope = 'both' | 'key' | 'value';

type Found = InfiniteData<Answer<SearchPage>>;

const entriesOf = (found: Found | undefined): SearchPage['items'] => found?.pages.flatMap(({ data }) => data.items) ?? [];

/** Whether a search has scanned encrypted values, which is too expensive to repeat unasked. */
export const isScan = (found: Found | undefined): boolean => found?.pages[0]?.data.progress !== undefined;

/** A write of a listed entry or of a matching key repeats the search. Events have no values, so any other may have added a match. */
function dependsOnMatches(search: string, where: SearchScope): Dependency<Found> {
  const changesResults = ({ action, namespace, key }: LiveChange, found: Found | undefined): boolean => {
    if (action !== 'namespace.deleted' && !action.startsWith('config.')) return false;
    if (where !== 'value' && key?.toLowerCase().includes(search.toLowerCase()) === true) return true;
    return entriesOf(found).some((entry) => entry.namespace === namespace && entry.key === (key ?? entry.key));
  };
  // A lifted restriction makes values searchable.
  const mayAddMatch = ({ action }: LiveChange): boolean =>
    where !== 'key' && /^config\.(?:created|updated)$|^policy\.(?:weakened|deleted)$/.test(action);
  return outdatedBy(
    (change, found) => mayAddMatch(change) || changesResults(change, found),
    dependsOnValues<Found>(
      (found) => entriesOf(found).map(({ namespace }) => namespace),
      (change, found) => !isScan(found) && changesResults(change, found),
    ),
  );
}

/** Query for the entries of all namespaces that contain a text, with their values. */
export function searchQuery(api: ConsoleApi, search: string, where: SearchScope, limit = SEARCH_PAGE) {
  return infiniteQueryOptions({
    queryKey: keys.search(search, where, limit),
    meta: dependsOnMatches(search, where),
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
