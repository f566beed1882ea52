/** Finds out who sends a request: an API key, a workload with a token, or a person or key with a session. */
import type { LogPosition } from '../../lib/contract/model.ts';
import { revealFields } from '../../lib/contract/restricted.ts';
import type { WallMs } from '../clock/clock.ts';
import type { ApiKeyRow } from '../state/types.ts';
import type { KeyTable } from './key-table.ts';
import type { People, PersonRecord } from './people.ts';
import { type Grant, type Principal, limitGrants, summaryOf } from './principal.ts';
import type { RuleTable } from './rule-table.ts';
import { hashSecret, isBackupOnly, isKeySecret, isToken, sameHash } from './secret.ts';
import { type SessionClaims, type SessionSealer, cookieValue, sessionCookieName } from './session-cookie.ts';
import { type VerifiedToken, type WorkloadTokens } from './workload-tokens.ts';

/** Credentials that a request carries. */
export interface Credentials {
  readonly authorization: string | undefined;
  readonly apiKey: string | undefined;
  readonly cookie: string | undefined;
  /** Connection that the request came on, if there is one. */
  readonly connection?: object | undefined;
}

/** Last API key or workload token that came on a connection. */
interface LastKey {
  readonly secret: string;
  readonly hash: string;
  readonly isToken: boolean;
  /** Row of the key table with this hash; null until the key was found. */
  row: ApiKeyRow | null;
}

/** Result of an authentication that needs no further check. */
export type AuthResult =
  | { readonly kind: 'known'; readonly principal: Principal; readonly applied: LogPosition }
  /** `invalid`: the credentials give no access. `no-access`: the caller is known, but no rule gives access. `detail` is for the caller. */
  | { readonly kind: 'missing' | 'invalid' | 'contradictory' | 'no-access'; readonly detail: string }
  /** The signing keys of the token's issuer cannot be fetched, so the token may well be valid. */
  | { readonly kind: 'issuer-unavailable'; readonly detail: string }
  /** The cluster is being formed and this node has no keys yet, so it cannot validate any credentials. */
  | { readonly kind: 'unseeded'; readonly detail: string }
  /** This node has not applied the sign-in of the session yet, or is too stale to refuse a credential. */
  | { readonly kind: 'late'; readonly detail: string };

/** `unverified`: the signature of a token has to be checked first, which takes a moment. */
export type Authentication = AuthResult | { readonly kind: 'unverified'; readonly verify: () => Promise<AuthResult> };

/** What a request has proven about its caller without the replicated state. It has no secret, so it can be sent to another node. */
export type Credential =
  | { readonly kind: 'key'; readonly hash: string }
  | ({ readonly kind: 'session' } & SessionClaims)
  | ({ readonly kind: 'token' } & VerifiedToken);

export interface AuthenticatorOptions {
  readonly keys: KeyTable;
  readonly people: People;
  readonly rules: RuleTable;
  readonly tokens: WorkloadTokens;
  readonly sealer: SessionSealer;
  readonly clusterId: () => string | null;
  /** Applied position of the group with keys, people and rules. */
  readonly applied: () => LogPosition;
  readonly wallMs: () => WallMs;
  /** Called each time a key is used. */
  readonly used: (keyId: string) => void;
}

const SECRET_CHARS_MAX = 300;
const UNKNOWN_KEY = { kind: 'invalid', detail: 'this API key is unknown, revoked or expired' } as const;
const SESSION_ENDED = { kind: 'invalid', detail: 'this session has ended: sign in again' } as const;

export class Authenticator {
  readonly #options: AuthenticatorOptions;
  /** Last key of each connection. Clients send the same key with every request, so it is hashed and compared only once. */
  readonly #lastKeys = new WeakMap<object, LastKey>();

  constructor(options: AuthenticatorOptions) {
    this.#options = options;
  }

  /** @throws ReplicaUnavailableError when this node has no readable key table */
  authenticate(credentials: Credentials): Authentication {
    const secret = presentedSecret(credentials);
    if (typeof secret === 'object') return secret;
    if (secret === undefined) return this.#byCookie(credentials.cookie);
    const key = this.#lastKey(secret, credentials.connection);
    return key.isToken ? this.#byToken(key) : this.#byKey(key);
  }

  #lastKey(secret: string, connection: object | undefined): LastKey {
    const last = connection === undefined ? undefined : this.#lastKeys.get(connection);
    if (last?.secret === secret) return last;
    const key = { secret, hash: hashSecret(secret), isToken: isToken(secret), row: null };
    if (connection !== undefined) this.#lastKeys.set(connection, key);
    return key;
  }

  /** Finds the holder of an API key. */
  bySecret(secret: string): AuthResult {
    return this.#byKey(this.#lastKey(secret, undefined));
  }

  /** The `keyId` that the principal of an API key has, or had before the key was revoked. This grants nothing. */
  holderIdOf(secretHash: string): string | null {
    const { row } = this.#options.keys.bySecretHash(secretHash);
    return row === null ? null : (row.person ?? row.id);
  }

  /** Whether an API key has ended, so that no later state makes it valid. */
  isRevokedOrExpired(secretHash: string): boolean {
    const { row } = this.#options.keys.bySecretHash(secretHash);
    return row !== null && !this.#isInForce(row);
  }

  /** @returns null if the credentials are invalid whatever the state is */
  credentialOf(credentials: Credentials): Credential | null {
    const secret = presentedSecret(credentials);
    if (typeof secret === 'object') return null;
    if (secret === undefined) {
      const claims = this.#sessionOf(credentials.cookie);
      return 'kind' in claims ? null : { ...claims, kind: 'session' };
    }
    const hash = hashSecret(secret);
    const token = isToken(secret) ? this.#options.tokens.cached(hash) : null;
    return token === null ? (isWellFormed(secret) ? { kind: 'key', hash } : null) : { ...token, kind: 'token' };
  }

  resolve(credential: Credential): AuthResult {
    if (credential.kind === 'key') return this.#byHash({ hash: credential.hash, row: null });
    return credential.kind === 'token' ? this.#byVerifiedToken(credential) : this.#bySessionClaims(credential);
  }

  #byKey(key: LastKey): AuthResult {
    return isWellFormed(key.secret) ? this.#byHash(key) : UNKNOWN_KEY;
  }

  #byHash(key: Pick<LastKey, 'hash' | 'row'>): AuthResult {
    const found = this.#options.keys.bySecretHash(key.hash);
    // Another thread may apply the first key between the two lookups, so its hash is compared as well.
    const { row, applied } = found.row === null ? this.#options.keys.first() : found;
    if (row === null) {
      return { kind: 'unseeded', detail: 'the cluster is being formed, and this node has no API keys yet: try again in a moment' };
    }
    if (row !== key.row && !sameHash(row.secretHash, key.hash)) return UNKNOWN_KEY;
    key.row = row;
    if (!this.#isInForce(row)) return UNKNOWN_KEY;
    this.#options.used(row.id);
    return this.#principalOf(row, 'bearer', expiryOf(row), applied);
  }

  /** Checks again what a principal may do, for long-lived responses such as streams. Returns null if it has lost its access. */
  refresh(principal: Principal): Principal | null {
    const { keyId, via, expiresAtMs, vouched, by } = principal;
    if (expiresAtMs !== null && expiresAtMs <= this.#options.wallMs()) return null;
    if (principal.isTrusted?.() === false) return null;
    // The node that has authenticated the caller knew more than this one does.
    if (principal.authenticatedIndex !== undefined && this.#options.applied().index < principal.authenticatedIndex) return principal;
    if (vouched !== undefined) return withGrants(principal, this.#options.rules.grants(vouched.issuer, vouched.claims));
    if (by !== undefined && 'signedInIndex' in by) {
      const record = this.#options.people.inSession(keyId, by.signedInIndex);
      return record === null ? null : withGrants({ ...principal, name: record.name }, this.#grantsOf(record));
    }
    const { row, applied } = this.#options.keys.byId(by?.key ?? keyId);
    if (row === null || !this.#isInForce(row)) return null;
    this.#options.used(row.id);
    const result = this.#principalOf(row, via, expiresAtMs, applied);
    return result.kind === 'known' ? result.principal : null;
  }

  /** Principal of a key. A key that a person made may never do more than that person may do now. */
  #principalOf(row: ApiKeyRow, via: Principal['via'], expiresAtMs: number | null, applied: LogPosition): AuthResult {
    const { id, name, role, scope, person, reveal } = row;
    const grant: Grant = reveal === true ? { role, scope, ...revealFields(row) } : { role, scope };
    if (person === null)
      return {
        kind: 'known',
        principal: { keyId: id, name, grants: [grant], role, scope, via, expiresAtMs, backupOnly: isBackupOnly(row) },
        applied,
      };
    const owner = this.#options.people.recentlySignedIn(person);
    if (owner === null)
      return {
        kind: 'invalid',
        detail: 'this key is suspended because its owner has not signed in for 30 days: sign in to the console once',
      };
    const identity = { keyId: person, name: owner.name, via, expiresAtMs, by: { key: id } };
    return this.#admit(identity, limitGrants(this.#grantsOf(owner), grant), applied);
  }

  #grantsOf({ issuer, claims }: PersonRecord): readonly Grant[] {
    return this.#options.rules.grants(issuer, claims);
  }

  #admit(identity: Omit<Principal, 'grants' | 'role' | 'scope'>, grants: readonly Grant[], applied: LogPosition): AuthResult {
    const principal = withGrants(identity, grants);
    if (principal !== null) return { kind: 'known', principal, applied };
    return { kind: 'no-access', detail: `no access rule matches ${identity.name}: ask an administrator for one` };
  }

  #byToken({ secret: token, hash }: LastKey): Authentication {
    const cachedToken = this.#options.tokens.cached(hash);
    if (cachedToken !== null) return this.#byVerifiedToken(cachedToken);
    return {
      kind: 'unverified',
      verify: async () => {
        const outcome = await this.#options.tokens.verify(token);
        return 'detail' in outcome ? outcome : this.#byVerifiedToken(outcome);
      },
    };
  }

  #byVerifiedToken({ id, name, issuer, claims, expiresAtMs, isTrusted }: VerifiedToken): AuthResult {
    const identity = { keyId: id, name, via: 'bearer', expiresAtMs, vouched: { issuer, claims }, isTrusted } as const;
    return this.#admit(identity, this.#options.rules.grants(issuer, claims), this.#options.applied());
  }

  #byCookie(header: string | undefined): AuthResult {
    const claims = this.#sessionOf(header);
    return 'kind' in claims ? claims : this.#bySessionClaims(claims);
  }

  #sessionOf(header: string | undefined): SessionClaims | AuthResult {
    const clusterId = this.#options.clusterId();
    const name = clusterId === null ? null : sessionCookieName(clusterId);
    const value = name === null ? null : cookieValue(header, name);
    if (name === null || value === null) {
      return { kind: 'missing', detail: 'send an API key as "Authorization: Bearer confman_…" or "X-Api-Key: confman_…", or sign in' };
    }
    const claims = this.#options.sealer.open(name, value);
    return claims === null || claims.expiresAtMs <= this.#options.wallMs() ? SESSION_ENDED : claims;
  }

  #bySessionClaims({ keyId, expiresAtMs, signedInIndex }: SessionClaims): AuthResult {
    if (signedInIndex !== undefined) return this.#bySession(keyId, signedInIndex, expiresAtMs);
    const { row, applied } = this.#options.keys.byId(keyId);
    if (row === null || !this.#isInForce(row)) return SESSION_ENDED;
    this.#options.used(row.id);
    return this.#principalOf(row, 'cookie', Math.min(expiresAtMs, expiryOf(row) ?? Infinity), applied);
  }

  #bySession(person: string, signedInIndex: number, expiresAtMs: number): AuthResult {
    const applied = this.#options.applied();
    if (applied.index < signedInIndex) return { kind: 'late', detail: 'this node does not know of the sign-in yet: try again in a moment' };
    const record = this.#options.people.inSession(person, signedInIndex);
    if (record === null) return SESSION_ENDED;
    const identity = {
      keyId: person,
      name: record.name,
      issuer: record.issuer,
      via: 'cookie',
      expiresAtMs,
      by: { signedInIndex },
    } as const;
    return this.#admit(identity, this.#grantsOf(record), applied);
  }

  #isInForce(row: ApiKeyRow): boolean {
    if (row.revokedAt !== null) return false;
    const expiresAtMs = expiryOf(row);
    return expiresAtMs === null || expiresAtMs > this.#options.wallMs();
  }
}

const isWellFormed = (secret: string): boolean => isKeySecret(secret) && secret.length <= SECRET_CHARS_MAX;

/** Returns the secret that a request carries; undefined if there is none. */
function presentedSecret({ authorization, apiKey }: Omit<Credentials, 'cookie'>): string | undefined | AuthResult {
  let bearer: string | undefined;
  if (authorization !== undefined) {
    bearer = /^bearer +(\S+)$/i.exec(authorization)?.[1];
    if (bearer === undefined) return { kind: 'invalid', detail: 'the Authorization header must be "Bearer confman_…"' };
  }
  if (bearer !== undefined && apiKey !== undefined && bearer !== apiKey) {
    return { kind: 'contradictory', detail: 'Authorization and X-Api-Key name different keys: send one of them' };
  }
  return bearer ?? apiKey;
}

/** Makes a principal of its grants; null if there are none, because it may do nothing then. */
function withGrants(identity: Omit<Principal, 'grants' | 'role' | 'scope'>, grants: readonly Grant[]): Principal | null {
  if (grants.length === 0) return null;
  const { role, scope } = summaryOf(grants);
  const principal = { grants, role, scope, ...identity };
  // `identity` may be a principal with outdated grants. A leading spread would say that in one step, but is slow on Node.js 20.
  return Object.assign(principal, { grants, role, scope });
}

function expiryOf(row: ApiKeyRow): number | null {
  return row.expiresAt === null ? null : Date.parse(row.expiresAt);
}
