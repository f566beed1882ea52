'use client';

import { useQueryClient } from '@tanstack/react-query';
import { useEffect } from 'react';
import { isStalled } from '../../shell/live/cluster-summary.ts';
import { ownWritesOf } from '../../shell/queries/newest.ts';
import { allSaves } from './last-saves.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { useLive } from '../../shell/live/live-provider.tsx';

/** Shows what other tabs save while this node is stalled, because a stalled node sends no events. */
export function useSavesOfOtherTabs(): void {
  const live = useLive();
  const status = live.connection === 'lost' ? null : live.status;
  const { clusterId, api } = useConsole();
  const queries = useQueryClient();
  useEffect(() => {
    if (status === null || !isStalled(status, status.node)) return;
    for (const [namespace, token] of allSaves(clusterId)) {
      // Saves from before a restore from a backup belong to another history.
      if (ownWritesOf(queries).get(namespace) === token || !token.startsWith(`${status.cluster.id}.${status.cluster.lineage}/`)) continue;
      api.client.session.observe(token);
      void import('../queries/own-writes.ts').then(
        ({ showWrite }) => showWrite(queries, { namespace, token, revisions: null }),
        // The next status tries again.
        () => undefined,
      );
    }
  }, [status, clusterId, queries, api]);
}
