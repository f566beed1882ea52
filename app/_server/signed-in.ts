import { cache } from 'react';
import { ConfmanError } from '@/lib/client/errors.ts';
import type { Session } from '@/lib/contract/schemas/access.ts';
import { serverApi, SESSION_TIMEOUT_MS } from './server-api.ts';
import { fullClient } from '../../lib/client/create-client.ts';

export type SignInState =
  | { readonly kind: 'signed-in'; readonly session: Session }
  | { readonly kind: 'signed-out' }
  /** The node cannot tell now who has sent the request. */
  | { readonly kind: 'unknown'; readonly error: ConfmanError };

/** Returns who has requested this page. The node is asked once per request. */
export const getSignInState = cache(async (): Promise<SignInState> => {
  const { client } = await serverApi();
  try {
    const { data } = await fullClient(client).signIn.whoAmI({ session: false, timeoutMs: SESSION_TIMEOUT_MS });
    return { kind: 'signed-in', session: data };
  } catch (error) {
    if (!(error instanceof ConfmanError)) throw error;
    return error.code === 'unauthenticated' || error.code === 'no-access' ? { kind: 'signed-out' } : { kind: 'unknown', error };
  }
});
