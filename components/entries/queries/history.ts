import { infiniteQueryOptions } from '@tanstack/react-query';
import type { Answer } from '../../../lib/client/types.ts';
import type { DeletedList, History } from '../../../lib/contract/schemas/entries.ts';
import { keys } from '../../shell/queries/keys.ts';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';
import { changesEntries, dependsOnValues } from '../../shell/queries/depends-on.ts';
import { changesEntry } from './changed-entries.ts';

/** Revisions per page. There are few, because each includes its value. */
const HISTORY_PAGE = 30;
const DELETED_PAGE = 100;

/** Query for all retained revisions of a key, newest first. Works for a deleted key too. */
export function historyQuery(api: ConsoleApi, namespace: string, key: string) {
  return infiniteQueryOptions({
    queryKey: keys.history(namespace, key),
    meta: dependsOnValues(
      () => [namespace],
      (change) => changesEntry(change, namespace, key) || change.action === 'retention.applied',
    ),
    initialPageParam: undefined as string | undefined,
    queryFn: ({ pageParam, signal }): Promise<Answer<History>> =>
      api.client.config.history(namespace, key, { ...api.options(), limit: HISTORY_PAGE, cursor: pageParam, signal }).page(),
    getNextPageParam: (last: Answer<History>) => last.data.nextCursor ?? undefined,
  });
}

/** Query for the deleted keys of a namespace. */
export function deletedQuery(api: ConsoleApi, namespace: string) {
  return infiniteQueryOptions({
    queryKey: keys.deleted(namespace),
    meta: dependsOnValues(
      () => [namespace],
      (change) => changesEntries(change, [namespace]) || change.action === 'retention.applied',
    ),
    initialPageParam: undefined as string | undefined,
    queryFn: ({ pageParam, signal }): Promise<Answer<DeletedList>> =>
      api.client.config.deleted(namespace, { ...api.options(), limit: DELETED_PAGE, cursor: pageParam, signal }).page(),
    getNextPageParam: (last: Answer<DeletedList>) => last.data.nextCursor ?? undefined,
  });
}
