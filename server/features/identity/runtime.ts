/** The objects that the routes of identity add to the runtime. */
import type { SignInBuffer } from '../../auth/sign-in-buffer.ts';
import type { SessionTools } from './session.ts';
import type { PeopleDependencies } from './oidc-sign-in.ts';
import type { PasswordSignIn } from './password-sign-in.ts';
import type { ApiRuntime } from '../../http/runtime.ts';
import { routeWith } from '../../http/route.ts';

export interface IdentityRuntime extends ApiRuntime {
  readonly sessions: SessionTools;
  readonly people: PeopleDependencies;
  readonly passwords: PasswordSignIn;
  /** Sign-ins that have yet to be written to the audit. */
  readonly signIns: SignInBuffer;
}

export const identityRoute = routeWith<IdentityRuntime>();
