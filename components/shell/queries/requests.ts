import type { InfiniteData, QueryKey, UseInfiniteQueryOptions, UseQueryOptions } from '@tanstack/react-query';
import type { RequestName } from '../../../lib/client/resources/change-requests.ts';
import type { Answer } from '../../../lib/client/types.ts';
import type { RequestState } from '../../../lib/contract/change-requests.ts';
import type { ChangeRequest, RequestList, RequestSummary } from '../../../lib/contract/schemas/change-requests.ts';
import type { ConsoleApi } from './console-api.ts';
import { keys } from './keys.ts';
import { type Dependency, changesEntries, changesPolicy, changesRequests, dependsOn, dependsOnValues } from './depends-on.ts';
import { type RequestPages, withSummaries } from './patch-requests.ts';

export type RequestFilter = 'waiting' | RequestState;

type ListPage = Answer<RequestList>;

/** Steps that add a request to the lists that only the inbox shows. */
const ADDING_STEPS = { published: /\.(?:published|emergency)$/, closed: /^request\.closed$/, draft: /^request\.(?:edited|reopened)$/ };

/** Nearly every page has the open and the waiting requests, so events update these lists without a read. */
function dependsOnList(filter: RequestFilter): Dependency<RequestPages> {
  if (filter !== 'open' && filter !== 'waiting')
    return dependsOn<RequestPages>((change, list) => {
      const namespaces = list?.pages.flatMap(({ data }) => data.items.map(({ namespace }) => namespace)) ?? [];
      const mayAdd = ADDING_STEPS[filter].test(change.action) || (change.action === 'approvals' && change.namespace === '');
      return mayAdd || changesRequests(change, namespaces) || changesPolicy(change, namespaces);
    });
  const isListed = ({ state, waitingForMe }: RequestSummary): boolean => (filter === 'open' ? state === 'open' : waitingForMe);
  return dependsOn<RequestPages>(
    ({ action }) => action === 'summaries',
    (changes, list) => changes.reduce<RequestPages | null>((pages, change) => pages && withSummaries(pages, change, isListed), list),
  );
}

/** Query for the change requests of all namespaces, newest first. */
export function requestsQuery(
  api: ConsoleApi,
  filter: RequestFilter,
): UseInfiniteQueryOptions<ListPage, Error, InfiniteData<ListPage>, QueryKey, string | undefined> {
  return {
    queryKey: keys.requestList(filter),
    meta: dependsOnList(filter),
    initialPageParam: undefined,
    queryFn: async ({ pageParam, signal }) =>
      api.client.changeRequests
        .list({
          ...api.options(),
          ...(filter === 'waiting' ? { waitingFor: 'me' } : { state: filter }),
          limit: 50,
          cursor: pageParam,
          signal,
        })
        .page(),
    getNextPageParam: (last) => last.data.nextCursor ?? undefined,
  };
}

/** @param iteration an earlier iteration, whose changes are wanted */
export function requestQuery(
  api: ConsoleApi,
  { namespace, number }: RequestName,
  iteration?: number,
): UseQueryOptions<Answer<ChangeRequest>> {
  return {
    queryKey: keys.request(namespace, number, iteration),
    meta: dependsOnValues<Answer<ChangeRequest>>(
      () => [namespace],
      (change, request) => {
        const awaited = request?.data.dependsOn?.map((one) => one.namespace) ?? [];
        return changesRequests(change, [namespace, ...awaited]) || changesEntries(change, [namespace]);
      },
    ),
    queryFn: async ({ signal }) => api.client.changeRequests.get({ namespace, number }, { ...api.options(), iteration, signal }),
  };
}
