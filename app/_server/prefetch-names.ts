import type { QueryClient } from '@tanstack/react-query';
import type { ConsoleApi } from '@/components/shell/queries/console-api.ts';
import { namespacesQuery, selectionAt } from '@/components/shell/queries/namespace-lists.ts';
import { failureOf } from './prefetch.tsx';

/** Reads what `useNamesAt` returns for some paths. After a failure, the browser asks again. */
export async function prefetchNames(api: ConsoleApi, queries: QueryClient, ...paths: readonly string[]): Promise<void> {
  await Promise.all(paths.map(async (path) => failureOf(queries.query(namespacesQuery(api, selectionAt(path))))));
}
