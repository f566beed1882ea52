import type { Query, QueryClient, UseQueryOptions } from '@tanstack/react-query';
import { isConfmanError } from '../../../lib/client/errors.ts';
import { LATEST, type ConsoleApi } from '../queries/console-api.ts';
import { keys } from '../queries/keys.ts';
import { isOlder, metaOf } from '../queries/newest.ts';
import { UNCHANGING } from '../queries/depends-on.ts';

/** Longest wait for refetches. They continue after it, and so does polling. */
const REFETCH_MS = 3000;

/** What is not refetched: the poll itself, past changes, previews of input, and the audit log. */
const EXEMPT: ReadonlySet<unknown> = new Set(
  [keys.leaderSync(), keys.pastChange('', ''), keys.audits(), keys.policyPreviews(), keys.shardPlan('', 0)].map(([family]) => family),
);

/** A list without clients reads no state, so it has the version of the lagging node however often it is refetched. */
const [CLIENT_LISTS] = keys.readers('');

/** Token of each query's last refetch. It dates results without a version, such as "not found". */
const refetchedAt = new WeakMap<Query, string>();

/** Query that adds the leaders' versions to the session, and refetches what is older. It stands in for the events of a lagging node. */
export function leaderSyncQuery(api: ConsoleApi): UseQueryOptions<null> {
  return {
    queryKey: keys.leaderSync(),
    // Its response is empty.
    meta: UNCHANGING,
    gcTime: 0,
    retry: false,
    queryFn: async ({ client, signal }) => {
      const { token } = (await api.client.namespaces.list({ ...LATEST, limit: 1, signal }).page()).meta;
      // The progress of a rollout changes without a new version.
      void client.invalidateQueries({ queryKey: keys.requests() }, { cancelRefetch: false });
      if (token === null) return null;
      // The audit log must not move while somebody reads it, so it is only marked as out of date.
      void client.invalidateQueries({ queryKey: keys.audits(), predicate: ({ state }) => isOlder(state.data, token), refetchType: 'none' });
      await refetchOlder(client, token);
      return null;
    },
  };
}

/** A definite refusal, such as "not found", is a valid result. */
function hasFailed({ state: { error } }: Query): boolean {
  return error !== null && (!isConfmanError(error) || error.retryable || (error.problem?.status ?? 500) >= 500);
}

/** @throws Error unless everything on the screen has been refetched in time */
async function refetchOlder(client: QueryClient, token: string): Promise<void> {
  const isOutdated = (query: Query): boolean => {
    if (EXEMPT.has(query.queryKey[0]) || query.isStatic()) return false;
    const { data, error, fetchStatus } = query.state;
    if (error === null && metaOf(data) !== undefined) {
      if (!isOlder(data, token)) return false;
      if (query.queryKey[0] !== CLIENT_LISTS) return true;
    }
    return hasFailed(query) || fetchStatus !== 'idle' || refetchedAt.get(query) !== token;
  };
  const outdated = new Set(client.getQueryCache().findAll({ predicate: isOutdated }));
  // A read that is under way may precede the token.
  for (const query of outdated) if (query.state.fetchStatus === 'idle') refetchedAt.set(query, token);
  const isDone = await Promise.race([
    client.invalidateQueries({ predicate: (query) => outdated.has(query) }, { cancelRefetch: false }).then(() => true),
    new Promise<boolean>((resolve) => void setTimeout(resolve, REFETCH_MS, false)),
  ]);
  if (!isDone || [...outdated].some((query) => query.isActive() && hasFailed(query)))
    throw new Error("The leader's values could not be read");
}
