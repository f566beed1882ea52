import type { Session as SignedIn, SignOutAnswer } from '../../contract/schemas/access.ts';
import type { Exchange } from '../exchange.ts';
import type { Answer, CallOptions, ReadOptions } from '../types.ts';

/** Methods of `/session`: the signed-in caller, and the session cookie of browsers. */
export class SignIn {
  readonly #exchange: Exchange;

  constructor(exchange: Exchange) {
    this.#exchange = exchange;
  }

  async whoAmI(options: ReadOptions = {}): Promise<Answer<SignedIn>> {
    return this.#exchange.call({ kind: 'read', method: 'GET', path: '/api/v1/session', options, expects: 'role' });
  }

  /** Signs in and sets the session cookie. This is never repeated, because the number of failed attempts is limited. */
  async signIn(key: string, options: CallOptions = {}): Promise<Answer<SignedIn>> {
    return this.#exchange.call({
      kind: 'write',
      method: 'POST',
      path: '/api/v1/session',
      body: { key },
      options,
      expects: 'role',
      repeatable: 'never',
    });
  }

  async signOut(options: CallOptions = {}): Promise<Answer<SignOutAnswer>> {
    return this.#exchange.call({
      kind: 'write',
      method: 'DELETE',
      path: '/api/v1/session',
      options,
      expects: 'signedOut',
      repeatable: 'always',
    });
  }
}
