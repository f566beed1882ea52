'use client';

import { useMutation } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { ConfirmDialog } from '../shell/writes/confirm-dialog.tsx';
import { toast } from '../ui/toast.ts';
import { removalEffect, remainingVotersText } from './joining.ts';
import { MEMBER_TIMEOUT_MS, memberFailure } from './member-failure.ts';
import type { RemoveDialogProps } from './remove-node-dialog.tsx';
import { fullClient } from '../../lib/client/create-client.ts';

/** Promotes a read replica to a voter, or demotes any other member. */
export function MemberRoleDialog({ status, node, onClose }: RemoveDialogProps): ReactElement {
  const { cluster } = fullClient(useConsole().api.client);
  const [{ promotes, votes, left, spare }] = useState(() => ({
    ...removalEffect(status, node),
    promotes: status.nodes.some(({ id, readReplica }) => id === node && readReplica),
  }));
  const change = useMutation({
    mutationFn: () => cluster.setMemberRole(node, promotes ? 'voter' : 'read-replica', { timeoutMs: MEMBER_TIMEOUT_MS }),
    onSuccess: () => {
      toast({ title: promotes ? `${node} votes as soon as it has caught up.` : `${node} is a read replica.`, variant: 'ok' });
      onClose();
    },
  });
  return (
    <ConfirmDialog
      title={promotes ? `Promote ${node} to a voter?` : `Demote ${node} to a read replica?`}
      submit={promotes ? 'Promote' : 'Demote'}
      submitting={promotes ? 'Promoting' : 'Demoting'}
      pending={change.isPending}
      error={change.error === null ? null : memberFailure(change.error)}
      onSubmit={() => change.mutate()}
      onClose={onClose}
    >
      <p>
        {promotes
          ? `There will be ${left + 1} voting nodes, and ${node} can become the leader. If it is far from the others, writes can become slower.`
          : `${node} keeps serving reads and forwards writes, but does not vote. ${votes ? remainingVotersText(left, spare) : ''}`}
      </p>
    </ConfirmDialog>
  );
}
