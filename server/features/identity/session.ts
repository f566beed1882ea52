/** Sessions of the console: signing in with an API key, and telling callers who they are. */
import type { Session } from '../../../lib/contract/schemas/access.ts';
import { actorKind } from '../../../lib/contract/names.ts';
import type { Authenticator, AuthResult } from '../../auth/authenticate.ts';
import type { Principal } from '../../auth/principal.ts';
import { type SessionSealer, sessionCookieName } from '../../auth/session-cookie.ts';
import type { SignInLimit } from '../../auth/sign-in-limit.ts';
import type { MonotonicMs } from '../../clock/clock.ts';
import type { LogPosition } from '../../../lib/contract/model.ts';
import type { Services } from '../../services/context.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { requireFreshEnough } from '../../services/routing/staleness.ts';
import { ServiceError } from '../../services/errors.ts';
import type { LateRequest } from '../../services/late-credentials.ts';
import { timeOf } from '../../services/rows.ts';
import { mutableGrant } from './access-rules.ts';
import type { SignInLinks } from '../../auth/sign-in-links.ts';
import { BATCH_OPERATIONS_MAX } from '../../../lib/contract/batch-limits.ts';
import { MANAGED_LEVEL } from '../../../lib/contract/command-levels.ts';

export interface SessionTools {
  readonly authenticator: Authenticator;
  readonly sealer: SessionSealer;
  readonly limit: SignInLimit;
  readonly links: SignInLinks;
  readonly sessionMs: number;
}

export function clusterIdOf({ engine }: Pick<Services, 'engine'>): string | null {
  return engine.identity(CLUSTER_GROUP)?.clusterId ?? null;
}

/** The claim `groups` of a user; undefined for other callers. */
export function groupsOf({ engine }: Services, { by, keyId }: Principal): string[] | undefined {
  const person = by === undefined ? null : engine.read(CLUSTER_GROUP, { type: 'person', id: keyId }).data;
  if (person === null) return undefined;
  const { groups } = JSON.parse(person.claims) as { readonly groups?: unknown };
  return Array.isArray(groups) ? groups.filter((group) => typeof group === 'string') : [];
}

/** A node that does not serve promises nothing: its caller goes on with other nodes, which have a lower level. */
function capabilitiesOf({ engine, levelGate, settings }: Services): Session['capabilities'] {
  if (levelGate.obstacle() !== null) return undefined;
  return {
    batchOperationsMax: BATCH_OPERATIONS_MAX,
    logBytesMax: settings.logBytesMax,
    // Deprecated. Clients that were generated from the OpenAPI document of 0.10.0 require them.
    hasChangeRecords: true,
    hasRolloutQueue: true,
    hasRejections: true,
    hasAllRulesInForce: true,
    hasReaderTotals: true,
    hasRankedNames: true,
    hasMetricWindows: true,
    // Without the first, the CLI of 0.10.0 refuses the cluster. Without the second, it does not ask nodes to enforce stops.
    hasStops: true,
    hasKeyStops: true,
    hasManagedNamespaces: engine.view(CLUSTER_GROUP).level >= MANAGED_LEVEL || undefined,
  };
}

export function whoAmI(services: Services, principal: Principal): Session {
  const { keyId: id, name, grants } = principal;
  return {
    actor: { id, name, kind: actorKind(id) },
    grants: grants.map(mutableGrant),
    key: { id: principal.keyId, name: principal.name },
    role: principal.role,
    scope: principal.scope === null ? null : [...principal.scope],
    issuer: principal.issuer,
    via: principal.via,
    expiresAt: principal.expiresAtMs === null ? null : timeOf(principal.expiresAtMs),
    node: services.engine.nodeId,
    cluster: clusterIdOf(services),
    lab: services.engine.lab !== null,
    capabilities: capabilitiesOf(services),
  };
}

/** Id of the API key that the caller presented. For a person's own key it differs from `keyId`, which names the person. */
function presentedKeyId({ keyId, by }: Principal): string {
  return by !== undefined && 'key' in by ? by.key : keyId;
}

function requireBelowLimit(limit: SignInLimit, address: string, nowMs: MonotonicMs): void {
  const retryAfterMs = limit.waitMs(address, nowMs);
  if (retryAfterMs > 0) throw new ServiceError('rate-limited', 'too many failed sign-ins: wait before the next one', { retryAfterMs });
}

export interface SignedIn {
  readonly session: Session;
  readonly applied: LogPosition;
  readonly cookieName: string;
  readonly cookieValue: string;
  readonly maxAgeSeconds: number;
}

/**
 * Signs in with an API key, or with a sign-in link that stands for one.
 *
 * @throws ServiceError `rate-limited`, `unauthenticated`, or `node-not-ready` while the cluster is being formed
 */
export async function signIn(services: Services, tools: SessionTools, secret: string, request: LateRequest): Promise<SignedIn> {
  const { address } = request;
  const { sources } = services;
  const wallMs = sources.wallMs();
  requireBelowLimit(tools.limit, address, sources.monotonicMs());
  const clusterId = clusterIdOf(services);
  if (clusterId === null) throw new ServiceError('node-not-ready', 'this node is not part of a cluster yet', { retryAfterMs: 1000 });
  requireFreshEnough(services.engine.view(CLUSTER_GROUP), services.staleMsMax);
  const linkIssuer = tools.links.redeem(secret, wallMs);
  const linkPrincipal = linkIssuer === null ? null : services.refresh(linkIssuer);
  let authentication: AuthResult =
    linkPrincipal === null
      ? tools.authenticator.bySecret(secret)
      : ({ kind: 'known', principal: linkPrincipal, applied: services.replicas.position(CLUSTER_GROUP) } as const);
  const credential =
    authentication.kind === 'known'
      ? null
      : tools.authenticator.credentialOf({ authorization: undefined, apiKey: secret, cookie: undefined });
  if (credential?.kind === 'key') authentication = await services.lateCredentials.retry(credential, authentication, request);
  if (authentication.kind === 'unseeded') throw new ServiceError('node-not-ready', authentication.detail, { retryAfterMs: 1000 });
  if (authentication.kind !== 'known') {
    // Parallel attempts may have reached the limit during the wait.
    requireBelowLimit(tools.limit, address, sources.monotonicMs());
    tools.limit.recordFailure(address, sources.monotonicMs());
    // An attempt that cannot be confirmed counts too, because a valid key would have succeeded.
    if (authentication.kind === 'late') throw new ServiceError('node-not-ready', authentication.detail, { retryAfterMs: 1000 });
    throw new ServiceError('unauthenticated', authentication.detail);
  }
  if (authentication.principal.backupOnly === true) throw new ServiceError('forbidden', 'a backup-only key cannot sign in');
  tools.limit.recordSuccess(address);
  const { principal, applied } = authentication;
  const expiresAtMs = Math.min(wallMs + tools.sessionMs, principal.expiresAtMs ?? Infinity);
  const cookieName = sessionCookieName(clusterId);
  return {
    session: whoAmI(services, { ...principal, via: 'cookie', expiresAtMs }),
    applied,
    cookieName,
    cookieValue: tools.sealer.seal(cookieName, { keyId: presentedKeyId(principal), expiresAtMs }),
    maxAgeSeconds: Math.floor((expiresAtMs - wallMs) / 1000),
  };
}
