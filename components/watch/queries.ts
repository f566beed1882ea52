import type { UseQueryOptions } from '@tanstack/react-query';
import type { Answer } from '../../lib/client/types.ts';
import type { ReaderList } from '../../lib/contract/schemas/readers.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { keys } from '../shell/queries/keys.ts';
import { changesEntries, dependsOn, isWithin } from '../shell/queries/depends-on.ts';
import { ROOT_NAMESPACE } from '../../lib/contract/hierarchy.ts';

/** Interval between reads, in case the event stream is lost. */
const IDLE_MS = 30_000;
/** Interval while clients are outdated. No event announces that one has stalled. */
const ROLLOUT_MS = 10_000;

/**
 * Query for the clients of a namespace, or of one key.
 *
 * @param minVersion version that the page shows. Counts for an older version are never returned for it
 */
export function readersQuery(
  api: ConsoleApi,
  namespace: string,
  key: string | undefined,
  minVersion: string | undefined,
): UseQueryOptions<Answer<ReaderList>> {
  return {
    queryKey: keys.readersOf(namespace, key, minVersion),
    meta: dependsOn<Answer<ReaderList>>((change, list) => {
      if (change.action !== 'readers') return changesEntries(change, [namespace]);
      // Events do not name a client that has only been sent a version. Any path of Consul's protocol may be a key of the root.
      if (namespace === ROOT_NAMESPACE || list?.data.readers.some(({ state, connected }) => state === 'behind' && connected) === true)
        return true;
      return change.paths?.some((path) => isWithin(namespace, path) || isWithin(path, namespace)) ?? true;
    }),
    queryFn: ({ signal }) =>
      api.client.readers.list(namespace, {
        ...api.options(),
        consistency: 'read-your-writes',
        key,
        minVersion,
        signal,
      }),
    refetchInterval: ({ state }) => (state.data?.data.readers.some((row) => row.state !== 'has') === true ? ROLLOUT_MS : IDLE_MS),
  };
}
