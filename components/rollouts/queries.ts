import type { UseQueryOptions } from '@tanstack/react-query';
import type { RequestName } from '../../lib/client/resources/change-requests.ts';
import { isConfmanError } from '../../lib/client/errors.ts';
import type { Answer } from '../../lib/client/types.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { isActive } from '../../lib/contract/rollouts.ts';
import type { Rollout, RolloutPreview } from '../../lib/contract/schemas/rollouts.ts';
import { keys } from '../shell/queries/keys.ts';
import { changesPolicy, changesRequests, dependsOn } from '../shell/queries/depends-on.ts';

const RECOUNT_MS = 3000;

/** Whether a count of no instances proves nothing, because a node did not respond or instances are reconnecting. */
export function mayMissInstances(preview: RolloutPreview | undefined): boolean {
  const { missing = [], disconnected = 0 } = preview?.coverage ?? {};
  return preview?.instances === 0 && missing.length + disconnected > 0;
}

export function rolloutPreviewQuery(api: ConsoleApi, namespace: string): UseQueryOptions<Answer<RolloutPreview>> {
  return {
    queryKey: keys.rolloutPreview(namespace),
    meta: dependsOn((change) => changesRequests(change, [namespace]) || changesPolicy(change, [namespace])),
    staleTime: 0,
    refetchInterval: ({ state: { data, error } }) =>
      mayMissInstances(data?.data) || (isConfmanError(error) && error.retryable) ? RECOUNT_MS : false,
    queryFn: async ({ signal }) => api.client.changeRequests.previewRollout(namespace, { ...api.options(), signal }),
  };
}

/** Reports of instances cause no event, so an active rollout is polled. */
export function rolloutQuery(api: ConsoleApi, { namespace, number }: RequestName, limit = 20): UseQueryOptions<Answer<Rollout>> {
  return {
    queryKey: keys.rollout(namespace, number, limit),
    meta: dependsOn((change) => changesRequests(change, [namespace]) || changesPolicy(change, [namespace])),
    refetchInterval: ({ state }) => (isActive(state.data?.data.state) ? 1000 : false),
    queryFn: async ({ signal }) => api.client.changeRequests.rollout({ namespace, number }, { ...api.options(), limit, signal }),
  };
}
