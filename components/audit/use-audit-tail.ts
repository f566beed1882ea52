'use client';

import { useQueryClient } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import type { AuditEvent } from '../../lib/contract/model.ts';
import { type AuditFilter, matchesAudit } from './filter.ts';
import { useLiveEvents } from '../shell/live/live-provider.tsx';
import { keys } from '../shell/queries/keys.ts';

/** Maximum number of new events that are kept. Nobody reads more one by one. */
const WAITING_MAX = 500;

interface Tail {
  readonly filter: AuditFilter;
  /** New events that are not shown yet, the oldest first. */
  readonly waiting: readonly AuditEvent[];
  readonly shown: readonly AuditEvent[];
  readonly capped: boolean;
}

export interface AuditTail {
  /** New events that match the filter but are not shown yet, the oldest first. */
  readonly waiting: readonly AuditEvent[];
  /** New events that the user has asked to see. */
  readonly shown: readonly AuditEvent[];
  /** Whether more events have arrived than are kept. */
  readonly capped: boolean;
  readonly show: () => void;
}

function emptyTail(filter: AuditFilter): Tail {
  return { filter, waiting: [], shown: [], capped: false };
}

/** Collects new events that match the filter until the user asks for them. A different filter starts with an empty list. */
export function useAuditTail(filter: AuditFilter, following: boolean): AuditTail {
  const [tail, setTail] = useState(() => emptyTail(filter));
  if (tail.filter !== filter) setTail(emptyTail(filter));
  const queries = useQueryClient();
  // The cached list is incomplete without its tail.
  useEffect(
    () => () => void queries.invalidateQueries({ queryKey: keys.audit(filter), exact: true, refetchType: 'none' }),
    [queries, filter],
  );

  useLiveEvents((kind, data) => {
    if (kind !== 'audit' || !following) return;
    const event = data as AuditEvent;
    if (!matchesAudit(filter, event)) return;
    setTail((before) => {
      if ([...before.waiting, ...before.shown].some(({ id }) => id === event.id)) return before;
      const capped = before.waiting.length >= WAITING_MAX;
      return { ...before, waiting: [...(capped ? before.waiting.slice(1) : before.waiting), event], capped: before.capped || capped };
    });
  });

  return {
    ...tail,
    show: () => setTail((before) => ({ ...before, waiting: [], shown: [...before.shown, ...before.waiting], capped: false })),
  };
}
