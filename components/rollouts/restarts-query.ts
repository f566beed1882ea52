/** Separate from `queries.ts`, because it is part of the first load. */
import type { UseQueryOptions } from '@tanstack/react-query';
import type { Answer } from '../../lib/client/types.ts';
import type { Restarts } from '../../lib/contract/schemas/restarts.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { keys } from '../shell/queries/keys.ts';
import { ONLY_WHILE_SHOWN, polled } from '../shell/queries/depends-on.ts';

export const BUSY_POLL_MS = 2000;
const IDLE_POLL_MS = 10_000;

export function isNotable(restarts: Restarts | undefined): restarts is Restarts {
  if (restarts === undefined) return false;
  const { instances, sources = [], unavailable = [] } = restarts;
  return instances.length + sources.length + unavailable.length > 0;
}

/**
 * Restart permits cause no event, so they are polled. The key makes a write refetch them, like the list of clients.
 *
 * @param namespace undefined for all that the user may read
 */
export function restartsQuery({ client }: ConsoleApi, namespace: string | undefined): UseQueryOptions<Answer<Restarts>> {
  return {
    queryKey: keys.restarts(namespace),
    staleTime: 0,
    ...ONLY_WHILE_SHOWN,
    ...polled<Answer<Restarts>>(({ data }) => (data?.data.exits !== undefined || isNotable(data?.data) ? BUSY_POLL_MS : IDLE_POLL_MS)),
    queryFn: async ({ signal }) => client.restarts.status({ namespace, signal }),
  };
}
