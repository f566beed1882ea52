'use client';

import { useMutation } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { usernameError } from '../../lib/contract/users.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { useIdempotent } from '../shell/writes/use-idempotent.ts';
import { FormDialog } from '../shell/writes/form-dialog.tsx';
import { writeFailure } from '../shell/writes/write-failure.ts';
import { fullClient } from '../../lib/client/create-client.ts';
import { fieldText, TextField } from '../ui/form-fields.tsx';

/** Invites an administrator, and opens the invitation in this tab. */
export function FirstAccountDialog({ onClose }: { readonly onClose: () => void }): ReactElement {
  const { client } = useConsole().api;
  const idempotent = useIdempotent();
  const [fieldError, setFieldError] = useState<string | null>(null);
  const { isPending, isSuccess, error, mutate } = useMutation({
    mutationFn: async (username: string) => {
      const { url } = (await idempotent(username, async (options) => fullClient(client).users.invite({ username, role: 'admin' }, options)))
        .data;
      if (url === null)
        throw new Error(`${username} was created, but the link for their password was lost. Choose Reset password under Manage, Users.`);
      // The node may advertise another address than the one in this browser.
      const { pathname, hash } = new URL(url);
      location.assign(pathname + hash);
    },
  });
  const submit = (form: FormData): void => {
    const username = fieldText(form, 'username');
    const found = usernameError(username);
    setFieldError(found);
    if (found === null) mutate(username);
  };
  return (
    <FormDialog
      title="Create your account"
      description="It administers the cluster. You choose its password next, and are then signed in with it."
      submit="Continue"
      pending={isPending || isSuccess}
      error={writeFailure(error)}
      onSubmit={submit}
      onClose={onClose}
    >
      <TextField label="Username" error={fieldError} name="username" autoCapitalize="none" spellCheck={false} />
    </FormDialog>
  );
}
