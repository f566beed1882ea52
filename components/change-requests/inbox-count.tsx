'use client';

import { useInfiniteQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { requestsQuery } from '../shell/queries/requests.ts';
import { useConsole } from '../shell/console-provider.tsx';

/** Number of change requests that wait for the user; nothing if there are none. */
export function InboxCount(): ReactElement | null {
  const page = useInfiniteQuery(requestsQuery(useConsole().api, 'waiting')).data?.pages[0]?.data;
  if (page === undefined || page.items.length === 0) return null;
  return (
    <span className="tnum ml-1.5 rounded-full bg-accent px-1.5 text-2xs font-medium text-on-accent">
      {page.items.length}
      {page.nextCursor === null ? null : '+'}
      <span className="sr-only"> waiting for you</span>
    </span>
  );
}
