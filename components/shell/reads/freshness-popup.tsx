'use client';

import type { ReactElement, ReactNode } from 'react';
import type { AnswerMeta, ReplicaReport } from '../../../lib/client/types.ts';
import { useLagOf } from '../live/live-provider.tsx';
import type { PopupProps } from '../../ui/on-demand.tsx';
import { Popover } from '../../ui/popover.tsx';
import { lagText } from './format-freshness.ts';
import { latencyText } from '../../../lib/kernel/duration-text.ts';

/** Popup with everything that is known about the freshness of a response. */
export function Popup({
  trigger,
  read,
  warning,
}: PopupProps & { readonly read: AnswerMeta; readonly warning: string | undefined }): ReactElement {
  const { replicas } = read;
  const several = replicas.length > 1;
  return (
    <Popover title="Data freshness" trigger={trigger}>
      {warning === undefined ? null : <p className="mb-2 text-bad">{warning}.</p>}
      <dl className="grid grid-cols-[auto_1fr] gap-x-4 gap-y-1 text-xs">
        <Line term="Version">
          <span className="font-mono break-all">{read.version}</span>
        </Line>
        <Line term="Read mode">{read.consistency ?? 'unknown'}</Line>
      </dl>
      <ul className="scroll-thin mt-2 flex max-h-72 flex-col gap-2 overflow-auto border-t pt-2">
        {replicas.map((replica) => (
          <li key={replica.group}>
            <Replica replica={replica} several={several} />
          </li>
        ))}
      </ul>
    </Popover>
  );
}

/** Part of a response that one group has contributed. */
function Replica({ replica, several }: { readonly replica: ReplicaReport; readonly several: boolean }): ReactElement {
  const lag = useLagOf()(replica.node);
  return (
    <>
      <p className="mb-1 text-ink-soft">
        {several ? <span className="mr-2 font-mono font-medium text-ink">{replica.group}</span> : null}
        Served by {replica.node} ({replica.role}){several && replica.stale ? <span className="text-bad">, stale</span> : null}
      </p>
      <dl className="grid grid-cols-[auto_1fr] gap-x-4 gap-y-1 text-xs">
        <Line term="Waited">{latencyText(replica.waitedMs ?? 0)}</Line>
        <Line term="Commit lag">{lagText(lag === undefined ? replica.lag : lag)}</Line>
        <Line term="Last contact with the leader">
          {replica.contactMs === null ? 'unknown' : `${latencyText(replica.contactMs)} earlier`}
        </Line>
      </dl>
    </>
  );
}

function Line({ term, children }: { readonly term: string; readonly children: ReactNode }): ReactElement {
  return (
    <>
      <dt className="text-ink-faint">{term}</dt>
      <dd className="tnum text-right">{children}</dd>
    </>
  );
}
