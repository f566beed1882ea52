'use client';

import { Pause, Play } from 'lucide-react';
import { type ReactElement, Suspense, useMemo, useState } from 'react';
import { formatNumber } from '../ui/format.ts';
import { ageText } from '../ui/time.tsx';
import { Button } from '../ui/button.tsx';
import { cx } from '../ui/cx.ts';
import { Panel } from '../ui/page.tsx';
import { Table, Td, Th, TableHead } from '../ui/table.tsx';
import { type Sample, HISTORY_MS } from '../shell/live/lag-samples.ts';
import { type Series, lagRows, seriesOf } from '../shell/live/lag-series.ts';
import { lazyPart } from '../ui/lazy-part.ts';
import { latencyText } from '../../lib/kernel/duration-text.ts';

const LagPlot = lazyPart(async () => (await import('./lag-plot.tsx')).LagPlot);

export interface LagChartsProps {
  readonly samples: readonly Sample[];
  readonly group: string;
  readonly nodes: readonly string[];
  readonly nowMs: number;
  /** Whether the page is visible. Charts do not move while it is hidden. */
  readonly visible: boolean;
}

const colours = ['text-series-1', 'text-series-2', 'text-series-3', 'text-series-4', 'text-series-5'] as const;
const dashes = [undefined, '7 4', '2 3', '10 3 2 3', '4 2'] as const;

/** Live charts of the lag of every node, in entries and in milliseconds, or the same values as a table. */
export function LagCharts({ samples, group, nodes, nowMs, visible }: LagChartsProps): ReactElement {
  const [asTable, setAsTable] = useState(false);
  const [paused, setPaused] = useState<{ readonly samples: readonly Sample[]; readonly nowMs: number } | null>(null);
  const live = { samples, nowMs };
  const shown = paused ?? live;
  // While the page is hidden, the charts keep their last state.
  const [lastVisible, setLastVisible] = useState(live);
  const current = paused === null && !visible ? lastVisible : shown;
  if (visible && paused === null && (lastVisible.samples !== samples || lastVisible.nowMs !== nowMs)) setLastVisible(live);

  const entries = useMemo(() => seriesOf(current.samples, group, nodes, 'entries'), [current.samples, group, nodes]);
  const ms = useMemo(() => seriesOf(current.samples, group, nodes, 'ms'), [current.samples, group, nodes]);
  const lastMs = current.samples.at(-1)?.atMs ?? null;
  return (
    <Panel
      title="Commit lag"
      actions={
        <div className="flex flex-wrap items-center gap-2">
          <span className="tnum text-xs text-ink-faint">
            {paused === null ? (lastMs === null ? 'No data yet' : `updated ${ageText(nowMs - lastMs)}`) : 'paused'}
          </span>
          <Button size="sm" variant="quiet" onClick={() => setPaused(paused === null ? live : null)}>
            {paused === null ? <Pause aria-hidden /> : <Play aria-hidden />}
            {paused === null ? 'Pause' : 'Resume'}
          </Button>
          <Button size="sm" variant="quiet" onClick={() => setAsTable(!asTable)}>
            {asTable ? 'Show as chart' : 'Show as table'}
          </Button>
        </div>
      }
    >
      <p className="mb-3 text-sm text-ink-soft">The last {HISTORY_MS / 60_000} minutes, while this page was open</p>
      <div className="grid gap-6 lg:grid-cols-2">
        <Lines title="Log entries behind the leader" series={entries} unit="" asTable={asTable} endS={current.nowMs / 1000} />
        <Lines title="Time behind the leader" series={ms} unit=" ms" asTable={asTable} endS={current.nowMs / 1000} />
      </div>
      {asTable ? null : <Legend nodes={nodes} />}
    </Panel>
  );
}

function Lines({
  title,
  series,
  unit,
  asTable,
  endS,
}: {
  readonly title: string;
  readonly series: Series;
  readonly unit: string;
  readonly asTable: boolean;
  readonly endS: number;
}): ReactElement {
  const rows = lagRows(series);
  const formatLag = (n: number | null): string => (n === null ? '–' : unit === '' ? formatNumber(n) : latencyText(n));
  const summary = rows.map(({ node, now }) => `${node} ${formatLag(now)}`).join(', ');
  return (
    <div className="min-w-0">
      <h3 className="mb-1 text-sm font-medium">{title}</h3>
      <div className="min-h-[168px]">
        {asTable ? (
          <Table label={title}>
            <TableHead>
              <Th>Node</Th>
              <Th className="text-right">Now</Th>
              <Th className="text-right">Peak, last minute</Th>
              <Th className="text-right">Peak, 5 minutes</Th>
            </TableHead>
            <tbody>
              {rows.map(({ node, now, lastMinute, all }) => (
                <tr key={node}>
                  <Td className="font-mono font-medium">{node}</Td>
                  {[now, lastMinute, all].map((n, at) => (
                    <Td key={at} className="tnum text-right font-mono text-xs">
                      {formatLag(n)}
                    </Td>
                  ))}
                </tr>
              ))}
            </tbody>
          </Table>
        ) : (
          <Suspense fallback={<p className="skeleton h-[168px] text-transparent">Loading chart</p>}>
            <LagPlot label={`${title}: ${summary}`} series={series} unit={unit} endS={endS} spanS={HISTORY_MS / 1000} />
          </Suspense>
        )}
      </div>
    </div>
  );
}

/** Legend of the lines, with their colours and dashes. */
function Legend({ nodes }: { readonly nodes: readonly string[] }): ReactElement {
  return (
    <ul className="mt-2 flex flex-wrap gap-x-5 gap-y-1 text-xs text-ink-soft">
      {nodes.map((node, at) => (
        <li key={node} className="flex items-center gap-1.5">
          <svg width="26" height="8" aria-hidden className={cx(colours[at % 5])}>
            <path d="M0 4H26" stroke="currentColor" strokeWidth="2.5" strokeDasharray={dashes[at % 5]} />
          </svg>
          <span className="font-mono">{node}</span>
        </li>
      ))}
    </ul>
  );
}
