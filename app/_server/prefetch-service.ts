import type { QueryClient } from '@tanstack/react-query';
import { prefetchPolicies } from '@/components/policies/queries.ts';
import type { ConsoleApi } from '@/components/shell/queries/console-api.ts';
import { namespacesQuery, selectionAt } from '@/components/shell/queries/namespace-lists.ts';
import { environmentsOf } from '@/lib/contract/stages.ts';
import { prefetchNames } from './prefetch-names.ts';

/** Reads the environments of a path, and their policies. */
export async function prefetchService(api: ConsoleApi, queries: QueryClient, path: string): Promise<void> {
  await prefetchNames(api, queries, path);
  const names = queries.getQueryData(namespacesQuery(api, selectionAt(path)).queryKey)?.data.items.map(({ namespace }) => namespace);
  if (names !== undefined) await prefetchPolicies(queries, api, path, environmentsOf(path, names));
}
