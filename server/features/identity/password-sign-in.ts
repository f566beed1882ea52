/** Signs a local user in with a password, or with an invitation that sets one, and changes passwords. */
import { passwordError } from '../../../lib/contract/password-strength.ts';
import type { Session } from '../../../lib/contract/schemas/access.ts';
import type { ChangePasswordRequest, InvitationCheck, PasswordSignInRequest } from '../../../lib/contract/schemas/users.ts';
import { LOCAL_ISSUER } from '../../../lib/contract/users.ts';
import { PasswordBackoff } from '../../auth/password-backoff.ts';
import type { Passwords } from '../../auth/passwords.ts';
import { summaryOf } from '../../auth/principal.ts';
import { hashSecret, sameHash } from '../../auth/secret.ts';
import { SignInLimit } from '../../auth/sign-in-limit.ts';
import type { LocalUserRow } from '../../state/identity/users/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { narrowedCaller } from '../../services/reauthorize.ts';
import { whoAmI } from './session.ts';
import { refusalOf } from '../../services/write/refusals.ts';
import { writeCommand } from '../../services/write/write-command.ts';
import type { Call, WriteCall } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError, invalidField } from '../../services/errors.ts';
import { propagateEpoch } from '../../services/rules/documents.ts';
import { type CookieChange, type PeopleDependencies, sessionCookie } from './oidc-sign-in.ts';
import { grantsOfUserAt, localUserId, requireLocalUsers, userStateOf } from './local-users.ts';

const SALT_BYTES = 16;

interface SignedIn {
  readonly session: Session;
  readonly cookie: CookieChange;
}

function credentialsError({ invitation }: PasswordSignInRequest): ServiceError {
  const detail =
    invitation === undefined
      ? 'wrong username or password'
      : 'this invitation was already used or has expired: ask an administrator for a new one';
  return new ServiceError('unauthenticated', detail);
}

function checkNewPassword(password: string, { username, name }: LocalUserRow, pointer: string): void {
  const error = passwordError(password, [username, name]);
  if (error !== null) throw invalidField(pointer, error);
}

function tooManyAttemptsError(waitMs: number): ServiceError {
  if (waitMs === Infinity) return new ServiceError('forbidden', 'too many wrong passwords in a row: ask an administrator for a reset');
  return new ServiceError('rate-limited', `too many sign-in attempts: wait ${Math.ceil(waitMs / 60_000)} min before the next one`, {
    retryAfterMs: Math.ceil(waitMs),
  });
}

export class PasswordSignIn {
  readonly #services: Services;
  readonly #passwords: Passwords;
  readonly #byAddress = new SignInLimit();
  readonly #byAccount = new SignInLimit();
  readonly #delays = new PasswordBackoff();
  /**
   * Unknown usernames are delayed too, to hide which accounts exist. They are tracked separately, so that they cannot evict real accounts.
   */
  readonly #unknownUserDelays = new PasswordBackoff();

  constructor(services: Services, passwords: Passwords) {
    this.#passwords = passwords;
    this.#services = services;
  }

  async signIn(dependencies: PeopleDependencies, call: WriteCall, body: PasswordSignInRequest, address: string): Promise<SignedIn> {
    requireLocalUsers(this.#services);
    const user = await this.#authenticate(call, body, address);
    if (user === null) throw credentialsError(body);
    if (body.invitation !== undefined) checkNewPassword(body.password, user, '/password');
    return this.#beginSession(dependencies, call, body, user, body.invitation === undefined ? null : body.password);
  }

  /** Whether an invitation can still be accepted. An invalid one counts as a failed sign-in. */
  async isInvited(call: Call, body: InvitationCheck, address: string): Promise<boolean> {
    requireLocalUsers(this.#services);
    return (await this.#authenticate(call, { ...body, password: '' }, address)) !== null;
  }

  /** Replaces the caller's password, ends all their sessions, and begins a new one. */
  async change(
    dependencies: PeopleDependencies,
    call: WriteCall,
    { password, newPassword }: ChangePasswordRequest,
    address: string,
  ): Promise<SignedIn> {
    const services = this.#services;
    const { data: account } = await services.reads.readCluster({ type: 'localUser', person: call.principal.keyId }, linearizable(call));
    narrowedCaller(services, call);
    if (account === null) throw new ServiceError('forbidden', 'only local users have a password here: sign in as one');
    checkNewPassword(newPassword, account, '/newPassword');
    if (newPassword === password) throw invalidField('/newPassword', 'the new password is the same as the current one');
    const body = { username: account.username, password };
    const user = await this.#authenticate(call, body, address);
    // A 401 would tell clients that the session has ended.
    if (user === null) throw invalidField('/password', 'the current password is wrong');
    return this.#beginSession(dependencies, call, body, user, newPassword);
  }

  async #beginSession(
    dependencies: PeopleDependencies,
    call: WriteCall,
    body: PasswordSignInRequest,
    user: LocalUserRow,
    newPassword: string | null,
  ): Promise<SignedIn> {
    const services = this.#services;
    const { person, name, secretIndex } = user;
    const passwordHash = newPassword === null ? null : await this.#passwords.hash(newPassword, services.sources.randomBytes(SALT_BYTES));
    const endsSessions = (newPassword !== null && body.invitation === undefined) || undefined;
    // The password authorizes the command, so it carries no grants, and no epoch that this node would have to know.
    const principal = { ...call.principal, keyId: person, name, grants: [] };
    // The hash of the request body would be stored with the command, and would be a fast hash of the password.
    const userCall = { ...call, principal, write: { ...call.write, idempotencyKey: null, bodyHash: '' } };
    const command = { type: 'local-sign-in', person, secretIndex, passwordHash, endsSessions } as const;
    const written = await writeCommand(services, userCall, { namespace: null, body: command, frees: true });
    const { data } = written;
    if (data.kind === 'refused')
      throw data.code === 'person-not-found'
        ? credentialsError(body)
        : await refusalOf(services, call, written, data, { namespace: '', keys: [] });
    if (data.kind !== 'person') throw new TypeError(`a sign-in returned ${data.kind}`);
    if (endsSessions && data.epoch !== undefined) await propagateEpoch(services, call, data.epoch, written.deadlineMs);
    const grants = await grantsOfUserAt(services, call, user, written.position.index);
    if (grants.length === 0)
      throw new ServiceError('no-access', 'your password was accepted, but no access rule matches your account: ask an administrator');
    const expiresAtMs = services.sources.wallMs() + dependencies.sessionMs;
    const session = whoAmI(services, { ...principal, grants, ...summaryOf(grants), via: 'cookie', expiresAtMs });
    return { session: { ...session, issuer: LOCAL_ISSUER }, cookie: sessionCookie(services, dependencies, data.person) };
  }

  /** Each attempt counts as failed until it turns out otherwise, so that parallel guesses cannot pass the limits. */
  async #authenticate(call: Call, body: PasswordSignInRequest, address: string): Promise<LocalUserRow | null> {
    const person = localUserId(body.username.trim().toLowerCase());
    const nowMs = this.#services.sources.monotonicMs();
    const limits = [
      [this.#byAddress, address],
      [this.#byAccount, person],
    ] as const;
    const waitMs = Math.max(this.#passwords.isBusy ? 1000 : 0, ...limits.map(([limit, source]) => limit.waitMs(source, nowMs)));
    if (waitMs > 0) throw tooManyAttemptsError(waitMs);
    for (const [limit, source] of limits) limit.recordFailure(source, nowMs);
    let user: LocalUserRow | null | undefined;
    try {
      user = await this.#verify(call, person, body);
    } finally {
      if (user !== null) for (const [limit, source] of limits) limit.refund(source, nowMs);
    }
    return user;
  }

  async #verify(call: Call, person: string, { password, invitation }: PasswordSignInRequest): Promise<LocalUserRow | null> {
    const { reads, sources } = this.#services;
    const { data: user } = await reads.readCluster({ type: 'localUser', person }, linearizable(call));
    const storedHash =
      user !== null && userStateOf(user, sources.wallMs()) === (invitation === undefined ? 'active' : 'invited') ? user.secretHash : null;
    if (invitation !== undefined) return sameHash(storedHash ?? '', hashSecret(invitation)) ? user : null;
    const delays = user === null ? this.#unknownUserDelays : this.#delays;
    const waitMs = delays.attempt(person, user?.secretIndex ?? 0, sources.monotonicMs());
    if (waitMs > 0) throw tooManyAttemptsError(waitMs);
    if (!(await this.#passwords.verify(password, storedHash))) return null;
    delays.recordSuccess(person);
    return user;
  }
}
