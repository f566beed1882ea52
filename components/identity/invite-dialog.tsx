'use client';

import type { ReactElement } from 'react';
import { fullClient } from '../../lib/client/create-client.ts';
import { type Role, ROLES } from '../../lib/contract/model.ts';
import type { Invitation } from '../../lib/contract/schemas/users.ts';
import { usernameError } from '../../lib/contract/users.ts';
import { parseList } from '../../lib/kernel/parse-list.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { FormDialog } from '../shell/writes/form-dialog.tsx';
import type { FieldSpecs } from '../shell/writes/form-draft.ts';
import { useForm } from '../shell/writes/use-form.ts';
import { TextField } from '../ui/form-fields.tsx';
import { GRANT_FIELDS, type GrantValues, NO_LIMITS, grantErrors, parseGrant } from './grant-form.ts';
import { GROUPS_HINT } from './groups-hint.ts';
import { RevealFields } from './reveal-fields.tsx';
import { RoleChoice } from './role-choice.tsx';
import { ScopeField } from './scope-field.tsx';

interface Values extends GrantValues {
  readonly username: string;
  readonly name: string;
  readonly role: Role | '';
  readonly groups: string;
}

const FIELDS: FieldSpecs<Values> = {
  username: { label: 'Username' },
  name: { label: 'Display name' },
  role: { label: 'Role' },
  ...GRANT_FIELDS,
  groups: { label: 'Groups' },
};

export interface InviteDialogProps {
  readonly onInvited: (invitation: Invitation) => void;
  readonly onClose: () => void;
}

/** Dialog for a new local user and their permissions. */
export function InviteDialog({ onInvited, onClose }: InviteDialogProps): ReactElement {
  const { users } = fullClient(useConsole().api.client);
  const form = useForm<Values>({
    fields: FIELDS,
    stored: { values: { username: '', name: '', role: 'editor', groups: '', ...NO_LIMITS }, version: null },
    validate: (values) => ({ username: usernameError(values.username.trim()), ...(values.role === '' ? {} : grantErrors(values)) }),
    write: async ({ values, options }) => {
      const { username, name, role, groups } = values;
      const profile = { username: username.trim(), name: name.trim() || undefined, groups: parseList(groups) };
      onInvited((await users.invite({ ...profile, ...(role === '' ? {} : { role, ...parseGrant(values) }) }, options)).data);
    },
    onDone: onClose,
  });
  const { role, reveal } = form.values;
  return (
    <FormDialog
      title="Invite user"
      description="You get a link at which the user sets a password."
      submit="Create invitation"
      submitting="Creating"
      {...form.state}
      onClose={onClose}
    >
      <TextField {...form.field('username')} autoComplete="off" autoCapitalize="none" spellCheck={false} />
      <TextField {...form.field('name')} label="Display name (optional)" autoComplete="off" maxLength={100} />
      <RoleChoice value={role} roles={[...ROLES, '']} onChange={(next) => form.set('role', next)} />
      <ScopeField {...form.field('namespaces')} disabled={role === ''} />
      {role === '' ? null : <RevealFields reveal={reveal} onChange={(next) => form.set('reveal', next)} />}
      <TextField {...form.field('groups')} label="Groups (optional)" hint={GROUPS_HINT} spellCheck={false} />
    </FormDialog>
  );
}
