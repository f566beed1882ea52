/**
 * Sign-in with an account at the provider (OpenID Connect). The browser visits three sites, and this cluster sees the first step and the
 * last.
 */
import { subjectId } from '../../auth/subject-id.ts';
import type { SignInProvider } from '../../auth/lazy-provider.ts';
import type { Grant } from '../../auth/principal.ts';
import { ProviderError } from '../../auth/provider-error.ts';
import type { SignInSecrets, VerifiedIdentity } from '../../auth/provider.ts';
import type { RuleTable } from '../../auth/rule-table.ts';
import { type SessionSealer, sessionCookieName } from '../../auth/session-cookie.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { writeOrThrow } from '../../services/write/refusals.ts';
import { clusterIdOf } from './session.ts';
import type { WriteCall } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { noLeader, ServiceError } from '../../services/errors.ts';
import type { PersonRow } from '../../state/types.ts';
import type { TrustedIssuers } from '../../auth/trusted-issuers.ts';
import { NO_CLAIMS } from '../../../lib/contract/users.ts';
import { propagateEpoch } from '../../services/rules/documents.ts';

const FLOW_LIFETIME_MS = 10 * 60_000;
/** Maximum number of unfinished sign-ins in one browser, each in its own tab. */
const FLOWS_MAX = 5;
const CLAIMS_BYTES_MAX = 32 * 1024;
const NAME_CHARS_MAX = 200;
/** Maximum number of characters of the ID token and the return path together. By default nginx allows 4 KiB of response headers. */
const REDIRECT_CHARS_MAX = 3_000;
export const FLOW_PREFIX = 'confman_sign_in_';

export interface PeopleDependencies {
  readonly provider: SignInProvider | null;
  readonly rules: RuleTable;
  readonly issuers: TrustedIssuers;
  readonly sealer: SessionSealer;
  readonly sessionMs: number;
}

/** State of an unfinished sign-in, sealed in a cookie until the browser returns from the provider. */
interface Flow extends SignInSecrets {
  readonly returnTo: string;
  readonly endsAtMs: number;
}

/** A cookie to set. An empty value removes it. */
export interface CookieChange {
  readonly name: string;
  readonly value: string;
  readonly maxAgeSeconds: number;
  readonly path?: string | undefined;
}

export interface SignInRedirect {
  readonly location: string;
  readonly cookies: readonly CookieChange[];
}

/** The cookie with the ID token, which some providers require for signing out. Browsers send it only to the session routes. */
export function idTokenCookie(clusterId: string, value = '', maxAgeSeconds = 0): CookieChange {
  return { name: `confman_id_token_${clusterId}`, value, maxAgeSeconds, path: '/api/v1/session' };
}

function providerOf({ provider }: PeopleDependencies): SignInProvider {
  if (provider === null) throw new ServiceError('not-found', 'SSO is not set up on this node (oidc-issuer)');
  return provider;
}

/** @param flows cookies of this browser's unfinished sign-ins, by name */
export async function beginSignIn(
  { sources }: Services,
  dependencies: PeopleDependencies,
  input: {
    readonly redirectUrl: string;
    readonly returnTo: string;
    readonly switchAccount: boolean;
    readonly flows: ReadonlyMap<string, string>;
  },
): Promise<SignInRedirect> {
  const randomToken = (): string => Buffer.from(sources.randomBytes(32)).toString('base64url');
  const secrets = { state: randomToken(), nonce: randomToken(), verifier: randomToken() };
  const location = await callProvider(async () => providerOf(dependencies).begin(input.redirectUrl, secrets, input.switchAccount));
  const flow: Flow = { ...secrets, returnTo: input.returnTo, endsAtMs: sources.wallMs() + FLOW_LIFETIME_MS };
  const name = `${FLOW_PREFIX}${secrets.state}`;
  const value = dependencies.sealer.sealText(name, JSON.stringify(flow));
  const excessFlows = [...input.flows]
    .map(([one, sealed]) => ({ name: one, endsAtMs: openFlow(dependencies, one, sealed)?.endsAtMs ?? 0 }))
    .toSorted((a, b) => b.endsAtMs - a.endsAtMs)
    .slice(FLOWS_MAX - 1);
  return { location, cookies: [{ name, value, maxAgeSeconds: FLOW_LIFETIME_MS / 1000 }, ...excessFlows.map(clearedCookie)] };
}

function openFlow({ sealer }: PeopleDependencies, name: string, sealed: string | undefined): Flow | null {
  const text = sealed === undefined ? null : sealer.openText(name, sealed);
  return text === null ? null : (JSON.parse(text) as Flow);
}

/** The page that the user opened before the sign-in with this `state`. */
export function returnPathOf(dependencies: PeopleDependencies, flows: ReadonlyMap<string, string>, state: string): string {
  const name = `${FLOW_PREFIX}${state}`;
  return openFlow(dependencies, name, flows.get(name))?.returnTo ?? '/';
}

function clearedCookie({ name }: { readonly name: string }): CookieChange {
  return { name, value: '', maxAgeSeconds: 0 };
}

/** The provider knows this person, but no access rule lets them in. The error carries the claims that a rule could use. */
export class NoAccess extends ServiceError {
  readonly vouched: Omit<VerifiedIdentity, 'idToken'>;
  /** Whether the provider left out the person's groups because there are too many. */
  readonly groupsLeftOut: boolean;
  constructor({ idToken: _idToken, ...vouched }: VerifiedIdentity) {
    const { claims } = vouched;
    const leftOut = claims['groups'] === undefined && ('_claim_names' in claims || 'hasgroups' in claims);
    const why = leftOut
      ? 'your provider leaves your groups out, because there are too many: an administrator can assign only some groups to this application, or app roles'
      : 'no access rule matches your account';
    super('no-access', why);
    this.vouched = vouched;
    this.groupsLeftOut = leftOut;
  }
}

export async function finishSignIn(
  services: Services,
  dependencies: PeopleDependencies,
  call: WriteCall,
  input: { readonly callback: URL; readonly flows: ReadonlyMap<string, string> },
): Promise<SignInRedirect> {
  const state = input.callback.searchParams.get('state') ?? '';
  const flowName = `${FLOW_PREFIX}${state}`;
  const flow = openFlow(dependencies, flowName, input.flows.get(flowName));
  const clusterId = clusterIdOf(services);
  if (flow === null || flow.endsAtMs < services.sources.wallMs() || clusterId === null)
    throw new ServiceError('unauthenticated', 'this sign-in has expired, or was started in another browser: start again');
  const vouched = await callProvider(async () => providerOf(dependencies).finish(input.callback, flow));
  const { issuer, subject, claims } = vouched;
  const id = subjectId('person', issuer, subject);
  const name = (
    nonEmptyText(claims['name']) ??
    nonEmptyText(claims['preferred_username']) ??
    nonEmptyText(claims['email']) ??
    subject
  ).slice(0, NAME_CHARS_MAX);
  const user = { id, issuer, subject, name, email: nonEmptyText(claims['email']), claims: JSON.stringify(claims) };
  const accessErrorOf = (grants: readonly Grant[]): ServiceError | null =>
    grants.length === 0 ? new NoAccess(vouched) : claimsSizeError(claims);
  if (accessErrorOf(dependencies.rules.grants(issuer, claims)) !== null) {
    // This node may be behind, and know neither the newest rule nor the user.
    const { data: storedUser, applied } = await services.reads.readCluster({ type: 'person', id }, linearizable(call));
    const grants = await services.lateCredentials.grantsAt(issuer, claims, applied.index, call);
    if (grants === null) throw noLeader();
    const error = accessErrorOf(grants);
    // The claims of an earlier sign-in would keep the user's sessions and personal access tokens working. Strangers are not stored.
    if (error !== null && storedUser !== null && storedUser.claims !== NO_CLAIMS)
      await storeUser(services, call, { ...user, claims: NO_CLAIMS });
    if (error !== null) throw error;
  }
  const session = sessionCookie(services, dependencies, await storeUser(services, call, user));
  const isTokenSmallEnough = vouched.idToken.length + flow.returnTo.length <= REDIRECT_CHARS_MAX;
  const hint = isTokenSmallEnough ? idTokenCookie(clusterId, vouched.idToken, session.maxAgeSeconds) : idTokenCookie(clusterId);
  return { location: flow.returnTo, cookies: [session, hint, clearedCookie({ name: flowName })] };
}

async function storeUser(
  services: Services,
  call: WriteCall,
  user: Pick<PersonRow, 'id' | 'issuer' | 'subject' | 'name' | 'email' | 'claims'>,
): Promise<Omit<PersonRow, 'claims'>> {
  const principal = { ...call.principal, keyId: user.id, name: user.name };
  const written = await writeOrThrow(
    services,
    { ...call, principal },
    { namespace: null, body: { type: 'sign-in', ...user }, frees: true },
  );
  const { data } = written;
  if (data.kind !== 'person') throw new TypeError(`a sign-in was answered with ${data.kind}`);
  if (data.epoch !== undefined) await propagateEpoch(services, call, data.epoch, written.deadlineMs);
  return data.person;
}

/** The cookie for the session that a user's latest sign-in begins. */
export function sessionCookie(
  services: Services,
  { sealer, sessionMs }: PeopleDependencies,
  { id, signedInIndex }: Omit<PersonRow, 'claims'>,
): CookieChange {
  const name = sessionCookieName(clusterIdOf(services) ?? '');
  const value = sealer.seal(name, { keyId: id, expiresAtMs: services.sources.wallMs() + sessionMs, signedInIndex });
  return { name, value, maxAgeSeconds: Math.floor(sessionMs / 1000) };
}

function claimsSizeError(claims: VerifiedIdentity['claims']): ServiceError | null {
  if (Buffer.byteLength(JSON.stringify(claims)) <= CLAIMS_BYTES_MAX) return null;
  const [largest] = Object.entries(claims).toSorted(([, a], [, b]) => JSON.stringify(b).length - JSON.stringify(a).length);
  return new ServiceError(
    'claims-too-large',
    `your provider sends more than ${CLAIMS_BYTES_MAX / 1024} KiB about you, most of it in ${largest?.[0]}: an administrator can have it send less`,
  );
}

function nonEmptyText(claim: unknown): string | null {
  return typeof claim === 'string' && claim !== '' ? claim : null;
}

async function callProvider<T>(request: () => Promise<T>): Promise<T> {
  try {
    return await request();
  } catch (cause) {
    if (!(cause instanceof ProviderError)) throw cause;
    throw new ServiceError(cause.kind === 'unavailable' ? 'provider-unavailable' : 'sign-in-refused', cause.message, {}, { cause });
  }
}
