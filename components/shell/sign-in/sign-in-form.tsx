'use client';

import { type ReactElement, type RefObject, type SubmitEvent, useState } from 'react';
import { Button } from '../../ui/button.tsx';
import { useHydrated } from '../../ui/use-hydrated.ts';
import { fieldText, TextField } from '../../ui/form-fields.tsx';

export interface SignInFormProps {
  /** Reference to the field, so that the parent can set the focus. */
  readonly field: RefObject<HTMLInputElement | null>;
  /** Whether the page offers no other way to sign in. */
  readonly isOnly?: boolean;
  readonly pending: boolean;
  /** Why the last attempt failed; null if there was none. */
  readonly error: string | null;
  readonly onSubmit: (key: string) => void;
}

export function SignInForm({ field, isOnly = true, pending, error, onSubmit }: SignInFormProps): ReactElement {
  const [empty, setEmpty] = useState(false);
  // Before hydration, the browser would submit the form itself, which does not sign in.
  const hydrated = useHydrated();
  const submit = (event: SubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const key = fieldText(new FormData(event.currentTarget), 'key');
    setEmpty(key === '');
    if (key !== '') onSubmit(key);
  };
  return (
    // The method is `post`, so that a key that is typed before hydration is never part of an address.
    <form method="post" onSubmit={submit} className="flex flex-col gap-4" noValidate>
      <TextField
        label="API key"
        hint="Starts with confman_. If you do not have one, ask whoever set up this cluster."
        error={empty ? 'Enter an API key.' : error}
        ref={field}
        name="key"
        type="password"
        autoComplete="current-password"
        spellCheck={false}
        className="h-9 font-mono"
      />
      <Button type="submit" variant={isOnly ? 'primary' : 'plain'} size="lg" disabled={!hydrated || pending}>
        {pending ? 'Signing in' : 'Sign in'}
      </Button>
    </form>
  );
}
