'use client';

import { type ReactElement, useState } from 'react';
import { type Role, ROLES } from '../../lib/contract/model.ts';
import type { InviteUserRequest } from '../../lib/contract/schemas/users.ts';
import { scopeError } from '../../lib/contract/names.ts';
import { usernameError } from '../../lib/contract/users.ts';
import { RevealField } from '../restricted/reveal-field.tsx';
import { RoleChoice } from './role-choice.tsx';
import { FormDialog, type FormStateProps } from '../shell/writes/form-dialog.tsx';
import { parseNames } from './key-state.ts';
import { GROUPS_HINT } from './groups-hint.ts';
import { ScopeField } from './scope-field.tsx';
import { fieldText, TextField } from '../ui/form-fields.tsx';

export interface InviteDialogProps extends FormStateProps {
  readonly onSubmit: (request: InviteUserRequest) => void;
}

/** Dialog for a new local user and their permissions. */
export function InviteDialog({ onSubmit, ...state }: InviteDialogProps): ReactElement {
  const [role, setRole] = useState<Role | ''>('editor');
  const [fieldErrors, setFieldErrors] = useState<Record<'username' | 'scope', string | null>>({ username: null, scope: null });
  const submit = (form: FormData): void => {
    const [username, name] = [fieldText(form, 'username'), fieldText(form, 'name')];
    const [namespaces, groups] = [[...parseNames(fieldText(form, 'scope'))], [...parseNames(fieldText(form, 'groups'))]];
    const errors = { username: usernameError(username), scope: namespaces.map(scopeError).find((message) => message !== null) ?? null };
    setFieldErrors(errors);
    if (errors.username !== null || errors.scope !== null) return;
    onSubmit({
      username,
      groups,
      ...(name === '' ? {} : { name }),
      ...(role === '' ? {} : { role, reveal: form.has('reveal') || undefined }),
      ...(namespaces.length === 0 ? {} : { namespaces }),
    });
  };
  return (
    <FormDialog
      title="Invite user"
      description="You get a link at which the user sets a password."
      submit="Create invitation"
      submitting="Creating"
      {...state}
      onSubmit={submit}
    >
      <TextField
        label="Username"
        error={fieldErrors.username}
        name="username"
        autoComplete="off"
        autoCapitalize="none"
        spellCheck={false}
      />
      <TextField label="Display name (optional)" name="name" autoComplete="off" maxLength={100} />
      <RoleChoice value={role} roles={[...ROLES, '']} onChange={setRole} />
      <ScopeField error={fieldErrors.scope} disabled={role === ''} />
      {role === '' ? null : <RevealField />}
      <TextField label="Groups (optional)" hint={GROUPS_HINT} name="groups" spellCheck={false} />
    </FormDialog>
  );
}
