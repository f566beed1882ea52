'use client';

import { usePathname, useSearchParams } from 'next/navigation';
import { useEffect, useSyncExternalStore } from 'react';

/** Address that a page has written, with the one that the router reported at that time. */
interface WrittenAddress {
  readonly path: string;
  readonly known: string;
  readonly search: string;
}

let lastWrite: WrittenAddress | null = null;
const listeners = new Set<() => void>();

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  addEventListener('popstate', listener);
  return () => {
    listeners.delete(listener);
    removeEventListener('popstate', listener);
  };
}

const currentWrite = (): WrittenAddress | null => (lastWrite?.search === window.location.search ? lastWrite : null);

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
  const routerParams = useSearchParams();
  const known = routerParams.toString();
  const pageWrite = useSyncExternalStore(subscribe, currentWrite, () => null);
  useEffect(() => {
    if (lastWrite !== null && (lastWrite.path !== path || lastWrite.known !== known)) lastWrite = null;
  }, [path, known]);
  const isAhead = pageWrite !== null && pageWrite.path === path && pageWrite.known === known;
  return {
    query: isAhead ? new URLSearchParams(pageWrite.search) : routerParams,
    write: (address, how = 'replace') => {
      window.history[how === 'push' ? 'pushState' : 'replaceState'](null, '', address);
      lastWrite = { path, known, search: window.location.search };
      for (const listener of listeners) listener();
    },
  };
}
