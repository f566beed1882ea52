'use client';

import type { ReactElement } from 'react';
import type { LocalUser, ResetUserRequest } from '../../lib/contract/schemas/users.ts';
import { FormDialog, type FormStateProps } from '../shell/writes/form-dialog.tsx';
import { GROUPS_HINT } from './groups-hint.ts';
import { fieldText, TextField } from '../ui/form-fields.tsx';

export interface UserDialogProps extends FormStateProps {
  readonly user: LocalUser;
  readonly onSubmit: (request: ResetUserRequest) => void;
}

/** Dialog for the display name and groups of a local user. */
export function UserDialog({ user, onSubmit, ...state }: UserDialogProps): ReactElement {
  const shownGroups = user.groups.join(', ');
  const submit = (form: FormData): void => {
    const typed = fieldText(form, 'groups');
    // Groups that were not edited are not sent, which would undo a change that somebody else has made meanwhile.
    const groups = typed === shownGroups ? undefined : typed.split(',').flatMap((group) => group.trim() || []);
    onSubmit({ name: fieldText(form, 'name') || user.username, groups });
  };
  return (
    <FormDialog title={`Edit groups of ${user.username}`} submit="Save user" submitting="Saving" {...state} onSubmit={submit}>
      <TextField label="Groups (optional)" hint={GROUPS_HINT} name="groups" defaultValue={shownGroups} spellCheck={false} />
      <TextField label="Display name (optional)" name="name" defaultValue={user.name} autoComplete="off" maxLength={100} />
    </FormDialog>
  );
}
