'use client';

/** The lists of the whole cluster that name problems, as far as the user may read them. Their cost does not grow with healthy services. */
import { type UseQueryOptions, type UseQueryResult, useQuery } from '@tanstack/react-query';
import { useMemo } from 'react';
import { type StopGroup, stopGroups } from '../../lib/changes/stops.ts';
import type { Answer } from '../../lib/client/types.ts';
import type { Stop } from '../../lib/contract/schemas/stops.ts';
import { isOrdinary } from '../../lib/contract/stops.ts';
import { groupBy } from '../../lib/kernel/group-by.ts';
import { useConsole } from '../shell/console-provider.tsx';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { ONLY_WHILE_SHOWN, changesEntries, changesPolicy, changesRequests, dependsOn } from '../shell/queries/depends-on.ts';
import { keys } from '../shell/queries/keys.ts';
import { type Troubles, summarizeTroubles } from './instance-troubles.ts';
import { restartsQuery } from './restarts-query.ts';

/** No event says that a stop has become a day old. */
const STOPS_POLL_MS = 30_000;
/** A team without a pipeline never ends a stop, so only a new one is a problem. */
const RECENT_MS = 86_400_000;
/** Steps that can record a stop. */
const STOPPING_STEPS = /^(?:rollout\.(?:paused|rolled-back)|request\.(?:closed|auto-publish-off|emergency|changes-requested))$/;

export type ListState = 'loading' | 'read' | 'failed';

const stateOf = ({ isPending, isError, failureCount }: UseQueryResult): ListState =>
  isError || failureCount > 0 ? 'failed' : isPending ? 'loading' : 'read';

function recentStopsQuery(api: ConsoleApi): UseQueryOptions<Answer<readonly Stop[]>> {
  return {
    queryKey: keys.allStops(),
    staleTime: 0,
    ...ONLY_WHILE_SHOWN,
    refetchInterval: STOPS_POLL_MS,
    meta: dependsOn<Answer<readonly Stop[]>>((change, stops) => {
      // An undo records its stop without an event of its own, so any write may have brought one.
      if (STOPPING_STEPS.test(change.action) || /^(?:stop|config)\./.test(change.action)) return true;
      const stopped = stops?.data.map(({ namespace }) => namespace) ?? [];
      return changesEntries(change, stopped) || changesRequests(change, stopped) || changesPolicy(change, stopped);
    }),
    queryFn: async ({ signal }) => {
      const options = { ...api.options(), from: new Date(Date.now() - RECENT_MS).toISOString(), limit: 1000, signal };
      const { data, meta } = await api.client.stops.list(options).page();
      const later = data.nextCursor === null ? [] : await api.client.stops.list({ ...options, cursor: data.nextCursor }).all();
      return { data: [...data.items, ...later].filter((stop) => !isOrdinary(stop)), meta };
    },
  };
}

/** Returns the stops of the last day by namespace, the newest first. Those of ordinary writes are no problem, and are left out. */
export function useRecentStops(): { readonly state: ListState; readonly byNamespace: ReadonlyMap<string, readonly StopGroup[]> } {
  const query = useQuery(recentStopsQuery(useConsole().api));
  const stops = query.data?.data;
  const byNamespace = useMemo(() => groupBy(stopGroups(stops ?? []), ([{ namespace }]) => namespace), [stops]);
  return { state: stateOf(query), byNamespace };
}

/** Returns the instances that fail. */
export function useTroubles(): Troubles & { readonly state: ListState } {
  const query = useQuery(restartsQuery(useConsole().api, undefined));
  const restarts = query.data?.data;
  return { ...useMemo(() => summarizeTroubles(restarts), [restarts]), state: stateOf(query) };
}
