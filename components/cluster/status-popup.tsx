'use client';

import type { ReactElement } from 'react';
import { nodeFailures } from '../../lib/contract/cluster-health.ts';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import { paths } from '../shell/paths.ts';
import { ageText } from '../ui/time.tsx';
import { buttonStyle } from '../ui/button.tsx';
import { Link } from '../ui/link.tsx';
import type { PopupProps } from '../ui/on-demand.tsx';
import { Popover } from '../ui/popover.tsx';
import { summarize } from '../shell/live/cluster-summary.ts';
import { ALL_UP_TO_DATE, leadershipText, NODE_STATE_LABELS, nodeLagText, REPLICA_ROLE_LABELS, VERDICT_LABELS } from './strings.ts';

/** Popup with every node, and with problems and their solutions. */
export function Popup({ trigger, status }: PopupProps & { readonly status: ClusterStatus }): ReactElement {
  const summary = summarize(status);
  const { served, groups } = summary;
  const applied =
    served === null || served.term === null || served.appliedIndex === null || groups > 1 ? null : `${served.term}:${served.appliedIndex}`;
  return (
    <Popover title={VERDICT_LABELS[status.cluster.verdict]} trigger={trigger}>
      <div className="flex flex-col gap-3">
        {status.cluster.reasons.length === 0 ? (
          <p className="text-ink-soft">{ALL_UP_TO_DATE}</p>
        ) : (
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
                {node.fresh ? nodeLagText(node.lag) : `${NODE_STATE_LABELS[node.state]}, as of ${ageText(node.ageMs)}`}
              </span>
            </li>
          ))}
        </ul>
        <p className="text-xs text-ink-faint">
          tolerates {nodeFailures(status.cluster.canLose)}
          {served === null ? null : ` · This page is served by ${served.id}`}
          {applied === null ? null : ` · applied ${applied}`}
        </p>
        <Link href={paths.cluster} className={buttonStyle({ size: 'sm' })}>
          Open the cluster page
        </Link>
      </div>
    </Popover>
  );
}
