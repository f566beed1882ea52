import type { ReactElement } from 'react';
import { Badge } from '../ui/badge.tsx';
import { formatNumber } from '../ui/format.ts';
import { Notice } from '../ui/notice.tsx';
import { type Item, YOU, diagramOf } from './diagram.ts';
import { DiagramView } from './diagram-view.tsx';
import type { Run } from './run.ts';
import { formatDuration, formatTime } from './timing.ts';

const VERDICT_TITLES = {
  new: 'The read returned the new value',
  old: 'The read returned the old value',
  missing: 'The read found nothing',
  refused: 'The node refused to return an old value',
} as const;

const variants = { new: 'ok', old: 'bad', missing: 'bad', refused: 'wait' } as const;

/** Result of a run: its verdict, a diagram, and the same events as a list. */
export function ResultView({ run }: { readonly run: Run }): ReactElement {
  const { read, write, value, plan } = run;
  const { outcome } = read;
  const waited = outcome.kind === 'refused' ? null : outcome.waitedMs;
  const silentNodes = [...run.observations].filter(([, seen]) => seen.length === 0).map(([node]) => node);
  return (
    <div className="flex flex-col gap-4">
      <Notice variant={variants[outcome.kind]} live="polite" title={VERDICT_TITLES[outcome.kind]}>
        {explain(run)}
      </Notice>
      <dl className="grid grid-cols-2 gap-x-6 gap-y-3 text-sm sm:grid-cols-4">
        <Fact term="Value written" value={value} mono />
        <div>
          <dt className="text-xs text-ink-faint">Value read</dt>
          <dd className="flex flex-wrap items-center gap-1.5 font-mono text-xs wrap-anywhere">
            {outcome.kind === 'new' || outcome.kind === 'old' ? outcome.value : '–'}
            {outcome.kind === 'old' ? <Badge tone="bad">old</Badge> : null}
            {(outcome.kind === 'new' || outcome.kind === 'old') && outcome.stale ? (
              <Badge tone="bad">stale: the node has lost contact</Badge>
            ) : null}
          </dd>
        </div>
        <Fact term="Wait reported by the node" value={waited === null ? '–' : waited < 0.5 ? 'not at all' : formatDuration(waited)} />
        <Fact term="From write to answer" value={formatDuration(read.respondedMs - write.sentMs)} />
      </dl>
      <div className="rounded-md border bg-surface p-2 sm:p-4" data-testid="diagram">
        <p className="mb-4 max-w-[52rem] text-sm text-ink-soft">
          Time runs from top to bottom. On disk: the node keeps the write even if it restarts. Committed: a majority has it on disk, so it
          is saved. Applied: reads on that node now return it.
        </p>
        <DiagramView key={`${run.version} ${plan.mode}`} run={run} />
        <p className="mt-2 text-xs text-ink-faint">Distances are not to scale.</p>
      </div>
      <details className="text-sm">
        <summary className="w-fit rounded-sm text-ink-soft hover:text-ink">Step by step</summary>
        <ol aria-label="Step by step" className="mt-2 flex flex-col divide-y border-y">
          {diagramOf(run).items.map((item) => (
            <li key={`${item.from}/${item.to}/${item.label}`} className="flex flex-wrap gap-x-4 py-1">
              <span className="tnum w-32 shrink-0 font-mono text-xs text-ink-faint">{timeText(item)}</span>
              <span>{describeItem(item)}</span>
            </li>
          ))}
        </ol>
      </details>
      <p className="max-w-[52rem] text-xs text-ink-faint">
        Your requests are timed by this browser (all go through {run.via}), and the steps of each node by that node. Nodes report durations,
        so their clocks are never compared. ± is the uncertainty of a node's times on your clock. “between” marks steps whose order is
        known, but not their time.{' '}
        {silentNodes.length === 0
          ? null
          : `No timings from ${silentNodes.join(', ')}: the node could not be reached, or no longer remembers the entry.`}
      </p>
    </div>
  );
}

function Fact({ term, value, mono = false }: { readonly term: string; readonly value: string; readonly mono?: boolean }): ReactElement {
  return (
    <div>
      <dt className="text-xs text-ink-faint">{term}</dt>
      <dd className={mono ? 'font-mono text-xs wrap-anywhere' : 'tnum'}>{value}</dd>
    </div>
  );
}

function explain({ plan, version, read: { outcome } }: Run): string {
  const seconds = Math.round(plan.waitMs / 1000);
  switch (outcome.kind) {
    case 'refused':
      return outcome.code === 'version-not-reached' || outcome.code === 'read-index-timeout'
        ? `${plan.readNode} could not provide the version you asked for within ${formatNumber(seconds)} s, and returned an error instead of an old value.`
        : outcome.message;
    case 'missing':
      return `${plan.readNode} answered at once with what it had, and it did not have the entry yet.`;
    case 'old':
      return `${outcome.node} answered at once with what it had, ${outcome.version}. It did not know about your write ${version}. With your token, it would have waited.`;
    case 'new':
      if (outcome.node !== plan.readNode)
        return `${plan.readNode} did not catch up within ${formatNumber(seconds)} s, so the leader, ${outcome.node}, answered instead.`;
      if (plan.mode === 'eventual')
        return `${outcome.node} had already applied the write, so even an eventual read returned it. That was luck: pause applying on ${outcome.node}, and it will not.`;
      if (plan.mode === 'linearizable')
        return `${outcome.node} asked the leader for the latest committed position, caught up with it, and answered.`;
      return (outcome.waitedMs ?? 0) < 0.5
        ? `${outcome.node} had already applied ${version} when the read arrived, so there was no need to wait.`
        : `${outcome.node} was behind. Your token ${version} made it wait ${formatDuration(outcome.waitedMs ?? 0)} until it had applied your write.`;
  }
}

function timeText({ atMs, plusMinusMs }: Item): string {
  if (atMs === null) return 'between';
  return plusMinusMs < 0.05 ? formatTime(atMs) : `${formatTime(atMs)} ${formatUncertainty(plusMinusMs)}`;
}

function describeItem({ kind, from, to, label }: Item): string {
  const name = (id: string): string => (id === YOU ? 'you' : id);
  return kind === 'mark' ? `${name(from)}: ${label}` : `${name(from)} → ${name(to)}: ${label}`;
}

function formatUncertainty(value: number): string {
  return `±${value < 10 ? value.toFixed(1) : Math.round(value)} ms`;
}
