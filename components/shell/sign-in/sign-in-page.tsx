'use client';

import { type ReactElement, useEffect, useEffectEvent, useRef, useState } from 'react';
import { SignInForm } from './sign-in-form.tsx';
import { SignInProblem } from './sign-in-problem.tsx';
import { buttonStyle } from '../../ui/button.tsx';
import { createClient } from '../../../lib/client/create-client.ts';
import { Notice } from '../../ui/notice.tsx';
import { useFocusAtStart } from '../../ui/focus.ts';
import { useSignIn, WRONG_PASSWORD } from './use-sign-in.ts';
import { PasswordForm } from './password-form.tsx';
import { useFragment } from './use-fragment.ts';
import { paths } from '../paths.ts';

export interface SignInProps {
  readonly next: string;
  /** Label of the button that leads to the provider; null if there is none. */
  readonly provider: string | null;
  /** Whether there are local users. */
  readonly passwords: boolean;
  readonly keys: 'shown' | 'folded';
  /** Code of the problem if signing in through the provider has just failed; null otherwise. */
  readonly problem: string | null;
}

/** Page for signing in. It then loads the requested page completely, because everything on it depends on the signed-in person. */
export function SignIn({ next, provider, passwords, keys, problem }: SignInProps): ReactElement {
  const { pending, error, signIn } = useSignIn(() => location.assign(next));
  const field = useRef<HTMLInputElement>(null);
  const button = useRef<HTMLAnchorElement>(null);
  const username = useRef<HTMLInputElement>(null);
  const byPassword = useSignIn(() => location.assign(next), WRONG_PASSWORD);
  const byLink = useSignIn(
    () => location.replace(next),
    'This sign-in link was already used or has expired. Sign in with the API key that confman up printed.',
  );
  const link = new URLSearchParams(useFragment()).get('link');
  const redeem = useEffectEvent((token: string) => void byLink.signIn(token));
  useEffect(() => {
    if (link !== null) redeem(link);
  }, [link]);
  useFocusAtStart(provider === null ? (passwords ? username : field) : button);
  const form = (
    <SignInForm
      isOnly={provider === null && !passwords}
      field={field}
      pending={pending || byLink.pending}
      error={error ?? byLink.error}
      onSubmit={(key) => void signIn(key)}
    />
  );
  if (provider === null && !passwords) return form;
  const startUrl = `/api/v1/session/start?return=${encodeURIComponent(next)}`;
  return (
    <div className="flex flex-col gap-4">
      {problem === null ? null : <SignInProblem code={problem} />}
      {/* Ordinary links, because a script cannot follow redirects over other sites. */}
      {provider === null ? null : (
        <a ref={button} href={startUrl} className={buttonStyle({ variant: 'primary', size: 'lg' })}>
          {provider}
        </a>
      )}
      {provider === null || problem === null ? null : (
        <a href={`${startUrl}&switch=true`} className={buttonStyle({ size: 'lg' })}>
          Use another account
        </a>
      )}
      {passwords ? (
        <PasswordForm
          field={username}
          pending={byPassword.pending}
          error={byPassword.error}
          onSubmit={(user) => void byPassword.signIn(user)}
        />
      ) : null}
      {keys === 'shown' ? (
        <>
          <p className="text-center text-sm text-ink-faint">or</p>
          {form}
        </>
      ) : (
        <details open={problem !== null || link !== null}>
          <summary className="cursor-pointer text-sm text-ink-soft">Sign in with an API key</summary>
          <div className="pt-4">{form}</div>
        </details>
      )}
    </div>
  );
}

const INVALID_INVITATION = 'This invitation is incomplete, was already used or has expired. Ask an administrator for a new one.';

/** Form at which an invited user sets a password. */
export function AcceptInvitation(): ReactElement {
  const { pending, error, signIn } = useSignIn(() => location.replace(paths.home), INVALID_INVITATION);
  const link = new URLSearchParams(useFragment());
  const [username, invitation] = [link.get('user') ?? '', link.get('token') ?? ''];
  const [invalidToken, setInvalidToken] = useState<string | null>(null);
  useEffect(() => {
    if (username === '') return;
    // If the check fails, submitting the form tells why.
    createClient({ endpoints: [''] })
      .users.checkInvitation({ username, invitation })
      .then(({ data }) => setInvalidToken(data.valid ? null : invitation))
      .catch(() => undefined);
  }, [username, invitation]);
  const field = useRef<HTMLInputElement>(null);
  useFocusAtStart(field);
  return (
    <div className="flex flex-col gap-4">
      {invalidToken === invitation ? (
        <Notice variant="warn" live="assertive" title={INVALID_INVITATION} />
      ) : (
        <PasswordForm
          field={field}
          invited={username}
          pending={pending}
          error={error}
          onSubmit={(user) => void signIn({ ...user, invitation })}
        />
      )}
      <a href={paths.signIn()} className="text-center text-sm text-ink-soft underline underline-offset-2">
        Already have a password? Sign in
      </a>
    </div>
  );
}
