import type { InfiniteData, QueryKey, UseInfiniteQueryOptions, UseQueryOptions } from '@tanstack/react-query';
import type { RequestName } from '../../../lib/client/resources/change-requests.ts';
import type { Answer } from '../../../lib/client/types.ts';
import type { RequestState } from '../../../lib/contract/change-requests.ts';
import type { ChangeRequest, RequestList } from '../../../lib/contract/schemas/change-requests.ts';
import type { ConsoleApi } from './console-api.ts';
import { keys } from './keys.ts';

export type RequestFilter = 'waiting' | RequestState;

type ListPage = Answer<RequestList>;

/** Query for the change requests of all namespaces, newest first. */
export function requestsQuery(
  api: ConsoleApi,
  filter: RequestFilter,
): UseInfiniteQueryOptions<ListPage, Error, InfiniteData<ListPage>, QueryKey, string | undefined> {
  return {
    queryKey: keys.requestList(filter),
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
    queryFn: async ({ signal }) => api.client.changeRequests.get({ namespace, number }, { ...api.options(), iteration, signal }),
  };
}
