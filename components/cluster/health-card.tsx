import type { ReactElement } from 'react';
import type { ClusterStatus, LogStore, Verdict } from '../../lib/contract/cluster.ts';
import { keylessNodes, nodeFailuresText } from '../../lib/contract/cluster-health.ts';
import { cx } from '../ui/cx.ts';
import { HealthDot, VERDICT_LABELS } from './health-dot.tsx';
import { outageText } from '../shell/writes/outage-text.ts';

const verdictStyles: Readonly<Record<Verdict, string>> = {
  healthy: 'border-ok/30 bg-ok-wash',
  degraded: 'border-warn/40 bg-warn-wash',
  unavailable: 'border-bad/40 bg-bad-wash',
};

/** Card with the cluster's verdict in one word, the reasons, what helps, and how many more failures the cluster can tolerate. */
export function HealthCard({ status }: { readonly status: ClusterStatus }): ReactElement {
  const { verdict, reasons, canLose } = status.cluster;
  return (
    <section aria-label={VERDICT_LABELS[verdict]} className={cx('rounded-lg border px-4 py-3 shadow-card', verdictStyles[verdict])}>
      <div className="flex flex-wrap items-center justify-between gap-x-8">
        <p className="flex items-center gap-2.5 text-base font-semibold">
          <HealthDot verdict={verdict} />
          {outageText(status) ?? VERDICT_LABELS[verdict]}
        </p>
        <p className="text-sm text-ink-soft">
          {verdict === 'unavailable' ? null : `Tolerates ${nodeFailuresText(canLose)}. `}
          {toleranceText(status)}
        </p>
      </div>
      {reasons.length === 0 ? null : (
        <ul aria-label="Problems and remedies" className="mt-2 flex flex-col gap-2 text-sm">
          {reasons.map((reason) => (
            <li key={`${reason.code}/${reason.node ?? ''}/${reason.group ?? ''}`} className="border-l-2 border-current/25 pl-3">
              <p className="font-medium">{reason.text}</p>
              <p className="text-ink-soft">{reason.help}</p>
            </li>
          ))}
        </ul>
      )}
    </section>
  );
}

function toleranceText({ cluster: { verdict, reasons, canLose, store }, nodes }: ClusterStatus): string | null {
  if (canLose === 0 && keylessNodes(reasons).size > 0) return 'Reading and saving values needs a node that has the encryption key.';
  if (store !== undefined) return `Saving needs ${store?.name ?? 'the database that keeps the log'} and one node. ${durabilityText(store)}`;
  if (canLose > 0 || verdict === 'unavailable') return null;
  return nodes.length === 1 ? 'While the only node is down, nothing works.' : 'If another node stops, you can still read, but not save.';
}

function durabilityText(store: LogStore | null): string {
  return store === null
    ? 'The database has not reported yet how safely it keeps changes.'
    : store.replicated
      ? 'It has every saved change on two machines.'
      : store.membersHidden === true
        ? 'It shows its members only to root: it is unknown how many machines have a saved change.'
        : store.name.startsWith('etcd')
          ? 'It has a single voting member: saved changes may be on only one machine.'
          : 'It has no synchronous standby of its own: a failover may lose the newest changes.';
}
