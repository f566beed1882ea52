'use client';

import { useQueryClient } from '@tanstack/react-query';
import type { ReactElement, ReactNode } from 'react';
import { useEffect } from 'react';
import { LagProvider } from './lag-context.ts';
import { hasCaughtUp, isStalled } from './cluster-summary.ts';
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import { ownWritesOf } from '../queries/newest.ts';
import { allSaves } from '../../entries/review/last-saves.ts';
import { useConsole } from '../console-provider.tsx';
import { setNodeBehind, useNodeBehind } from '../reads/node-behind.ts';

/** Provides the current lag of all nodes. A stalled node sends no events, so this also handles what other tabs have saved meanwhile. */
export function NodeLag({ status, children }: { readonly status: ClusterStatus | null; readonly children: ReactNode }): ReactElement {
  const { clusterId, reader } = useConsole();
  const queries = useQueryClient();
  useEffect(() => {
    if (status === null || !isStalled(status, status.node)) return;
    for (const [namespace, token] of allSaves(clusterId)) {
      // Saves from before a restore from a backup belong to another history.
      if (ownWritesOf(queries).get(namespace) === token || !token.startsWith(`${status.cluster.id}.${status.cluster.lineage}/`)) continue;
      reader.client.session.observe(token);
      void import('../../entries/queries/own-writes.ts').then(
        ({ showWrite }) => showWrite(queries, { namespace, token, revisions: null }),
        // The next status tries again.
        () => undefined,
      );
    }
  }, [status, clusterId, queries, reader]);
  return <LagProvider value={status}>{children}</LagProvider>;
}

/** Says that reads go to the leader, and ends that when the node has caught up. */
export function LeaderReads({ status }: { readonly status: ClusterStatus | null }): ReactElement | null {
  const { clusterId, reader } = useConsole();
  const node = useNodeBehind(clusterId);
  useEffect(() => {
    if (node !== null && status !== null && hasCaughtUp(status, node, reader.client.session.token)) setNodeBehind(clusterId, null);
  }, [node, status, clusterId, reader]);
  if (node === null) return null;
  return (
    <section aria-label="Read from the leader" className="shrink-0 border-b border-warn/30 bg-warn-wash px-3 py-1.5 text-xs sm:px-4">
      <output>Reading from the leader until {node} has caught up. Live updates are delayed until then.</output>
    </section>
  );
}
