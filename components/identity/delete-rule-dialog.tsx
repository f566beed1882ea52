'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { fullClient } from '../../lib/client/create-client.ts';
import { isConfmanError } from '../../lib/client/errors.ts';
import type { AccessRuleDocument } from '../../lib/contract/schemas/people.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { ConfirmDialog } from '../shell/writes/confirm-dialog.tsx';
import { conditionOf } from '../shell/writes/form-draft.ts';
import { writeFailure } from '../shell/writes/write-failure.ts';
import { showChangedRules } from './queries.ts';

const CHANGED = { title: 'Not deleted: somebody else has changed it meanwhile', body: 'Cancel to see their version.' } as const;

/** Deletes an access rule, unless somebody else has changed it. */
export function DeleteRuleDialog({ stored, onClose }: { readonly stored: AccessRuleDocument; readonly onClose: () => void }): ReactElement {
  const { accessRules } = fullClient(useConsole().api.client);
  const queries = useQueryClient();
  const { isPending, error, mutate } = useMutation({
    mutationFn: async (confirm: boolean) =>
      accessRules.delete(stored.name, { ...conditionOf(stored.revision), confirm }).catch((failure: unknown) => {
        // Somebody else has deleted it first, which is what the user wants.
        if (!isConfmanError(failure, 'document-not-found')) throw failure;
      }),
    onSuccess: () => {
      onClose();
      showChangedRules(queries);
    },
  });
  const needsConfirmation = isConfmanError(error, 'confirmation-needed');
  return (
    <ConfirmDialog
      title={`Delete the access rule ${stored.name}?`}
      submit={needsConfirmation ? 'Delete anyway' : 'Delete rule'}
      submitting="Deleting"
      danger
      pending={isPending}
      error={isConfmanError(error, 'version-conflict') ? CHANGED : writeFailure(error)}
      onSubmit={() => mutate(needsConfirmation)}
      onClose={onClose}
    >
      <p>Whoever has access only through this rule loses it immediately.</p>
    </ConfirmDialog>
  );
}
