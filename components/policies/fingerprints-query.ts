/** Reads the fingerprints of a namespace's secrets, which mask the values that contain one. */
import { queryOptions } from '@tanstack/react-query';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { changesEntries, changesPolicy, dependsOn } from '../shell/queries/depends-on.ts';
import { keys } from '../shell/queries/keys.ts';
import { type Masks, mayBeSecret } from '../../lib/contract/secrets.ts';

const RETRY_MS = 3000;

/** @param layers the namespace and its sources, each with its policy in force. Without them, no write causes another read */
export function fingerprintsQuery(api: ConsoleApi, namespace: string, layers: ReadonlyMap<string, Masks> = new Map()) {
  const names = [...layers.keys()];
  return queryOptions({
    queryKey: keys.fingerprints(namespace),
    // Like policies, they never wait for a chosen node.
    queryFn: async () => api.client.config.fingerprints(namespace, { consistency: api.options().consistency }),
    refetchInterval: ({ state }) => (state.error === null ? false : RETRY_MS),
    meta: dependsOn((change) => {
      const { key } = change;
      if (!changesEntries(change, names)) return changesPolicy(change, names);
      return key === null || [...layers.values()].some((policy) => mayBeSecret(policy, key));
    }),
  });
}
