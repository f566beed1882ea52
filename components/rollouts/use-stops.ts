'use client';

import { type UseQueryOptions, useQuery } from '@tanstack/react-query';
import { stopsIn } from '../../lib/changes/stops.ts';
import type { Answer } from '../../lib/client/types.ts';
import type { Stop } from '../../lib/contract/schemas/stops.ts';
import { useConsole } from '../shell/console-provider.tsx';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { changesEntries, changesPolicy, dependsOn } from '../shell/queries/depends-on.ts';
import { keys } from '../shell/queries/keys.ts';

/** Steps that can record or end a stop without writing an entry. */
const STEPS =
  /^(?:stop\.|rollout\.(?:started|paused|resumed|advanced|rolled-back)|request\.(?:closed|auto-publish|published|emergency|changes-requested))/;

function stopsQuery(api: ConsoleApi, namespaces: readonly string[]): UseQueryOptions<Answer<readonly Stop[]>> {
  return {
    queryKey: keys.stops(namespaces),
    meta: dependsOn(
      (change) =>
        (STEPS.test(change.action) && namespaces.includes(change.namespace)) ||
        changesEntries(change, namespaces) ||
        changesPolicy(change, namespaces),
    ),
    queryFn: async ({ signal }) => stopsIn(api.client, namespaces, { ...api.options(), signal }),
  };
}

/** Returns the stops of some namespaces; undefined until they are read. */
export function useStops(namespaces: readonly string[]): readonly Stop[] | undefined {
  const enabled = namespaces.length > 0;
  const { data } = useQuery({ ...stopsQuery(useConsole().api, namespaces), enabled });
  return enabled ? data?.data : [];
}
