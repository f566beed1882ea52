/** Decides from the query cache whether the page is current. */
import type { Query } from '@tanstack/react-query';

/** Whether the page shows a response of this query, and that response can become outdated. */
export function isShown(query: Query): boolean {
  const upkeep = query.meta?.['upkeep'];
  return query.state.data !== undefined && query.isActive() && upkeep !== 'unchanging' && upkeep !== 'input';
}

/** Whether the last read has failed, or a write may have changed the response and no read is under way. */
function isOutdated({ state }: Query): boolean {
  return state.status === 'error' || state.fetchFailureCount > 0 || (state.isInvalidated && state.fetchStatus === 'idle');
}

/**
 * Returns the last time at which all of the page was known to be current; null if it still is.
 *
 * @param silentSinceMs time until which the event stream has reported changes, or 0 if that is unknown; null if it still does
 */
export function outOfDateSince(queries: readonly Query[], silentSinceMs: number | null): number | null {
  const shown = queries.filter(isShown);
  const times = shown.filter(isOutdated).map(({ state }) => state.dataUpdatedAt);
  if (silentSinceMs !== null) {
    const readAtMs = shown.length === 0 ? 0 : Math.min(...shown.map(({ state }) => state.dataUpdatedAt));
    times.push(Math.max(silentSinceMs, readAtMs));
  }
  return times.length === 0 ? null : Math.min(...times);
}
