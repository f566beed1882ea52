'use client';

import { useState } from 'react';
import { signInText } from '../../catalogue/sign-in.ts';
import { text } from '../../catalogue.ts';
import { createClient } from '../../../lib/client/create-client.ts';
import { ConfmanError } from '../../../lib/client/errors.ts';
import type { PasswordSignInRequest } from '../../../lib/contract/schemas/users.ts';

export interface SigningIn {
  readonly pending: boolean;
  readonly error: string | null;
  readonly signIn: (credential: string | PasswordSignInRequest) => Promise<void>;
}

/**
 * Signs in with an API key, a link or a password. The node sets a cookie that scripts cannot read.
 *
 * @param onDone called after a successful sign-in. The form stays disabled if this opens another page
 * @param rejected text for a credential that the node rejects
 */
export function useSignIn(onDone: () => void, rejected: string = signInText.wrongKey): SigningIn {
  const [pending, setPending] = useState(false);
  const [error, setError] = useState<string | null>(null);
  return {
    pending,
    error,
    signIn: async (credential) => {
      setPending(true);
      setError(null);
      try {
        const client = createClient({ endpoints: [''] });
        await (typeof credential === 'string' ? client.signIn.signIn(credential) : client.users.signIn(credential));
        onDone();
      } catch (failure) {
        setError(explain(failure, rejected, typeof credential !== 'string' && credential.invitation !== undefined));
        setPending(false);
      }
    },
  };
}

function explain(failure: unknown, rejected: string, isNewPassword: boolean): string {
  if (!(failure instanceof ConfmanError)) return text.failure.otherTitle;
  switch (failure.code) {
    case 'unauthenticated':
      return rejected;
    case 'invalid-body':
      return isNewPassword && failure.message.includes('password') ? failure.message : rejected;
    case 'rate-limited':
      return signInText.tooMany(Math.ceil((failure.retryAfterMs ?? 1) / 60_000));
    case 'origin-mismatch':
      return signInText.otherOrigin;
    case 'unreachable':
    case 'deadline':
      return signInText.unreachable;
    default:
      return failure.message;
  }
}
