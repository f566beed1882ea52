import type { ReactElement } from 'react';
import type { ClusterStatus, LogStore, Verdict } from '../../lib/contract/cluster.ts';
import { keylessNodes, nodeFailures } from '../../lib/contract/cluster-health.ts';
import { cx } from '../ui/cx.ts';
import { summarize } from '../shell/live/cluster-summary.ts';
import { HealthDot } from './health-dot.tsx';
import { formatList } from './page-strings.ts';
import { ALL_UP_TO_DATE, VERDICT_LABELS } from './strings.ts';

const VERDICT_TITLES = {
  healthy: 'Everything works',
  degraded: 'Working, with problems',
  unavailable: 'Changes cannot be saved right now',
} as const;

const washes: Readonly<Record<Verdict, string>> = {
  healthy: 'border-ok/30 bg-ok-wash',
  degraded: 'border-warn/40 bg-warn-wash',
  unavailable: 'border-bad/40 bg-bad-wash',
};

/** Card with the cluster's verdict in one word, the reasons, what helps, and how many more failures the cluster can tolerate. */
export function HealthCard({ status, live }: { readonly status: ClusterStatus; readonly live: boolean }): ReactElement {
  const { verdict, reasons, canLose, store, id, lineage, level } = status.cluster;
  const { leaderless } = summarize(status);
  const behind = status.nodes.filter(({ id: node }) =>
    status.groups.some(({ members }) => members.some((member) => member.node === node && (member.lagEntries ?? 0) > 0)),
  );
  return (
    <section
      aria-label={VERDICT_LABELS[verdict]}
      className={cx('grid gap-x-8 gap-y-3 rounded-lg border px-4 py-3.5 shadow-card md:grid-cols-[1fr_auto]', washes[verdict])}
    >
      <div className="min-w-0">
        <p className="flex items-center gap-2.5 text-lg font-semibold">
          <HealthDot verdict={verdict} live={live} />
          <span>{VERDICT_LABELS[verdict]}</span>
          <span className="font-normal text-ink-soft">
            {leaderless.length === 0 ? VERDICT_TITLES[verdict] : partlyUnavailableTitle(leaderless)}
          </span>
        </p>
        {reasons.length === 0 ? (
          <p className="mt-1 text-sm text-ink-soft">
            {behind.length === 0 ? ALL_UP_TO_DATE : catchingUpText(behind.map(({ id: node }) => node))}
          </p>
        ) : (
          <ul aria-label="Problems and remedies" className="mt-2 flex flex-col gap-2 text-sm">
            {reasons.map((reason) => (
              <li key={`${reason.code}/${reason.node ?? ''}/${reason.group ?? ''}`} className="border-l-2 border-current/25 pl-3">
                <p className="font-medium">{reason.text}</p>
                <p className="text-ink-soft">{reason.help}</p>
              </li>
            ))}
          </ul>
        )}
      </div>
      <div className="md:max-w-80 md:text-right">
        <p className="text-base font-semibold">Tolerates {nodeFailures(canLose)}</p>
        <p className="text-sm text-ink-soft">
          {canLose === 0 && keylessNodes(reasons).size > 0
            ? 'Reading and saving values needs a node that has the encryption key.'
            : store === undefined
              ? toleranceText(canLose, status.nodes.length, verdict !== 'unavailable')
              : `Saving needs ${store?.name ?? 'the database that keeps the log'} and one node. ${durabilityText(store)}`}
        </p>
        <p className="mt-1.5 font-mono text-2xs text-ink-soft">
          id {id} · lineage {lineage} · level {level}
        </p>
      </div>
    </section>
  );
}

function partlyUnavailableTitle(groups: readonly string[]): string {
  return groups.length === 1
    ? `Changes in group ${formatList(groups)} cannot be saved right now`
    : `Changes in groups ${formatList(groups)} cannot be saved right now`;
}

function catchingUpText(nodes: readonly string[]): string {
  return nodes.length === 1
    ? `All nodes are connected, and ${formatList(nodes)} is catching up.`
    : `All nodes are connected; ${formatList(nodes)} are catching up.`;
}

function toleranceText(n: number, nodes: number, isAvailable: boolean): string {
  return n === 0 && nodes === 1
    ? 'This cluster has a single node. While it is down, nothing works.'
    : n === 0 && isAvailable
      ? 'If another node stops, there is no majority: you can still read, but not save.'
      : 'Saving needs a majority of the nodes.';
}

function durabilityText(store: LogStore | null): string {
  return store === null
    ? 'The database has not reported yet how safely it keeps changes.'
    : store.replicated
      ? 'It has every saved change on two machines.'
      : store.membersHidden === true
        ? 'It shows its members only to root: it is unknown how many machines have a saved change.'
        : store.name.startsWith('etcd')
          ? 'It has a single member: saved changes are on one machine.'
          : 'It has no synchronous standby of its own: a failover may lose the newest changes.';
}
