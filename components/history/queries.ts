import { type UseQueryOptions, infiniteQueryOptions } from '@tanstack/react-query';
import { fullClient } from '../../lib/client/create-client.ts';
import type { Answer } from '../../lib/client/types.ts';
import type { Timeline, TimelineChange } from '../../lib/contract/schemas/timeline.ts';
import { TIMELINE_EXTRAS, type TimelineExtra } from '../../lib/contract/timeline.ts';
import { POLL_MS } from '../inheritance/queries.ts';
import { LATEST, type ConsoleApi } from '../shell/queries/console-api.ts';
import { keys } from '../shell/queries/keys.ts';
import { isNamed } from './change-name.ts';
import { type Dependency, dependsOnValues, isWithin, polled } from '../shell/queries/depends-on.ts';

/** It is polled, because sources that the user may not read cause no events. */
export function timelineQuery(api: ConsoleApi, path: string, subtree: boolean, include: readonly TimelineExtra[] = TIMELINE_EXTRAS) {
  return infiniteQueryOptions({
    queryKey: [...keys.timelines(), path, subtree],
    staleTime: 0,
    ...polled(POLL_MS),
    initialPageParam: undefined as string | undefined,
    queryFn: ({ pageParam, signal }): Promise<Answer<Timeline>> =>
      fullClient(api.client)
        .timeline(path, { ...api.options(), subtree, include, cursor: pageParam, signal })
        .page(),
    getNextPageParam: (last: Answer<Timeline>) => last.data.nextCursor ?? undefined,
  });
}

/** @param layers the namespaces of a timeline, and their sources */
export function dependsOnTimeline(path: string, subtree: boolean, layers: readonly string[]): Dependency {
  return dependsOnValues(
    () => [path, ...layers],
    ({ action, namespace }) =>
      /^(?:config|rollout|namespace|policy)\./.test(action) && (layers.includes(namespace) || (subtree && isWithin(namespace, path))),
  );
}

/** Query for the change with a version; null if the timeline does not have it. */
export function changeQuery(api: ConsoleApi, path: string, subtree: boolean, version: string): UseQueryOptions<TimelineChange | null> {
  return {
    queryKey: [...keys.pastChange(path, version), subtree],
    // Of a past change, only the state of its rollout and what is restricted can differ later.
    meta: dependsOnValues(
      () => [path],
      ({ action, namespace }) => /^(?:rollout|policy)\./.test(action) && (subtree ? isWithin(namespace, path) : namespace === path),
    ),
    staleTime: Number.POSITIVE_INFINITY,
    queryFn: async ({ signal }) => {
      for await (const change of fullClient(api.client).timeline(path, {
        ...LATEST,
        subtree,
        include: ['rollouts', 'restores', 'waiting'],
        limit: 100,
        signal,
      }))
        if (isNamed(change, version)) return change;
      return null;
    },
  };
}
