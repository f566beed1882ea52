'use client';

import { type ReactElement, useState } from 'react';
import { fullClient } from '../../lib/client/create-client.ts';
import { type Role, ROLES } from '../../lib/contract/model.ts';
import { grantsReveal } from '../../lib/contract/restricted.ts';
import type { CreateKeyAnswer, CreateKeyRequest } from '../../lib/contract/schemas/access.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { FormDialog } from '../shell/writes/form-dialog.tsx';
import type { FieldSpecs } from '../shell/writes/form-draft.ts';
import { useForm } from '../shell/writes/use-form.ts';
import { TextField, SelectField, Options } from '../ui/form-fields.tsx';
import { GRANT_FIELDS, type GrantValues, NO_LIMITS, grantErrors, parseGrant } from './grant-form.ts';
import { type Lifetime, expiryOf } from './key-state.ts';
import { RevealFields } from './reveal-fields.tsx';
import { RoleChoice } from './role-choice.tsx';
import { ScopeField } from './scope-field.tsx';

const LIFETIME_LABELS = {
  never: 'never',
  week: 'in 7 days',
  month: 'in 30 days',
  quarter: 'in 90 days',
  year: 'in a year',
  date: 'on a date',
} as const;

type KeyRole = Role | 'backup';

interface Values extends GrantValues {
  readonly name: string;
  readonly role: KeyRole;
  readonly lifetime: Lifetime;
  readonly day: string;
}

const FIELDS: FieldSpecs<Values> = {
  name: { label: 'Name' },
  role: { label: 'Role' },
  ...GRANT_FIELDS,
  namespaces: { ...GRANT_FIELDS.namespaces, pointer: '/scope' },
  lifetime: { label: 'Expires', pointer: '/expiresAt' },
  day: { label: 'Last day' },
};

function requestOf(values: Values, nowMs: number): CreateKeyRequest {
  const { role, lifetime, day } = values;
  const { namespaces: scope, ...reveal } = parseGrant(values);
  const permissions = role === 'backup' ? ({ role: 'viewer', backupOnly: true } as const) : { role, scope, ...reveal };
  return { name: values.name.trim(), ...permissions, expiresAt: expiryOf(lifetime, day, nowMs) };
}

export interface NewKeyDialogProps {
  /** Whether the key is a personal access token of the user. */
  readonly isOwn: boolean;
  readonly onCreated: (key: CreateKeyAnswer) => void;
  readonly onClose: () => void;
}

/** Dialog for a new API key: its name, role, namespaces and expiry. A repeated request creates at most one key. */
export function NewKeyDialog({ isOwn, onCreated, onClose }: NewKeyDialogProps): ReactElement {
  const { api, session } = useConsole();
  // A retry needs the same expiry.
  const [openedMs] = useState(Date.now);
  const form = useForm<Values>({
    fields: FIELDS,
    stored: {
      values: { name: '', role: isOwn ? session.role : 'viewer', lifetime: isOwn ? 'quarter' : 'never', day: '', ...NO_LIMITS },
      version: null,
    },
    validate: (values) => ({
      name: values.name.trim() === '' ? 'Enter a name.' : null,
      ...(values.role === 'backup' ? {} : grantErrors(values)),
      day: expiryOf(values.lifetime, values.day, openedMs) === undefined ? 'Choose a day in the future.' : null,
    }),
    write: async ({ values, options }) =>
      onCreated((await fullClient(api.client)[isOwn ? 'ownKeys' : 'keys'].create(requestOf(values, openedMs), options)).data),
    onDone: onClose,
  });
  const { role, reveal, lifetime } = form.values;
  const choices: readonly KeyRole[] = isOwn ? ROLES.slice(0, ROLES.indexOf(session.role) + 1) : [...ROLES, 'backup'];
  return (
    <FormDialog
      title={isOwn ? 'New personal access token' : 'New API key'}
      description="The secret is shown only once, in the next step."
      submit={isOwn ? 'Create token' : 'Create key'}
      submitting="Creating"
      noValidate
      {...form.state}
      onClose={onClose}
    >
      <TextField
        {...form.field('name')}
        hint={isOwn ? 'What it is for, for example laptop' : 'Who or what uses it, for example billing-service'}
        maxLength={100}
        spellCheck={false}
        autoCapitalize="none"
      />
      <RoleChoice roles={choices} value={role} onChange={(next) => form.set('role', next)} />
      <ScopeField
        {...form.field('namespaces')}
        limitedHint={role === 'admin' ? 'An admin key that is limited to namespaces cannot manage keys or cluster members.' : undefined}
        disabled={role === 'backup'}
      />
      {role === 'backup' || !session.grants.some(grantsReveal) ? null : (
        <RevealFields reveal={reveal} onChange={(next) => form.set('reveal', next)} sources={form.field('revealSources')} />
      )}
      <div className="flex flex-wrap gap-4">
        <SelectField {...form.field('lifetime')} layout="min-w-36 flex-1">
          <Options values={Object.keys(LIFETIME_LABELS) as Lifetime[]} labels={LIFETIME_LABELS} />
        </SelectField>
        {lifetime === 'date' ? <TextField {...form.field('day')} layout="min-w-36 flex-1" type="date" /> : null}
      </div>
    </FormDialog>
  );
}
