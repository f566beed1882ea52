'use client';

import { type ReactElement, type RefObject, type SubmitEvent, useState } from 'react';
import { PASSWORD_CHARS_MAX, PASSWORD_CHARS_MIN } from '../../../lib/contract/users.ts';
import { Button } from '../../ui/button.tsx';
import { useHydrated } from '../../ui/use-hydrated.ts';
import { fieldText, TextField } from '../../ui/form-fields.tsx';

export interface PasswordFormProps {
  /** Reference to the first field to fill in. */
  readonly field: RefObject<HTMLInputElement | null>;
  /** Username of an invited user, who chooses a new password. */
  readonly invited?: string | undefined;
  readonly pending: boolean;
  readonly error: string | null;
  readonly onSubmit: (credential: { username: string; password: string }) => void;
}

export function PasswordForm({ field, invited, pending, error, onSubmit }: PasswordFormProps): ReactElement {
  const hydrated = useHydrated();
  const [fieldError, setFieldError] = useState<string | null>(null);
  const isNew = invited !== undefined;
  const hint = `At least ${PASSWORD_CHARS_MIN} characters`;
  const submit = (event: SubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    // Not trimmed: spaces belong to the password.
    const password = form.get('password') as string;
    const validationError =
      Array.from(password).length < PASSWORD_CHARS_MIN ? hint : password === form.get('repeated') ? null : 'The passwords do not match.';
    setFieldError(isNew ? validationError : null);
    if (!isNew || validationError === null) onSubmit({ username: fieldText(form, 'username'), password });
  };
  const passwordProps = {
    type: 'password',
    maxLength: PASSWORD_CHARS_MAX,
    autoComplete: isNew ? 'new-password' : 'current-password',
    className: 'h-9',
  };
  return (
    <form method="post" onSubmit={submit} className="flex flex-col gap-4" noValidate>
      <TextField
        label="Username"
        {...(isNew ? { value: invited, readOnly: true } : { ref: field })}
        name="username"
        autoComplete="username"
        autoCapitalize="none"
        spellCheck={false}
        className="h-9"
      />
      <TextField
        label="Password"
        hint={isNew ? hint : undefined}
        error={fieldError ?? error}
        {...passwordProps}
        ref={isNew ? field : undefined}
        name="password"
      />
      {isNew ? <TextField label="Repeat password" {...passwordProps} name="repeated" /> : null}
      <Button type="submit" variant="primary" size="lg" disabled={!hydrated || pending}>
        {pending ? 'Signing in' : isNew ? 'Set password and sign in' : 'Sign in with password'}
      </Button>
    </form>
  );
}
