'use client';

import type { ReactElement } from 'react';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import { paths } from '../shell/paths.ts';
import { ageText } from '../ui/time.tsx';
import { buttonStyle } from '../ui/button.tsx';
import { Link } from '../ui/link.tsx';
import type { PopupProps } from '../ui/on-demand.tsx';
import { Popover } from '../ui/popover.tsx';
import { summarize } from '../shell/live/cluster-summary.ts';
import { leadershipText, NODE_STATE_LABELS, REPLICA_ROLE_LABELS } from './node-labels.ts';
import { lagText } from '../shell/reads/format-freshness.ts';
import { ReadSettings } from '../shell/reads/read-settings.tsx';
import { outageText } from '../shell/writes/outage-text.ts';

/** Popup with the cluster's problems, its nodes, and the read settings. `status` is null without a connection. */
export function Popup({
  trigger,
  status,
  title,
}: PopupProps & { readonly status: ClusterStatus | null; readonly title: string }): ReactElement {
  return (
    <Popover title={(status && outageText(status)) ?? title} trigger={trigger}>
      <div className="-m-1 flex max-h-[70dvh] flex-col gap-3 overflow-auto p-1">
        {status === null ? <p className="text-ink-soft">This page keeps trying to connect.</p> : <Nodes status={status} />}
        <Link href={paths.cluster} className={buttonStyle({ size: 'sm' })}>
          Open the cluster page
        </Link>
        <ReadSettings />
      </div>
    </Popover>
  );
}

function Nodes({ status }: { readonly status: ClusterStatus }): ReactElement {
  const summary = summarize(status);
  return (
    <>
      {status.cluster.reasons.length === 0 ? null : (
        <ul aria-label="Problems and remedies" className="flex flex-col gap-2">
          {status.cluster.reasons.map((reason) => (
            <li key={`${reason.code}/${reason.node ?? ''}/${reason.group ?? ''}`}>
              <p className="font-medium">{reason.text}</p>
              <p className="text-ink-soft">{reason.help}</p>
            </li>
          ))}
        </ul>
      )}
      <ul className="flex flex-col divide-y border-t">
        {summary.nodes.map((node) => (
          <li key={node.id} className="flex items-baseline gap-3 py-1.5">
            <span className="font-mono font-medium">{node.id}</span>
            <span className="text-ink-soft">
              {node.role === null
                ? NODE_STATE_LABELS[node.state]
                : summary.groups > 1
                  ? leadershipText(node.leads, summary.groups)
                  : REPLICA_ROLE_LABELS[node.role]}
            </span>
            <span className="tnum ml-auto text-right text-ink-soft">
              {node.fresh ? lagText(node.lag) : `${NODE_STATE_LABELS[node.state]}, as of ${ageText(node.ageMs)}`}
            </span>
          </li>
        ))}
      </ul>
    </>
  );
}
