'use client';

import { type ReactElement, type SubmitEvent, useRef, useState } from 'react';
import { paths } from '../paths.ts';
import { Button, buttonStyle } from '../../ui/button.tsx';
import { useFocusAtStart } from '../../ui/focus.ts';
import { Notice } from '../../ui/notice.tsx';
import { useHydrated } from '../../ui/use-hydrated.ts';
import { createClient } from '../../../lib/client/create-client.ts';
import { isConfmanError } from '../../../lib/client/errors.ts';
import { PASSWORD_CHARS_MAX, PASSWORD_CHARS_MIN } from '../../../lib/contract/users.ts';
import { TextField } from '../../ui/form-fields.tsx';

const PASSWORD_INPUT = { type: 'password', maxLength: PASSWORD_CHARS_MAX, className: 'h-9' };

/** Form with which a local user replaces their password. */
export function ChangePassword(): ReactElement {
  const hydrated = useHydrated();
  const firstField = useRef<HTMLInputElement>(null);
  const [state, setState] = useState<'editing' | 'saving' | 'saved'>('editing');
  const [error, setError] = useState<string | null>(null);
  useFocusAtStart(firstField);
  const submit = async (event: SubmitEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    // Not trimmed: spaces belong to the password.
    const [password, newPassword] = [form.get('password') as string, form.get('new') as string];
    const validationError =
      password === '' || newPassword === ''
        ? 'Enter your current password and a new one.'
        : newPassword === form.get('repeated')
          ? null
          : 'The passwords do not match.';
    setError(validationError);
    if (validationError !== null) return;
    setState('saving');
    try {
      await createClient({ endpoints: [''] }).users.changePassword({ password, newPassword });
      setState('saved');
    } catch (failure) {
      setError(
        isConfmanError(failure)
          ? failure.status === 401
            ? 'Your session has ended. Sign in again first.'
            : failure.message
          : 'Something went wrong',
      );
      setState('editing');
    }
  };
  return (
    <form method="post" onSubmit={(event) => void submit(event)} className="flex flex-col gap-4" noValidate>
      {error === null ? null : (
        <Notice variant="bad" live="assertive" title="The password was not changed">
          {error}
        </Notice>
      )}
      {state === 'saved' ? (
        <Notice variant="ok" live="polite" title="Your password has been changed." />
      ) : (
        <>
          <TextField label="Current password" {...PASSWORD_INPUT} ref={firstField} name="password" autoComplete="current-password" />
          <TextField
            label="New password"
            hint={`At least ${PASSWORD_CHARS_MIN} characters`}
            {...PASSWORD_INPUT}
            name="new"
            autoComplete="new-password"
          />
          <TextField label="Repeat password" {...PASSWORD_INPUT} name="repeated" autoComplete="new-password" />
          <Button type="submit" variant="primary" size="lg" disabled={!hydrated || state === 'saving'}>
            Change password
          </Button>
        </>
      )}
      <a href={paths.home} className={buttonStyle({ size: 'lg' })}>
        Back to the console
      </a>
    </form>
  );
}
