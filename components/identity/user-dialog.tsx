'use client';

import type { ReactElement } from 'react';
import { fullClient } from '../../lib/client/create-client.ts';
import type { LocalUser } from '../../lib/contract/schemas/users.ts';
import { parseList } from '../../lib/kernel/parse-list.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { LATEST } from '../shell/queries/console-api.ts';
import { FormDialog } from '../shell/writes/form-dialog.tsx';
import type { FieldSpecs, Stored } from '../shell/writes/form-draft.ts';
import { useForm } from '../shell/writes/use-form.ts';
import { TextField } from '../ui/form-fields.tsx';
import { GROUPS_HINT } from './groups-hint.ts';

interface Values {
  readonly groups: string;
  readonly name: string;
}

const FIELDS: FieldSpecs<Values> = { groups: { label: 'Groups' }, name: { label: 'Display name' } };

const storedOf = ({ name, groups, etag }: LocalUser): Stored<Values> => ({ values: { name, groups: groups.join(', ') }, version: etag });

export interface UserDialogProps {
  readonly user: LocalUser;
  readonly onSaved: (user: LocalUser) => void;
  /** Also called after a save. */
  readonly onClose: () => void;
}

/** Dialog for the display name and groups of a local user. */
export function UserDialog({ user, onSaved, onClose }: UserDialogProps): ReactElement {
  const { users } = fullClient(useConsole().api.client);
  const { username } = user;
  const form = useForm({
    fields: FIELDS,
    stored: storedOf(user),
    read: async () => {
      const latest = (await users.list(LATEST)).data.items.find((one) => one.username === username);
      return latest === undefined ? null : storedOf(latest);
    },
    write: async ({ changes: { name, groups }, options }) => {
      const body = {
        name: name === undefined ? undefined : name.trim() || username,
        groups: groups === undefined ? undefined : parseList(groups),
      };
      onSaved((await users.update(username, body, options)).data);
    },
    onDone: onClose,
  });
  return (
    <FormDialog title={`Edit groups of ${username}`} submit="Save user" submitting="Saving" {...form.state} onClose={onClose}>
      <TextField {...form.field('groups')} label="Groups (optional)" hint={GROUPS_HINT} spellCheck={false} />
      <TextField {...form.field('name')} label="Display name (optional)" autoComplete="off" maxLength={100} />
    </FormDialog>
  );
}
