import type { Session as SignedIn, SignOutAnswer } from '../../contract/schemas/access.ts';
import type { Answer, CallOptions, ReadOptions } from '../types.ts';
import { Resource } from './resource.ts';

/** Methods of `/session`: the signed-in caller, and the session cookie of browsers. */
export class SignIn extends Resource {
  async whoAmI(options: ReadOptions = {}): Promise<Answer<SignedIn>> {
    return this.read('/api/v1/session', { options, expects: 'role' });
  }

  /** Signs in and sets the session cookie. This is never repeated, because the number of failed attempts is limited. */
  async signIn(key: string, options: CallOptions = {}): Promise<Answer<SignedIn>> {
    return this.write('POST', '/api/v1/session', { body: { key }, options, expects: 'role', repeatable: 'never' });
  }

  async signOut(options: CallOptions = {}): Promise<Answer<SignOutAnswer>> {
    return this.write('DELETE', '/api/v1/session', { options, expects: 'signedOut', repeatable: 'always' });
  }
}
