'use client';

import type { ReactElement } from 'react';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import { Button } from '../ui/button.tsx';
import { OnDemand } from '../ui/on-demand.tsx';
import { HealthDot } from './health-dot.tsx';
import { VERDICT_LABELS } from './strings.ts';

const loadDetails = () => import('./status-popup.tsx');

/** Status of a healthy cluster in one word. A click shows every node and its version. */
export function StatusButton({ status, live }: { readonly status: ClusterStatus | null; readonly live: boolean }): ReactElement {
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
