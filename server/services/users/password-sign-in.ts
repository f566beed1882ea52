/** Signs a local user in with a password, or with an invitation that sets one. */
import type { Session } from '../../../lib/contract/schemas/access.ts';
import type { PasswordSignInRequest } from '../../../lib/contract/schemas/users.ts';
import { LOCAL_ISSUER } from '../../../lib/contract/users.ts';
import { Passwords } from '../../auth/passwords.ts';
import { summaryOf } from '../../auth/principal.ts';
import { hashSecret, sameHash } from '../../auth/secret.ts';
import { SignInLimit } from '../../auth/sign-in-limit.ts';
import type { LocalUserRow } from '../../state/users/types.ts';
import { linearizable } from '../access/linearizable.ts';
import { whoAmI } from '../access-keys/session.ts';
import { refusalOf } from '../access/refusals.ts';
import { writeCommand } from '../access/write.ts';
import type { WriteCall } from '../call.ts';
import type { Services } from '../context.ts';
import { ServiceError } from '../errors.ts';
import { type CookieChange, type PeopleTools, sessionCookie } from '../people/sign-in.ts';
import { grantsOfUser, localUserId, requireLocalUsers, stateOf } from './accounts.ts';

const SALT_BYTES = 16;

interface SignedIn {
  readonly session: Session;
  readonly cookie: CookieChange;
}

function rejection({ invitation }: PasswordSignInRequest): ServiceError {
  const detail =
    invitation === undefined
      ? 'wrong username or password'
      : 'this invitation was already used or has expired: ask an administrator for a new one';
  return new ServiceError('unauthenticated', detail);
}

export class PasswordSignIn {
  readonly #services: Services;
  readonly #passwords = new Passwords();
  readonly #byAddress = new SignInLimit();
  readonly #byAccount = new SignInLimit();

  constructor(services: Services) {
    this.#services = services;
  }

  async signIn(tools: PeopleTools, call: WriteCall, body: PasswordSignInRequest, address: string): Promise<SignedIn> {
    const services = this.#services;
    requireLocalUsers(services);
    const user = await this.#authenticate(call, body, address);
    const { person, name, secretIndex } = user;
    const passwordHash =
      body.invitation === undefined ? null : await this.#passwords.hash(body.password, services.sources.randomBytes(SALT_BYTES));
    const principal = { ...call.principal, keyId: person, name };
    // The hash of the request body would be stored with the command, and would be a fast hash of the password.
    const own = { ...call, principal, write: { ...call.write, idempotencyKey: null, bodyHash: '' } };
    const command = { type: 'local-sign-in', person, secretIndex, passwordHash } as const;
    const written = await writeCommand(services, own, { namespace: null, body: command, frees: false });
    const { data } = written;
    if (data.kind === 'refused')
      throw data.code === 'person-not-found'
        ? rejection(body)
        : await refusalOf(services, call, written, data, { namespace: '', keys: [] });
    if (data.kind !== 'person') throw new TypeError(`a sign-in returned ${data.kind}`);
    const grants = grantsOfUser(services, user);
    if (grants.length === 0)
      throw new ServiceError('no-access', 'your password was accepted, but no access rule matches your account: ask an administrator');
    const expiresAtMs = services.sources.nowMs() + tools.sessionMs;
    const session = whoAmI(services, { ...principal, grants, ...summaryOf(grants), via: 'cookie', expiresAtMs });
    return { session: { ...session, issuer: LOCAL_ISSUER }, cookie: sessionCookie(services, tools, data.person) };
  }

  /** Each attempt counts as failed until it turns out otherwise, so that parallel guesses cannot pass the limits. */
  async #authenticate(call: WriteCall, body: PasswordSignInRequest, address: string): Promise<LocalUserRow> {
    const person = localUserId(body.username.trim().toLowerCase());
    const nowMs = this.#services.sources.tickMs();
    const limits = [
      [this.#byAddress, address],
      [this.#byAccount, person],
    ] as const;
    const waitMs = Math.max(this.#passwords.isBusy ? 1000 : 0, ...limits.map(([limit, source]) => limit.waitMs(source, nowMs)));
    if (waitMs > 0)
      throw new ServiceError('rate-limited', 'too many sign-in attempts: wait before the next one', { retryAfterMs: Math.ceil(waitMs) });
    for (const [limit, source] of limits) limit.failed(source, nowMs);
    let user: LocalUserRow | null | undefined;
    try {
      user = await this.#verify(call, person, body);
    } finally {
      if (user !== null) for (const [limit, source] of limits) limit.refund(source, nowMs);
    }
    if (user === null) throw rejection(body);
    return user;
  }

  async #verify(call: WriteCall, person: string, { password, invitation }: PasswordSignInRequest): Promise<LocalUserRow | null> {
    const { reads, sources } = this.#services;
    const { data: user } = await reads.ofCluster({ type: 'localUser', person }, linearizable(call));
    const stored =
      user !== null && stateOf(user, sources.nowMs()) === (invitation === undefined ? 'active' : 'invited') ? user.secretHash : null;
    const isRight =
      invitation === undefined ? await this.#passwords.verify(password, stored) : sameHash(stored ?? '', hashSecret(invitation));
    return isRight ? user : null;
  }
}
