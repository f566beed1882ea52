'use client';

import type { ReactElement } from 'react';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import { lagText } from '../shell/reads/format-freshness.ts';
import { formatNumber } from '../ui/format.ts';
import { ageText } from '../ui/time.tsx';
import { cx } from '../ui/cx.ts';
import { type NodeSummary, summarize } from '../shell/live/cluster-summary.ts';
import { leadershipText, NODE_STATE_LABELS, REPLICA_ROLE_LABELS } from './node-labels.ts';
import { outageText } from '../shell/writes/outage-text.ts';
import { LagChart, type LagSample } from './lag-chart.tsx';

export interface StripProps {
  readonly status: ClusterStatus;
  readonly samples: readonly LagSample[];
  readonly nowMs: number;
}

const SPAN_MS = 60_000;

/** Strip with each node's lag and a chart of the greatest one, or with the reason why nothing can be saved. */
export function ClusterStrip({ status, samples, nowMs }: StripProps): ReactElement {
  const { nodes, groups, lag } = summarize(status);
  const outage = outageText(status);
  return (
    <section
      aria-label="Replication"
      className="flex min-h-9 shrink-0 items-center gap-x-4 overflow-hidden border-b bg-sunken px-3 text-xs sm:px-4"
    >
      <output className={outage === null ? 'sr-only' : 'font-medium text-bad'}>
        {outage ?? `The cluster is ${status.cluster.verdict}`}
      </output>
      <ul aria-label="Nodes" className="hidden items-center gap-1 md:flex">
        {nodes.map((node) => (
          <NodeCell key={node.id} node={node} groups={groups} />
        ))}
      </ul>
      {outage !== null ? null : (
        <div className="flex items-center gap-2">
          <span className="text-ink-faint">Slowest node</span>
          <LagChart samples={samples.filter(({ atMs }) => atMs > nowMs - SPAN_MS * 1.5)} nowMs={nowMs} spanMs={SPAN_MS} />
          <output
            aria-label="Commit lag"
            aria-live="off"
            className={cx('tnum', (lag ?? 0) > 0 ? 'font-medium text-warn' : 'text-ink-soft')}
          >
            {lagText(lag)}
          </output>
        </div>
      )}
    </section>
  );
}

function NodeCell({ node, groups }: { readonly node: NodeSummary; readonly groups: number }): ReactElement {
  const role = roleText(node, groups);
  const lag = node.fresh ? lagText(node.lag) : `${NODE_STATE_LABELS[node.state]}, as of ${ageText(node.ageMs)}`;
  const isBehind = node.fresh && node.lag !== null && node.lag > 0;
  // In a cluster with one group, a leader is never behind. With several groups, it may be behind in one that it does not lead.
  const isLeader = node.leads > 0 && node.fresh && !isBehind;
  return (
    <li
      aria-label={`${node.id}, ${role}, ${lag}`}
      title={`${node.id} · ${role} · ${lag}`}
      className={cx(
        'tnum flex h-6 items-center gap-1.5 rounded-sm border px-1.5',
        isBehind ? 'border-warn/40 bg-warn-wash' : 'border-line bg-surface',
        !node.fresh && 'border-dashed',
      )}
    >
      <span className={cx('font-mono font-medium', !node.fresh && 'text-ink-faint')}>{node.id}</span>
      {isLeader ? <span className="text-ink-soft">{groups > 1 ? role : 'leader'}</span> : null}
      {isLeader ? null : (
        <span className={isBehind ? 'font-medium text-warn' : 'text-ink-faint'}>
          {node.fresh ? (node.lag === null ? '?' : node.lag === 0 ? '0' : `−${formatNumber(node.lag)}`) : NODE_STATE_LABELS[node.state]}
        </span>
      )}
    </li>
  );
}

/** Returns a node's role, or the number of groups that it leads if there are several. */
function roleText({ role, state, leads }: NodeSummary, groups: number): string {
  if (groups > 1 && role !== null) return leadershipText(leads, groups);
  return role === null ? NODE_STATE_LABELS[state] : REPLICA_ROLE_LABELS[role];
}
