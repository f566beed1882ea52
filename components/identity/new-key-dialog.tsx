'use client';

import { type ReactElement, useState } from 'react';
import { type Role, ROLES } from '../../lib/contract/model.ts';
import { scopeError } from '../../lib/contract/names.ts';
import type { CreateKeyRequest } from '../../lib/contract/schemas/access.ts';
import { FormDialog, type FormStateProps } from '../shell/writes/form-dialog.tsx';
import { type Lifetime, expiryOf, parseNames } from './key-state.ts';
import { RevealField } from '../restricted/reveal-field.tsx';
import { ScopeField } from './scope-field.tsx';
import { RoleChoice } from './role-choice.tsx';
import { fieldText, TextField, SelectField, Options } from '../ui/form-fields.tsx';

const LIFETIME_LABELS = {
  never: 'never',
  week: 'in 7 days',
  month: 'in 30 days',
  quarter: 'in 90 days',
  year: 'in a year',
  date: 'on a date',
} as const;

type KeyRole = Role | 'backup';

export interface NewKeyDialogProps extends FormStateProps {
  /** Highest role of the user, if the key is their personal access token. */
  readonly ownerRole?: Role | undefined;
  readonly onSubmit: (request: CreateKeyRequest) => void;
}

/** Dialog for a new API key: its name, role, namespaces and expiry. */
export function NewKeyDialog({ ownerRole, onSubmit, ...state }: NewKeyDialogProps): ReactElement {
  const choices: readonly KeyRole[] = ownerRole === undefined ? [...ROLES, 'backup'] : ROLES.slice(0, ROLES.indexOf(ownerRole) + 1);
  const [role, setRole] = useState<KeyRole>(ownerRole ?? 'viewer');
  const [lifetime, setLifetime] = useState<Lifetime>(ownerRole === undefined ? 'never' : 'quarter');
  const [fieldErrors, setFieldErrors] = useState<{ readonly name?: string; readonly scope?: string; readonly day?: string }>({});

  const submit = (form: FormData): void => {
    const name = fieldText(form, 'name');
    const scope = parseNames(fieldText(form, 'scope'));
    const invalid = scope.map((namespace) => ({ namespace, message: scopeError(namespace) })).find(({ message }) => message !== null);
    const expiresAt = expiryOf(lifetime, fieldText(form, 'day'), Date.now());
    const errors = {
      ...(name === '' ? { name: 'Enter a name.' } : {}),
      ...(invalid === undefined ? {} : { scope: `${invalid.namespace}: ${invalid.message ?? ''}` }),
      ...(expiresAt === undefined ? { day: 'Choose a day in the future.' } : {}),
    };
    setFieldErrors(errors);
    if (Object.keys(errors).length > 0 || expiresAt === undefined) return;
    onSubmit({
      name,
      ...(role === 'backup' ? { role: 'viewer', backupOnly: true } : { role }),
      ...(scope.length === 0 ? {} : { scope: [...scope] }),
      ...(form.has('reveal') ? { reveal: true } : {}),
      ...(expiresAt === null ? {} : { expiresAt }),
    });
  };

  return (
    <FormDialog
      title={ownerRole === undefined ? 'New API key' : 'New personal access token'}
      description="The secret is shown only once, in the next step."
      submit={ownerRole === undefined ? 'Create key' : 'Create token'}
      submitting="Creating"
      noValidate
      {...state}
      onSubmit={submit}
    >
      <TextField
        label="Name"
        hint={ownerRole === undefined ? 'Who or what uses it, for example billing-service' : 'What it is for, for example laptop'}
        error={fieldErrors.name}
        name="name"
        maxLength={100}
        spellCheck={false}
        autoCapitalize="none"
      />
      <RoleChoice roles={choices} value={role} onChange={setRole} />
      <ScopeField
        limitedHint={role === 'admin' ? 'An admin key that is limited to namespaces cannot manage keys or cluster members.' : undefined}
        error={fieldErrors.scope}
        disabled={role === 'backup'}
      />
      {role === 'backup' ? null : <RevealField />}
      <div className="flex flex-wrap gap-4">
        <SelectField
          label="Expires"
          layout="min-w-36 flex-1"
          value={lifetime}
          onChange={(event) => setLifetime(event.target.value as Lifetime)}
        >
          <Options values={Object.keys(LIFETIME_LABELS) as Lifetime[]} labels={LIFETIME_LABELS} />
        </SelectField>
        {lifetime === 'date' ? (
          <TextField label="Last day" error={fieldErrors.day} layout="min-w-36 flex-1" name="day" type="date" />
        ) : null}
      </div>
    </FormDialog>
  );
}
