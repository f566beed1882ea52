import type { UseQueryOptions } from '@tanstack/react-query';
import type { RequestName } from '../../lib/client/resources/change-requests.ts';
import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { keys } from '../shell/queries/keys.ts';
import { changesRequests, dependsOn } from '../shell/queries/depends-on.ts';

/** Query for the latest request that reverts a published one and is neither closed nor reverted itself; null if there is none. */
export function revertQuery(api: ConsoleApi, { namespace, number }: RequestName): UseQueryOptions<RequestSummary | null> {
  return {
    queryKey: keys.revert(namespace, number),
    meta: dependsOn((change) => changesRequests(change, [namespace])),
    queryFn: async ({ signal }) => {
      const listing = api.client.changeRequests.list({ ...api.options(), namespace, limit: 200, signal });
      for await (const { data } of listing.pages()) {
        const found = data.items.find(
          ({ reverts, state, reverted }) => reverts === number && state !== 'closed' && reverted?.isPartial !== false,
        );
        if (found !== undefined || data.items.some((one) => one.number <= number)) return found ?? null;
      }
      return null;
    },
  };
}
