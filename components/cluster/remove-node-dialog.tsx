'use client';

import { useMutation } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { removalEffect, remainingVotersText } from './joining.ts';
import { paths } from '../shell/paths.ts';
import { ConfirmDialog } from '../shell/writes/confirm-dialog.tsx';
import { toast } from '../ui/toast.ts';
import { TypedName } from '../ui/typed-name.tsx';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { MEMBER_TIMEOUT_MS, memberFailure } from './member-failure.ts';
import { fullClient } from '../../lib/client/create-client.ts';

export interface RemoveDialogProps {
  readonly status: ClusterStatus;
  readonly node: string;
  readonly onClose: () => void;
}

/** Dialog that removes a member permanently. It explains the effect, and the name of the member has to be typed. */
export function RemoveDialog({ status, node, onClose }: RemoveDialogProps): ReactElement {
  const { api } = useConsole();
  const [typed, setTyped] = useState('');
  // The effect is computed when the dialog opens, because the status no longer contains the node after its removal.
  const [{ votes, leads, left, spare }] = useState(() => removalEffect(status, node));
  const remove = useMutation({
    mutationFn: () => fullClient(api.client).cluster.removeMember(node, { timeoutMs: MEMBER_TIMEOUT_MS }),
    onSuccess: () => {
      toast({ title: `${node} is removed.`, variant: 'ok' });
      onClose();
    },
  });
  return (
    <ConfirmDialog
      title={`Remove ${node} for good?`}
      submit="Remove"
      submitting="Removing"
      danger
      pending={remove.isPending}
      error={remove.error === null ? null : memberFailure(remove.error)}
      disabled={typed.trim() !== node}
      onSubmit={() => remove.mutate()}
      onClose={onClose}
    >
      <p>{node} leaves the cluster and stops by itself. Its current disk cannot rejoin, but a new, empty node with the same name can.</p>
      <p>
        {leads ? `${node} is the leader, so another node takes over first. Saving pauses for a moment. ` : null}
        {votes ? remainingVotersText(left, spare) : 'It has no vote, so saving is not affected.'}
      </p>
      {node === status.node ? <OtherNodeLinks status={status} /> : null}
      <TypedName label={`Type ${node} to confirm`} value={typed} onChange={setTyped} />
    </ConfirmDialog>
  );
}

/** Links to other nodes, if the node that serves this page is removed. */
function OtherNodeLinks({ status }: { readonly status: ClusterStatus }): ReactElement {
  return (
    <div>
      <p>{status.node} serves this page. Continue on another node:</p>
      <ul className="mt-1 flex flex-col gap-0.5">
        {status.nodes
          .filter(({ id, state }) => id !== status.node && state === 'live')
          .map(({ id, url }) => (
            <li key={id}>
              <a href={`${url}${paths.cluster}`} className="font-mono text-xs text-accent underline">
                {url}
              </a>
            </li>
          ))}
      </ul>
    </div>
  );
}
