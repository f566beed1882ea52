import { type QueryClient, infiniteQueryOptions, queryOptions } from '@tanstack/react-query';
import type { Answer, ReadOptions } from '../../lib/client/types.ts';
import type { ApiKeyList } from '../../lib/contract/schemas/access.ts';
import { keys } from '../shell/queries/keys.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { fullClient } from '../../lib/client/create-client.ts';
import { dependsOn } from '../shell/queries/depends-on.ts';
import { showAcknowledged } from '../shell/writes/show-acknowledged.ts';

const PAGE_SIZE = 50;
const LAST_USED_POLL_MS = 30_000;

/** Users have their permissions from the rules, and a rule says whether its user was removed. */
export const DEPENDS_ON_USERS = dependsOn(({ action }) => /^(?:access-rule|person|user)\./.test(action));

/** Query for the API keys that match a filter, by name. For administrators whose key is not limited to namespaces. */
export function apiKeysQuery(api: ConsoleApi, search = '', active = true) {
  return infiniteQueryOptions({
    queryKey: [...keys.apiKeys(), search, active],
    initialPageParam: undefined as string | undefined,
    queryFn: async ({ pageParam, signal }): Promise<Answer<ApiKeyList>> =>
      fullClient(api.client)
        .keys.list({ ...api.options(), signal, search, active, limit: PAGE_SIZE, cursor: pageParam })
        .page(),
    getNextPageParam: (last: Answer<ApiKeyList>) => last.data.nextCursor ?? undefined,
    meta: dependsOn(({ action }) => action.startsWith('key.')),
    // The use of a key causes no event.
    refetchInterval: LAST_USED_POLL_MS,
  });
}

export function accessRulesQuery({ client }: ConsoleApi, options: ReadOptions = {}) {
  return queryOptions({
    queryKey: keys.accessRules(),
    meta: DEPENDS_ON_USERS,
    queryFn: async ({ signal }) => fullClient(client).accessRules.list({ ...options, signal }),
  });
}

export function showChangedRules(queries: QueryClient): void {
  for (const queryKey of [keys.accessRules(), keys.people()]) void showAcknowledged(queries, queryKey);
}
