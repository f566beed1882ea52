import type { InfiniteData, QueryKey, UseInfiniteQueryOptions, UseQueryOptions } from '@tanstack/react-query';
import type { RequestName } from '../../lib/client/resources/change-requests.ts';
import type { Answer } from '../../lib/client/types.ts';
import type { RequestState } from '../../lib/contract/change-requests.ts';
import type { ChangeRequest, RequestList } from '../../lib/contract/schemas/change-requests.ts';
import type { Reader } from '../shell/queries/reader.ts';
import { failuresOf } from '../shell/queries/retry.ts';

export type RequestFilter = 'waiting' | RequestState;

type ListPage = Answer<RequestList>;

/** Query for the change requests of all namespaces, newest first. */
export function requestsQuery(
  reader: Reader,
  filter: RequestFilter,
): UseInfiniteQueryOptions<ListPage, Error, InfiniteData<ListPage>, QueryKey, string | undefined> {
  return {
    queryKey: ['requests', 'list', filter],
    initialPageParam: undefined,
    queryFn: async ({ client, queryKey, pageParam, signal }) =>
      reader.client.changeRequests
        .list({
          ...reader.options(failuresOf(client, queryKey)),
          ...(filter === 'waiting' ? { waitingFor: 'me' } : { state: filter }),
          limit: 50,
          cursor: pageParam,
          signal,
        })
        .page(),
    getNextPageParam: (last) => last.data.nextCursor ?? undefined,
  };
}

export function requestQuery(reader: Reader, { namespace, number }: RequestName): UseQueryOptions<Answer<ChangeRequest>> {
  return {
    queryKey: ['requests', 'one', namespace, number],
    queryFn: async ({ client, queryKey, signal }) =>
      reader.client.changeRequests.get({ namespace, number }, { ...reader.options(failuresOf(client, queryKey)), signal }),
  };
}
