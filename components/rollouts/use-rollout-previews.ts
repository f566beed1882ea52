'use client';

import { useQueries } from '@tanstack/react-query';
import { isConfmanError, isNotFound } from '../../lib/client/errors.ts';
import { isActive } from '../../lib/contract/rollouts.ts';
import type { RolloutPreview } from '../../lib/contract/schemas/rollouts.ts';
import type { RolloutPreviews } from './rollout-notice.tsx';
import { useConsole } from '../shell/console-provider.tsx';
import { mayMissInstances, rolloutPreviewQuery } from './queries.ts';

/** Each preview asks all nodes, so a large import gets them only for its first namespaces. */
const NAMESPACES_MAX = 12;

/**
 * Loads the plans, instances and rollouts of namespaces whose change requests the user may see.
 *
 * @param isForWrite whether only a fresh and complete response proves that there are no instances
 */
export function useRolloutPreviews(namespaces: readonly string[], isForWrite = false): RolloutPreviews {
  const { api } = useConsole();
  const names = [...new Set(namespaces)].slice(0, NAMESPACES_MAX);
  const results = useQueries({ queries: names.map((name) => rolloutPreviewQuery(api, name)) });
  const unknown = isForWrite ? namespaces.map((name): [string, null] => [name, null]).filter(([name]) => !names.includes(name)) : [];
  return new Map([
    ...results.flatMap(({ data, error, errorUpdateCount, isFetchedAfterMount }, at): [string, RolloutPreview | null | undefined][] => {
      const name = names[at] ?? '';
      if (isForWrite && (data?.data.instances ?? 0) === 0) {
        if (!isFetchedAfterMount) return [[name, undefined]];
        if (mayMissInstances(data?.data) && !isActive(data?.data.latest?.state)) return [[name, null]];
        if (error !== null && !isNotFound(error) && !isConfmanError(error, 'forbidden')) return [[name, null]];
      }
      return data === undefined && errorUpdateCount > 0 ? [] : [[name, data?.data]];
    }),
    ...unknown,
  ]);
}
