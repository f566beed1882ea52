'use client';

import { useQueries } from '@tanstack/react-query';
import type { RolloutPreviews } from './rollout-notice.tsx';
import { useConsole } from '../shell/console-provider.tsx';
import { rolloutPreviewQuery } from './queries.ts';

/** Each preview asks all nodes, so a large import gets them only for its first namespaces. */
const NAMESPACES_MAX = 12;

/** Loads the plans, instances and rollouts of namespaces whose change requests the user may see. */
export function useRolloutPreviews(namespaces: readonly string[]): RolloutPreviews {
  const { api } = useConsole();
  const names = [...new Set(namespaces)].slice(0, NAMESPACES_MAX);
  const results = useQueries({ queries: names.map((name) => rolloutPreviewQuery(api, name)) });
  return new Map(
    names.flatMap((name, at) => {
      const preview = results[at]?.data?.data;
      return preview === undefined && results[at]?.errorUpdateCount !== 0 ? [] : [[name, preview] as const];
    }),
  );
}
