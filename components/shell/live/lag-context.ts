'use client';

import { createContext, useContext } from 'react';
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import { summarize } from './cluster-summary.ts';

/** Provides the latest status of the cluster; null if there is none. */
export const LagProvider = createContext<ClusterStatus | null>(null);

/** Returns a function for a node's current commit lag, as in the status strip; null if it is unknown, undefined without a status. */
export function useLagOf(): (node: string) => number | null | undefined {
  const status = useContext(LagProvider);
  return (node) => (status === null ? undefined : (summarize(status).nodes.find(({ id }) => id === node)?.lag ?? null));
}
