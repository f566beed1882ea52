'use client';

import type { ReactElement } from 'react';
import type { ApiKey } from '../../lib/contract/model.ts';
import { Ago } from '../ui/time.tsx';
import { FormDialog, type FormStateProps } from '../shell/writes/form-dialog.tsx';
import { Notice } from '../ui/notice.tsx';
import { USE_DELAY_HINT } from './key-state.ts';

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
          'No use of it is recorded.'
        ) : (
          <>
            Its last recorded use was <Ago time={lastUsedAt} />.
          </>
        )}{' '}
        {USE_DELAY_HINT}, so it may be in use now.
      </p>
      {own ? <Notice variant="warn" title="You are signed in with this key, so you will be signed out." /> : null}
    </FormDialog>
  );
}
