import { useSyncExternalStore } from 'react';
import { leaderCookieName } from './leader-reads.ts';
import { cookieSlot } from './token-storage.ts';

const listeners = new Set<() => void>();

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

/** Returns the node because of which this browser reads from the leader; null if it does not. */
export function nodeBehind(clusterId: string): string | null {
  return (typeof document !== 'undefined' && cookieSlot(leaderCookieName(clusterId)).read()) || null;
}

export function setNodeBehind(clusterId: string, node: string | null): void {
  cookieSlot(leaderCookieName(clusterId)).write(node ?? '');
  for (const listener of listeners) listener();
}

export function useNodeBehind(clusterId: string): string | null {
  return useSyncExternalStore(
    subscribe,
    () => nodeBehind(clusterId),
    () => null,
  );
}
