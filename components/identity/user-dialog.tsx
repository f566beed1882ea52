'use client';

import type { ReactElement, SubmitEvent } from 'react';
import { useRef } from 'react';
import type { LocalUser, ResetUserRequest } from '../../lib/contract/schemas/users.ts';
import { Button } from '../ui/button.tsx';
import { Dialog, DialogBody, DialogFooter } from '../ui/dialog.tsx';
import { Field, fieldText, TextInput } from '../ui/field.tsx';
import { Notice } from '../ui/notice.tsx';
import { GROUPS_HINT } from './strings.ts';

export interface UserDialogProps {
  readonly user: LocalUser;
  readonly pending: boolean;
  readonly error: string | null;
  readonly onSubmit: (request: ResetUserRequest) => void;
  readonly onClose: () => void;
}

/** Dialog for the display name and groups of a local user. */
export function UserDialog({ user, pending, error, onSubmit, onClose }: UserDialogProps): ReactElement {
  const first = useRef<HTMLInputElement>(null);
  const shownGroups = user.groups.join(', ');
  const submit = (event: SubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const typed = fieldText(form, 'groups');
    // Groups that were not edited are not sent, which would undo a change that somebody else has made meanwhile.
    const groups = typed === shownGroups ? undefined : typed.split(',').flatMap((group) => group.trim() || []);
    if (!pending) onSubmit({ name: fieldText(form, 'name') || user.username, groups });
  };
  return (
    <Dialog open onOpenChange={(open) => (open ? undefined : onClose())} initialFocus={first} title={`Edit groups of ${user.username}`}>
      <form onSubmit={submit} className="flex min-h-0 flex-col" noValidate>
        <DialogBody className="flex flex-col gap-4">
          {error === null ? null : (
            <Notice look="bad" live="assertive" title="The request failed">
              {error}
            </Notice>
          )}
          <Field label="Display name (optional)">
            {(control) => <TextInput {...control} ref={first} name="name" defaultValue={user.name} autoComplete="off" maxLength={100} />}
          </Field>
          <Field label="Groups (optional)" hint={GROUPS_HINT}>
            {(control) => <TextInput {...control} name="groups" defaultValue={shownGroups} spellCheck={false} />}
          </Field>
        </DialogBody>
        <DialogFooter>
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" look="primary" disabled={pending}>
            {pending ? 'Saving' : 'Save user'}
          </Button>
        </DialogFooter>
      </form>
    </Dialog>
  );
}
