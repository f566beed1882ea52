'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { LAB_NAMESPACE } from './run.ts';
import { ConfirmDialog } from '../shell/writes/confirm-dialog.tsx';
import { toast } from '../ui/toast.ts';
import { isConfmanError } from '../../lib/client/errors.ts';
import { keys } from '../shell/queries/keys.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { writeFailure } from '../shell/writes/write-failure.ts';

/** Dialog that deletes the entries of the experiments. */
export function RemoveDialog({ onClose }: { readonly onClose: () => void }): ReactElement {
  const { api } = useConsole();
  const queries = useQueryClient();
  const removal = useMutation({
    mutationFn: async () => {
      try {
        await api.client.namespaces.delete(LAB_NAMESPACE);
      } catch (error) {
        // If the namespace is already deleted, there is nothing left to do.
        if (!isConfmanError(error, 'namespace-not-found')) throw error;
      }
    },
    onSuccess: () => {
      void queries.invalidateQueries({ queryKey: keys.namespaces() });
      toast({ title: 'The lab namespace has been deleted.', variant: 'ok' });
      onClose();
    },
  });
  return (
    <ConfirmDialog
      writesTo={[LAB_NAMESPACE]}
      title={`Delete ${LAB_NAMESPACE}?`}
      submit="Delete that namespace"
      submitting="Deleting"
      danger
      pending={removal.isPending}
      error={writeFailure(removal.error)}
      onSubmit={() => removal.mutate()}
      onClose={onClose}
    >
      <p>It contains only what these experiments wrote. The next experiment creates it again.</p>
    </ConfirmDialog>
  );
}
