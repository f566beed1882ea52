'use client';

import { usePathname } from 'next/navigation';
import type { ReactElement } from 'react';
import { Suspense } from 'react';
import { needsAttention } from './attention.ts';
import { ClusterStrip } from './status-strip.tsx';
import { paths } from '../shell/paths.ts';
import { useNow } from '../ui/time.tsx';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { useLive } from '../shell/live/live-provider.tsx';
import { isSilent, stalenessOf } from '../shell/live/staleness.ts';
import { useNodeBehind } from '../shell/reads/node-behind.ts';
import { Button } from '../ui/button.tsx';
import { sidePart } from '../ui/lazy-part.ts';
import { OnDemand } from '../ui/on-demand.tsx';
import { HealthDot } from './health-dot.tsx';
import { VERDICT_LABELS } from './strings.ts';

const LagBar = sidePart(async () => (await import('./lag-bar.tsx')).LagBar);
const loadDetails = () => import('./status-popup.tsx');

/** Time span of the chart in the strip. */
const STRIP_MS = 60_000;

/** Pages that always show the whole state of the cluster, because they are about it. */
const IN_FULL = [paths.cluster, paths.lab, paths.shards()];

/**
 * State of the cluster. It is a word in the bar if everything is well. If there is a problem, or the page is about the cluster, it is a
 * strip below the bar.
 */
export function LiveStatus({ place }: { readonly place: 'bar' | 'strip' }): ReactElement | null {
  const live = useLive();
  const path = usePathname();
  const now = useNow(1000);
  const nowMs = Math.max(now, live.statusAtMs ?? 0);
  const left = useNodeBehind(useConsole().clusterId);
  const stale = stalenessOf(live, nowMs);
  const behind = left ?? (stale?.cause === 'is behind' ? stale.node : null);
  const connection = isSilent(live, nowMs) ? 'lost' : live.connection;
  const inFull = IN_FULL.includes(path) || needsAttention({ ...live, connection, nowMs });
  if (place === 'bar') return inFull ? null : <StatusButton status={live.status} live={live.connection === 'live'} />;
  return (
    <>
      {inFull ? (
        <ClusterStrip
          status={live.status}
          connection={connection}
          ageMs={live.statusAtMs === null ? null : nowMs - live.statusAtMs}
          samples={live.samples.filter(({ atMs }) => atMs > nowMs - STRIP_MS * 1.5)}
          nowMs={nowMs}
          spanMs={STRIP_MS}
        />
      ) : null}
      <Suspense>{behind === null ? null : <LagBar node={behind} isFromLeader={left !== null} />}</Suspense>
    </>
  );
}

/** Status of a healthy cluster in one word. A click shows every node and its version. */
function StatusButton({ status, live }: { readonly status: ClusterStatus | null; readonly live: boolean }): ReactElement {
  return (
    <section aria-label="Cluster status" className="flex items-center">
      {status === null ? (
        <span className="px-2 text-xs text-ink-faint">connecting</span>
      ) : (
        <OnDemand
          kind="dialog"
          load={loadDetails}
          popup={{ status }}
          trigger={
            <Button look="quiet" size="sm" className="text-ink-soft">
              <HealthDot verdict={status.cluster.verdict} live={false} />
              <span className="max-sm:sr-only">{VERDICT_LABELS[status.cluster.verdict]}</span>
              <span className="sr-only">Status of all nodes</span>
            </Button>
          }
        />
      )}
      <span className="sr-only">{live ? 'live' : 'connecting'}</span>
    </section>
  );
}
