'use client';

import type { ReactElement } from 'react';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import { text } from '../catalogue.ts';
import { Button } from '../ui/button.tsx';
import { OnDemand } from '../ui/on-demand.tsx';
import { HealthDot } from './health-dot.tsx';

const loadDetails = () => import('./status-popup.tsx');

/** Status of a healthy cluster in one word. A click shows every node and its version. */
export function StatusButton({ status, live }: { readonly status: ClusterStatus | null; readonly live: boolean }): ReactElement {
  return (
    <section aria-label={text.cluster.region} className="flex items-center">
      {status === null ? (
        <span className="px-2 text-xs text-ink-faint">{text.cluster.connecting}</span>
      ) : (
        <OnDemand
          kind="dialog"
          load={loadDetails}
          popup={{ status }}
          trigger={
            <Button look="quiet" size="sm" className="text-ink-soft">
              <HealthDot verdict={status.cluster.verdict} live={false} />
              <span className="max-sm:sr-only">{text.cluster.verdicts[status.cluster.verdict]}</span>
              <span className="sr-only">{text.cluster.details}</span>
            </Button>
          }
        />
      )}
      <span className="sr-only">{live ? text.cluster.live : text.cluster.connecting}</span>
    </section>
  );
}
