'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { type ReactElement, useEffect } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { hasCaughtUp } from '../shell/live/cluster-summary.ts';
import { useLive } from '../shell/live/live-provider.tsx';
import { LATEST } from '../shell/queries/console-api.ts';
import { setNodeBehind } from '../shell/reads/node-behind.ts';
import { Button } from '../ui/button.tsx';
import { toast } from '../ui/toast.ts';
import { useHydrated } from '../ui/use-hydrated.ts';
import { keys } from '../shell/queries/keys.ts';

const BAR = 'flex shrink-0 flex-wrap items-center gap-x-3 gap-y-1 border-b border-warn/30 bg-warn-wash px-3 py-1.5 text-xs sm:px-4';

/** Interval at which change requests are refetched. A node that is behind reports none of their steps. */
const POLL_MS = 2000;

/** Offers to read from the leader while a node is behind, or says that it does, until the node has caught up. */
export function LagBar({ node, isFromLeader }: { readonly node: string; readonly isFromLeader: boolean }): ReactElement {
  const { clusterId, api, readFromLeader } = useConsole();
  const { status } = useLive();
  const queries = useQueryClient();
  const hydrated = useHydrated();
  useEffect(() => {
    if (isFromLeader && status !== null && hasCaughtUp(status, node, api.client.session.token)) setNodeBehind(clusterId, null);
  }, [isFromLeader, node, status, clusterId, api]);
  useEffect(() => {
    const timer = setInterval(() => void queries.invalidateQueries({ queryKey: keys.requests() }, { cancelRefetch: false }), POLL_MS);
    return () => clearInterval(timer);
  }, [queries]);
  const switchToLeader = useMutation({
    mutationFn: async () => {
      await readFromLeader(node);
      // The node forwards only reads whose token it lacks, so the session learns the leader's version.
      await api.client.namespaces.list({ ...LATEST, limit: 1 }).page();
      await queries.invalidateQueries();
    },
    onError: (error) => toast({ variant: 'bad', title: error.message }),
  });
  if (isFromLeader)
    return (
      <section aria-label="Read from the leader" className={BAR}>
        <output>Reading from the leader until {node} has caught up. Live updates are delayed until then.</output>
      </section>
    );
  return (
    // Hidden while a waiting read shows its notice, which also offers to read from the leader.
    <section aria-label="Outdated pages" className={`${BAR} [body:has([data-waiting])_&]:hidden`}>
      <output>{node} is behind, so its pages may be outdated.</output>
      <Button size="sm" disabled={!hydrated} onClick={() => switchToLeader.mutate()}>
        Read from the leader
      </Button>
    </section>
  );
}
