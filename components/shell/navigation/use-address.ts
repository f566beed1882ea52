'use client';

import { usePathname, useSearchParams } from 'next/navigation';
import { useEffect, useSyncExternalStore } from 'react';

/** Address that a page has written, with the one that the router reported at that time. */
interface Written {
  readonly path: string;
  readonly known: string;
  readonly search: string;
}

let written: Written | null = null;
const listeners = new Set<() => void>();

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

const latest = (): Written | null => (written?.search === window.location.search ? written : null);

export interface Address {
  readonly query: Pick<URLSearchParams, 'get'>;
  /** Changes the address of the page without loading anything. */
  readonly write: (address: string, how?: 'replace' | 'push') => void;
}

/**
 * Returns the current address, and a function that changes it. The router of Next.js sometimes misses a change that is made while it is
 * still loading the page. Therefore an address that was written here counts until the router reports a new one.
 */
export function useAddress(): Address {
  const path = usePathname();
  const router = useSearchParams();
  const known = router.toString();
  const own = useSyncExternalStore(subscribe, latest, () => null);
  useEffect(() => {
    if (written !== null && (written.path !== path || written.known !== known)) written = null;
  }, [path, known]);
  const isAhead = own !== null && own.path === path && own.known === known;
  return {
    query: isAhead ? new URLSearchParams(own.search) : router,
    write: (address, how = 'replace') => {
      window.history[how === 'push' ? 'pushState' : 'replaceState'](null, '', address);
      written = { path, known, search: window.location.search };
      for (const listener of listeners) listener();
    },
  };
}
