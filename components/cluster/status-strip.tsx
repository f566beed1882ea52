'use client';

import { Activity, ChevronDown, TriangleAlert } from 'lucide-react';
import type { ReactElement } from 'react';
import { Suspense } from 'react';
import { nodeFailures } from '../../lib/contract/cluster-health.ts';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import { lagText } from '../shell/reads/strings.ts';
import { formatNumber } from '../ui/format.ts';
import { ageText } from '../ui/time.tsx';
import { buttonStyle } from '../ui/button.tsx';
import { cx } from '../ui/cx.ts';
import { sidePart } from '../ui/lazy-part.ts';
import { OnDemand } from '../ui/on-demand.tsx';
import type { LagSample } from './lag-chart.tsx';
import type { ClusterSummary, NodeSummary } from '../shell/live/cluster-summary.ts';
import { summarize } from '../shell/live/cluster-summary.ts';
import { HealthDot } from './health-dot.tsx';
import { leadershipText, NODE_STATE_LABELS, nodeLagText, REPLICA_ROLE_LABELS, VERDICT_LABELS } from './strings.ts';

export interface StripProps {
  readonly status: ClusterStatus | null;
  /** State of the event stream. */
  readonly connection: 'connecting' | 'live' | 'lost';
  /** Time since the status arrived; null if there is none. */
  readonly ageMs: number | null;
  readonly samples: readonly LagSample[];
  readonly nowMs: number;
  readonly spanMs: number;
}

/** Chart that is loaded on demand. If the node cannot be reached, the strip is shown without it. */
const LagChart = sidePart(async () => (await import('./lag-chart.tsx')).LagChart);
const loadDetails = () => import('./status-popup.tsx');

/**
 * Strip with the state of the cluster: the verdict, each node's lag, the chart of the slowest node's lag in the last minute, and the age of
 * the data.
 */
export function ClusterStrip({ status, connection, ageMs, samples, nowMs, spanMs }: StripProps): ReactElement {
  const summary = status === null ? null : summarize(status);
  const live = connection === 'live';
  // What was true when the stream was lost says nothing about the cluster now.
  const verdict = connection === 'lost' ? null : (summary?.verdict ?? null);
  return (
    <section
      aria-label="Cluster status"
      className="flex h-9 shrink-0 items-center gap-x-4 overflow-hidden border-b bg-sunken px-3 text-xs sm:px-4"
    >
      <output className="flex min-w-0 items-center gap-2">
        <HealthDot verdict={verdict} live={live} />
        <span className={cx('font-medium', verdict === 'unavailable' && 'text-bad')}>
          {verdict === null ? 'Unknown' : VERDICT_LABELS[verdict]}
          {verdict === null || summary === null || summary.leaderless.length === 0
            ? null
            : ` in ${new Intl.ListFormat('en').format(summary.leaderless)}`}
        </span>
        {verdict === null || status === null ? null : (
          <span className="hidden truncate text-ink-faint lg:inline">tolerates {nodeFailures(status.cluster.canLose)}</span>
        )}
      </output>
      <ul aria-label="Nodes" className="hidden items-center gap-1 md:flex">
        {summary?.nodes.map((node) => (
          <NodeCell key={node.id} node={node} groups={summary.groups} />
        ))}
      </ul>
      <div className="flex items-center gap-2">
        <span className="hidden text-ink-faint xl:inline">Commit lag</span>
        <span className="hidden sm:block">
          <Suspense>
            <LagChart samples={samples} nowMs={nowMs} spanMs={spanMs} />
          </Suspense>
        </span>
        <output aria-label="Commit lag" aria-live="off" className={cx('tnum whitespace-nowrap sm:min-w-16', lagColour(summary))}>
          <span className="text-ink-faint sm:hidden">Commit lag: </span>
          {lagText(summary?.lag ?? null)}
        </output>
      </div>
      <div className="ml-auto flex min-w-0 items-center gap-3">
        {summary?.served ? <Served node={summary.served} groups={summary.groups} /> : null}
        <Age connection={connection} ageMs={ageMs} />
        {status === null ? null : (
          <OnDemand
            kind="dialog"
            load={loadDetails}
            popup={{ status }}
            trigger={
              <button
                type="button"
                aria-label="Status of all nodes"
                className={cx(buttonStyle({ look: 'quiet', size: 'icon-xs' }), '-mr-1.5')}
              >
                <ChevronDown aria-hidden />
              </button>
            }
          />
        )}
      </div>
    </section>
  );
}

function lagColour(summary: ClusterSummary | null): string {
  if (summary === null || summary.lag === null) return 'text-ink-faint';
  return summary.lag === 0 ? 'text-ink-soft' : 'text-warn font-medium';
}

function NodeCell({ node, groups }: { readonly node: NodeSummary; readonly groups: number }): ReactElement {
  const role = roleOf(node, groups);
  const lag = node.fresh ? nodeLagText(node.lag) : `${NODE_STATE_LABELS[node.state]}, as of ${ageText(node.ageMs)}`;
  const behind = node.fresh && node.lag !== null && node.lag > 0;
  // In a cluster with one group, a leader is never behind. With several groups, it may be behind in one that it does not lead.
  const leads = node.leads > 0 && node.fresh && !behind;
  return (
    <li
      aria-label={`${node.id}, ${role}, ${lag}`}
      title={`${node.id} · ${role} · ${lag}`}
      className={cx(
        'tnum flex h-6 items-center gap-1.5 rounded-sm border px-1.5',
        behind ? 'border-warn/40 bg-warn-wash' : 'border-line bg-surface',
        !node.fresh && 'border-dashed',
      )}
    >
      <span className={cx('font-mono font-medium', !node.fresh && 'text-ink-faint')}>{node.id}</span>
      {leads ? <span className="text-ink-soft">{groups > 1 ? role : 'leader'}</span> : null}
      {leads ? null : (
        <span className={behind ? 'font-medium text-warn' : 'text-ink-faint'}>
          {node.fresh ? (node.lag === null ? '?' : node.lag === 0 ? '0' : `−${formatNumber(node.lag)}`) : NODE_STATE_LABELS[node.state]}
        </span>
      )}
    </li>
  );
}

/** Returns a node's role, or the number of groups that it leads if there are several. */
function roleOf({ role, state, leads }: NodeSummary, groups: number): string {
  if (groups > 1 && role !== null) return leadershipText(leads, groups);
  return role === null ? NODE_STATE_LABELS[state] : REPLICA_ROLE_LABELS[role];
}

function Served({ node, groups }: { readonly node: NodeSummary; readonly groups: number }): ReactElement {
  return (
    <span className="hidden min-w-0 items-center gap-2 truncate text-ink-soft sm:flex" title="This page is served by">
      <span className="sr-only">This page is served by </span>
      <span className="truncate">
        {node.id} · {node.role === null ? 'Unknown' : roleOf(node, groups)}
      </span>
      {node.term === null || node.appliedIndex === null || groups > 1 ? null : (
        <span className="tnum hidden font-mono whitespace-nowrap text-ink lg:inline">
          applied {node.term}:{node.appliedIndex}
        </span>
      )}
    </span>
  );
}

function Age({ connection, ageMs }: { readonly connection: StripProps['connection']; readonly ageMs: number | null }): ReactElement {
  if (connection === 'live') {
    const fresh = ageMs === null || ageMs < 3000;
    return (
      <span className="flex items-center gap-1 whitespace-nowrap text-ink-faint">
        <Activity className="size-3.5" aria-hidden />
        {fresh ? 'live' : `as of ${ageText(ageMs)}`}
      </span>
    );
  }
  if (connection === 'connecting')
    return <span className="whitespace-nowrap text-ink-faint">{ageMs === null ? 'connecting' : `as of ${ageText(ageMs)}`}</span>;
  return (
    <output className="flex items-center gap-1 font-medium whitespace-nowrap text-warn">
      <TriangleAlert className="size-3.5" aria-hidden />
      {ageMs === null ? 'stream lost' : `stream lost, as of ${ageText(ageMs)}`}
    </output>
  );
}
