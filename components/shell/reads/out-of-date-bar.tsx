'use client';

import { notifyManager, useQueryClient } from '@tanstack/react-query';
import { type ReactElement, useCallback, useSyncExternalStore } from 'react';
import { Button } from '../../ui/button.tsx';
import { Moment, useNow } from '../../ui/time.tsx';
import { useLive } from '../live/live-provider.tsx';
import { isSilent } from '../live/staleness.ts';
import { isShown, outOfDateSince } from './out-of-date.ts';

/** Returns the last time at which the page was known to be current; null if it still is. */
export function useOutOfDateSince(): number | null {
  const cache = useQueryClient().getQueryCache();
  const live = useLive();
  const nowMs = useNow(1000);
  // A partial stream has statuses but no changes, and does not say since when.
  const silentSinceMs = live.partial ? 0 : isSilent(live, nowMs) ? (live.statusAtMs ?? 0) : null;
  return useSyncExternalStore(
    // The cache also notifies while React renders.
    useCallback((onChange) => cache.subscribe(notifyManager.batchCalls(onChange)), [cache]),
    () => outOfDateSince(cache.getAll(), silentSinceMs),
    () => null,
  );
}

/** Bar that says how old the page's data is, unless it is known to be current. */
export function OutOfDateBar(): ReactElement | null {
  const queries = useQueryClient();
  const sinceMs = useOutOfDateSince();
  if (sinceMs === null) return null;
  return (
    <section
      aria-label="Age of the data"
      data-testid="out-of-date"
      className="flex min-h-9 shrink-0 items-center gap-3 border-t border-warn/40 bg-warn-wash px-4 text-xs"
    >
      <p aria-live="polite">
        This page may be out of date.
        {sinceMs === 0 ? null : (
          <>
            {' '}
            It shows data as of <Moment time={new Date(sinceMs).toISOString()} />.
          </>
        )}
      </p>
      <Button size="sm" onClick={() => void queries.refetchQueries({ predicate: isShown })}>
        Refresh
      </Button>
    </section>
  );
}
