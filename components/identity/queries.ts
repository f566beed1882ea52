import { infiniteQueryOptions, queryOptions } from '@tanstack/react-query';
import type { Answer, ReadOptions } from '../../lib/client/types.ts';
import type { ApiKeyList } from '../../lib/contract/schemas/access.ts';
import { keys } from '../shell/queries/keys.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { fullClient } from '../../lib/client/create-client.ts';
import { isConfmanError } from '../../lib/client/errors.ts';
import { searchApiKeys } from '../../lib/contract/api-key-search.ts';
import { dependsOn } from '../shell/queries/depends-on.ts';

const PAGE_SIZE = 50;
const LAST_USED_POLL_MS = 30_000;

/** Users have their permissions from the rules, and a rule says whether its user was removed. */
export const DEPENDS_ON_USERS = dependsOn(({ action }) => /^(?:access-rule|person|user)\./.test(action));

/** Query for the API keys that match a filter, by name. For administrators whose key is not limited to namespaces. */
export function apiKeysQuery(api: ConsoleApi, search = '', active = true) {
  return infiniteQueryOptions({
    queryKey: [...keys.apiKeys(), search, active],
    initialPageParam: undefined as string | undefined,
    queryFn: async ({ pageParam, signal }): Promise<Answer<ApiKeyList>> => {
      const resource = fullClient(api.client).keys;
      const options = { ...api.options(), signal };
      try {
        return await resource.list({ ...options, search, active, limit: PAGE_SIZE, cursor: pageParam }).page();
      } catch (error) {
        if (!isConfmanError(error, 'invalid-parameter')) throw error;
        // A node up to 0.6.0 cannot search. Its one page repeats the keys of earlier pages.
        const first = await resource.list({ ...options, limit: 1000 }).page();
        const { items, nextCursor: cursor } = first.data;
        const rest = cursor === null ? [] : await resource.list({ ...options, limit: 1000, cursor }).all();
        return { ...first, data: { ...searchApiKeys([...items, ...rest], { search, active }, Date.now()), nextCursor: null } };
      }
    },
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
