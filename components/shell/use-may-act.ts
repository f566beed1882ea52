'use client';

import { useConsole } from './console-provider.tsx';

/** Returns whether the reader may act on the cluster. Only administrators whose access is not limited to some namespaces may do so. */
export function useMayAct(): boolean {
  const { session } = useConsole();
  return session.grants.some(({ role, scope }) => role === 'admin' && scope === null);
}
