'use client';

import { type UseInfiniteQueryResult, useQueryClient } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import type { AuditEvent } from '../../lib/contract/model.ts';
import { type AuditFilter, matchesAudit } from './filter.ts';
import { useLiveEvents } from '../shell/live/live-provider.tsx';
import { keys } from '../shell/queries/keys.ts';
import { precedesVersion, reachesVersion } from '../shell/queries/newest.ts';

/** New events are counted up to this number. */
export const COUNTED_MAX = 500;

interface Arrivals {
  readonly filter: AuditFilter;
  readonly events: readonly Pick<AuditEvent, 'id' | 'version'>[];
}

export interface NewEvents {
  /** Up to one more than `COUNTED_MAX`. */
  readonly count: number;
  readonly show: () => Promise<void>;
}

/** Counts the events that match the filter and are newer than its list. The stream may lack some, so showing them reads the list again. */
export function useNewEvents(filter: AuditFilter, following: boolean, list: Pick<UseInfiniteQueryResult, 'data' | 'refetch'>): NewEvents {
  const [arrivals, setArrivals] = useState<Arrivals>({ filter, events: [] });
  if (arrivals.filter !== filter) setArrivals({ filter, events: [] });
  const queries = useQueryClient();
  // The count is lost with its filter, so the cached list must not pass as current.
  useEffect(
    () => () => void queries.invalidateQueries({ queryKey: keys.audit(filter), exact: true, refetchType: 'none' }),
    [queries, filter],
  );
  // Nothing is counted while the page does not follow, so the list is read again afterwards.
  useEffect(() => (following ? undefined : () => void queries.invalidateQueries({ queryKey: keys.audits() })), [queries, following]);

  useLiveEvents((kind, data) => {
    // After a restore, the versions of earlier events are never reached.
    if (kind === 'resumed') setArrivals({ filter, events: [] });
    if (kind !== 'audit' || !following || !matchesAudit(filter, data as AuditEvent)) return;
    const { id, version } = data as AuditEvent;
    setArrivals((before) =>
      before.events.some((event) => event.id === id)
        ? before
        : { ...before, events: [...before.events.slice(-COUNTED_MAX), { id, version }] },
    );
  });

  const show = async (): Promise<void> => {
    const { data, isSuccess } = await list.refetch({ cancelRefetch: false });
    // A list has no version of a group that has been retired since.
    const read = new Set(isSuccess ? arrivals.events.filter(({ version }) => !precedesVersion(data, version)) : []);
    setArrivals((before) => ({ ...before, events: before.events.filter((event) => !read.has(event)) }));
  };
  return { count: list.data === undefined ? 0 : arrivals.events.filter(({ version }) => !reachesVersion(list.data, version)).length, show };
}
