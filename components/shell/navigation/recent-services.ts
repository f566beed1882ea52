'use client';

import { useEffect, useMemo } from 'react';
import { isNamespace } from '../../../lib/contract/names.ts';
import { useHydrated } from '../../ui/use-hydrated.ts';
import { useConsole } from '../console-provider.tsx';

const RECENT_MAX = 6;

function useStorageName(): string {
  const { clusterId, session } = useConsole();
  return `confman_recent_${clusterId}_${session.actor.id}`;
}

function load(name: string): readonly string[] {
  try {
    return (localStorage.getItem(name) ?? '').split(' ').filter(isNamespace);
  } catch {
    // The storage is disabled.
    return [];
  }
}

/** Returns the services that this user has last opened in this browser, the latest first. Some may no longer exist. */
export function useRecentServices(): readonly string[] {
  const [name, hydrated] = [useStorageName(), useHydrated()];
  return useMemo(() => (hydrated ? load(name) : []), [name, hydrated]);
}

export function useRecordVisit(service: string | null): void {
  const name = useStorageName();
  useEffect(() => {
    try {
      if (service !== null) localStorage.setItem(name, [...new Set([service, ...load(name)])].slice(0, RECENT_MAX).join(' '));
    } catch {
      // The storage is disabled or full.
    }
  }, [name, service]);
}
