import type { Query, QueryClient, QueryKey } from '@tanstack/react-query';

/**
 * Refetches what an acknowledged write has changed. A response that cannot be replaced is dropped, so that its page waits instead of
 * offering the actions of the earlier state. Resolves when none of the earlier responses is left.
 */
export async function showAcknowledged(queries: QueryClient, queryKey: QueryKey): Promise<void> {
  // A read that began before the write would bring the earlier state back.
  await queries.cancelQueries({ queryKey });
  const cache = queries.getQueryCache();
  void queries.invalidateQueries({ queryKey });
  const outdated = new Set(cache.findAll({ queryKey }));
  await new Promise<void>((resolve) => {
    const settle = (query: Query): void => {
      const { isInvalidated, fetchStatus, fetchFailureCount, data } = query.state;
      const isRefetching = isInvalidated && fetchStatus === 'fetching' && fetchFailureCount === 0;
      if (isRefetching || !outdated.delete(query)) return;
      if (isInvalidated && data !== undefined) void queries.resetQueries({ queryKey: query.queryKey, exact: true });
    };
    const settleAll = (): void => {
      for (const query of outdated) settle(query);
      if (outdated.size > 0) return;
      unsubscribe();
      resolve();
    };
    // An event of the stream restarts a refetch in two steps, between which it must not count as failed.
    const unsubscribe = cache.subscribe(() => queueMicrotask(settleAll));
    settleAll();
  });
}
