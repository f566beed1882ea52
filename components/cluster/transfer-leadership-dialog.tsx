'use client';

import { useMutation } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { ConfirmDialog } from '../shell/writes/confirm-dialog.tsx';
import { toast } from '../ui/toast.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { NO_LEADER } from './node-labels.ts';
import { writeFailure } from '../shell/writes/write-failure.ts';
import { fullClient } from '../../lib/client/create-client.ts';

/** Time limit for a transfer of leadership. It is longer than any transfer may take. */
const TRANSFER_TIMEOUT_MS = 15_000;

export interface TransferDialogProps {
  readonly group: string;
  readonly from: string | null;
  readonly to: string;
  readonly onClose: () => void;
}

/** Dialog that explains a transfer of leadership, and starts it. */
export function TransferDialog({ group, from, to, onClose }: TransferDialogProps): ReactElement {
  const { api } = useConsole();
  const transfer = useMutation({
    mutationFn: () => fullClient(api.client).cluster.transferLeader(group, to, { timeoutMs: TRANSFER_TIMEOUT_MS }),
    onSuccess: () => {
      toast({ title: `${to} is now the leader.`, variant: 'ok' });
      onClose();
    },
  });
  return (
    <ConfirmDialog
      writesTo={null}
      title={`Make ${to} the leader?`}
      submit="Make leader"
      submitting="Transferring"
      pending={transfer.isPending}
      error={writeFailure(transfer.error)}
      disabled={from === null}
      onSubmit={() => transfer.mutate()}
      onClose={onClose}
    >
      <p>
        {from === null
          ? NO_LEADER
          : `${to} takes over group ${group} from ${from} as soon as it is up to date. Saving pauses for a moment, usually well under a second. Nothing is lost, and reads are not affected.`}
      </p>
    </ConfirmDialog>
  );
}
