'use client';

import type { ReactElement } from 'react';
import type { ApiKey } from '../../lib/contract/model.ts';
import { Ago } from '../ui/time.tsx';
import { FormDialog, type FormStateProps } from '../shell/writes/form-dialog.tsx';
import { Notice } from '../ui/notice.tsx';

export interface RevokeDialogProps extends FormStateProps {
  readonly apiKey: ApiKey;
  readonly own: boolean;
  readonly onRevoke: () => void;
}

/** Asks for confirmation before a key is revoked. */
export function RevokeDialog({ apiKey, own, pending, error, onRevoke, onClose }: RevokeDialogProps): ReactElement {
  const { name, lastUsedAt } = apiKey;
  return (
    <FormDialog
      title={`Revoke ${name}?`}
      description="Everything that uses this key loses access immediately. This cannot be undone."
      layout="flex flex-col gap-3"
      submit={`Revoke ${name}`}
      submitting="Revoking"
      danger
      pending={pending}
      error={error}
      onSubmit={() => onRevoke()}
      onClose={onClose}
    >
      <p className="text-sm">
        {lastUsedAt === null ? (
          'It has never been used.'
        ) : (
          <>
            It was last used <Ago time={lastUsedAt} />.
          </>
        )}
      </p>
      {own ? <Notice variant="warn" title="You are signed in with this key, so you will be signed out." /> : null}
    </FormDialog>
  );
}
