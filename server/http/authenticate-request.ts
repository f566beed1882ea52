/** Authenticates each request before its body is read. Every route needs an API key, token or session unless it is declared open. */
import { type RelayResponse, type RelayRequest, ReplicaUnavailableError } from '../engine/types.ts';
import { sameHash } from '../auth/secret.ts';
import { isOwnOrigin } from '../auth/origin.ts';
import type { ConsistencyRequest } from '../consistency/request.ts';
import type { Authentication, Credentials, AuthResult } from '../auth/authenticate.ts';
import { type Right, hasRight } from '../auth/principal.ts';
import { CLUSTER_GROUP } from '../services/routing/placement.ts';
import { requireFreshEnough } from '../services/routing/staleness.ts';
import { abandonedError, SERVED_WHEN_ABANDONED } from '../services/abandoned-node.ts';
import { ServiceError } from '../services/errors.ts';
import { requireRight } from '../services/guards.ts';
import type { ApiReply, ApiRequest, SendFailure } from './exchange.ts';
import { URL_BYTES_MAX } from './limits.ts';
import { RELAY_HEADER } from './relay.ts';
import type { RawQuery } from './query-string.ts';
import { type Caller, consistencyOf, disconnectSignal, header } from './request-context.ts';
import { sendProblem } from './respond.ts';
import type { ApiRuntime } from './runtime.ts';
import { changedCaller } from '../services/reauthorize.ts';

declare module 'fastify' {
  interface FastifyRequest {
    /** The authenticated caller; null on open routes. */
    caller: Caller | null;
    /** Monotonic time at which the headers arrived. */
    startedMs: number;
  }
  interface FastifyContextConfig {
    id?: string | undefined;
    right?: Right | undefined;
    sendFailure?: SendFailure | undefined;
  }
  interface FastifyInstance {
    /** Handles requests that other nodes relay to this one. */
    relay: (request: RelayRequest) => Promise<RelayResponse>;
  }
}

const MONITORING_PATHS: ReadonlySet<string> = new Set(['/metrics', '/api/v1/cluster', '/api/v1/lab']);
/** What `status` and `login` ask, the first commands after a start. */
const FIRST_PATHS: ReadonlySet<string> = new Set(['/api/v1/cluster', '/api/v1/session']);

type Hook = (request: ApiRequest, reply: ApiReply, done: () => void) => void;

export function authenticateRequest(api: ApiRuntime): Hook {
  const { engine } = api.services;
  // An abandoned node has the wrong keys, and a 401 would keep the client from asking another node.
  const refuse = (request: ApiRequest, reply: ApiReply, error: unknown): void =>
    sendProblem(api, request, reply, request.caller, abandonedError(engine) ?? error);
  return (request, reply, done) => {
    request.startedMs = performance.now();
    if (engine.abandoned.aborted && !SERVED_WHEN_ABANDONED.has(request.routeOptions.config.id)) return refuse(request, reply, null);
    try {
      if ((request.raw.url ?? '').length > URL_BYTES_MAX)
        throw new ServiceError('uri-too-long', `an address has at most ${URL_BYTES_MAX} bytes`);
      const right = request.is404 ? rightOfUnknownPath(request) : (request.routeOptions.config.right ?? 'read');
      if (right !== 'open') {
        requireCurrentAccess(api, request);
        const admission = asksWhyUnformed(api, request) ? refuseAsUnformed(api) : admit(api, request, reply, right);
        if (admission !== null) {
          void awaitAdmission(admission, done, (error) => refuse(request, reply, error));
          return;
        }
      }
    } catch (error) {
      refuse(request, reply, error);
      return;
    }
    done();
  };
}

/** A forming node has no keys yet, and admits nobody. It only recognizes the key that its own settings name as the first one. */
function asksWhyUnformed({ services, settings: { firstKeyHash }, authenticator }: ApiRuntime, request: ApiRequest): boolean {
  if (!FIRST_PATHS.has(request.routeOptions.url ?? '') || firstKeyHash === undefined) return false;
  if (services.engine.view(CLUSTER_GROUP).condition !== 'forming') return false;
  const { authorization, apiKey } = credentialsOf(request);
  const credential = authenticator.credentialOf({ authorization, apiKey, cookie: undefined });
  return credential?.kind === 'key' && sameHash(firstKeyHash, credential.hash);
}

async function refuseAsUnformed({ services: { engine } }: ApiRuntime): Promise<never> {
  const { id, reasons } = (await engine.status()).cluster;
  // The cluster may have formed meanwhile, and its status needs a key that is in force.
  if (id !== '') throw new ReplicaUnavailableError('forming');
  const detail = reasons.map(({ text, help }) => `${text} ${help}`).join(' ');
  throw new ServiceError('node-not-ready', `${engine.nodeId} is forming, as /health/ready shows. ${detail}`, { retryAfterMs: 1000 });
}

/** A node that is too stale may not know of a revocation. It still serves what is needed to monitor it. */
function requireCurrentAccess({ services: { engine, settings } }: ApiRuntime, { routeOptions }: ApiRequest): void {
  if (settings.staleMsMax.voter + settings.staleMsMax.readReplica > 0 && !MONITORING_PATHS.has(routeOptions.url ?? ''))
    requireFreshEnough(engine.view(CLUSTER_GROUP), settings.staleMsMax);
}

/** Admits the caller: usually at once, otherwise when the returned promise resolves. Throws or rejects with the reason for a refusal. */
function admit(api: ApiRuntime, request: ApiRequest, reply: ApiReply, right: Right): Promise<void> | null {
  const rulesEpoch = api.services.rules.epoch();
  if (request.raw.headers[RELAY_HEADER] !== undefined) return acceptCaller(request, relayedCaller(api, request, rulesEpoch), right);
  const authentication = api.authenticator.authenticate(credentialsOf(request));
  if (authentication.kind === 'known' && hasRight(authentication.principal.role, right))
    return acceptCaller(request, callerOf(api, request, authentication, rulesEpoch), right);
  return verifyOrRetry(api, request, reply, right, authentication).then(
    (result) => void acceptCaller(request, callerOf(api, request, result, rulesEpoch), right),
  );
}

/** Verifies a token. This replica may be behind, so before a refusal the credentials are retried against the latest state. */
async function verifyOrRetry(
  api: ApiRuntime,
  request: ApiRequest,
  reply: ApiReply,
  right: Right,
  firstAttempt: Authentication,
): Promise<AuthResult> {
  const authentication = firstAttempt.kind === 'unverified' ? await firstAttempt.verify() : firstAttempt;
  if (authentication.kind === 'known' && hasRight(authentication.principal.role, right)) return authentication;
  const [credential, consistency] = [api.authenticator.credentialOf(credentialsOf(request)), wellFormedConsistency(request)];
  if (credential === null || consistency === null) return authentication;
  const lateRequest = { consistency, address: request.ip, disconnectSignal: disconnectSignal(reply) };
  return api.services.lateCredentials.retry(credential, authentication, lateRequest);
}

function acceptCaller(request: ApiRequest, caller: Caller, right: Right): null {
  request.caller = caller;
  if (caller.principal.backupOnly === true) requireBackupRoute(request);
  else requireRight(caller.principal, right);
  return null;
}

function requireBackupRoute({ method, routeOptions }: ApiRequest): void {
  if (method === 'POST' && ['/api/v1/backup', '/api/v1/backup/saved'].includes(routeOptions.url ?? '')) return;
  throw new ServiceError('forbidden', 'this is a backup-only key: it allows nothing but POST /api/v1/backup');
}

async function awaitAdmission(admission: Promise<void>, done: () => void, refuse: (error: unknown) => void): Promise<void> {
  try {
    await admission;
  } catch (error) {
    refuse(error);
    return;
  }
  done();
}

/** Null if the parameters are malformed. They then ask for no wait, and the response is that of the authentication. */
function wellFormedConsistency(request: ApiRequest): ConsistencyRequest | null {
  try {
    return consistencyOf(request.raw, request.query as RawQuery);
  } catch {
    return null;
  }
}

/** Right for paths that do not exist. Below `/api` it is `read`, so that unauthenticated callers learn nothing about the API. */
function rightOfUnknownPath(request: ApiRequest): Right {
  return (request.raw.url ?? '').startsWith('/api') ? 'read' : 'open';
}

function credentialsOf({ raw }: ApiRequest): Credentials {
  const { authorization, cookie } = raw.headers;
  return { authorization, apiKey: header(raw, 'x-api-key'), cookie, connection: raw.socket };
}

function relayedCaller(api: ApiRuntime, request: ApiRequest, rulesEpoch: number): Caller {
  const nonce = request.raw.headers[RELAY_HEADER];
  const principal = typeof nonce === 'string' ? api.relayed.get(nonce) : undefined;
  if (principal === undefined || typeof nonce !== 'string')
    throw new ServiceError('unauthenticated', 'this request was not relayed by a node of this cluster');
  api.relayed.delete(nonce);
  // The relaying node may be behind, and not know of a change of the caller's access yet.
  return {
    principal: changedCaller(api.services, { principal, relayed: true }, request.method !== 'GET') ?? principal,
    applied: null,
    relayed: true,
    rulesEpoch,
  };
}

function callerOf(api: ApiRuntime, request: ApiRequest, authentication: AuthResult, rulesEpoch: number): Caller {
  switch (authentication.kind) {
    case 'known': {
      if (authentication.principal.via === 'cookie') checkCookieOrigin(api, request);
      const { principal, applied } = authentication;
      // If the leader has authenticated the caller, its log position is left out: it would make the caller wait for this node to catch up.
      const isLocal = principal.authenticatedIndex === undefined;
      return { principal, applied: isLocal ? applied : null, relayed: false, rulesEpoch };
    }
    case 'contradictory':
      throw new ServiceError('invalid-parameter', authentication.detail, {
        errors: [{ parameter: 'X-Api-Key', detail: authentication.detail }],
      });
    case 'unseeded':
    case 'late':
      throw new ServiceError('node-not-ready', authentication.detail, { retryAfterMs: 1000 });
    case 'issuer-unavailable':
      throw new ServiceError('provider-unavailable', authentication.detail, { retryAfterMs: 1000 });
    case 'no-access':
      throw new ServiceError('no-access', authentication.detail);
    case 'missing':
    case 'invalid':
      throw new ServiceError('unauthenticated', authentication.detail);
  }
}

/** Browsers send cookies with requests of any page, so a write by session cookie has to come from a page of this cluster. */
function checkCookieOrigin(api: ApiRuntime, request: ApiRequest): void {
  if (request.method === 'GET' || request.method === 'HEAD' || request.method === 'OPTIONS') return;
  const { origin, host } = request.headers;
  if (isOwnOrigin({ origin, host, allowed: api.settings.allowedOrigins })) return;
  throw new ServiceError(
    'origin-mismatch',
    origin === undefined ? 'a change by session cookie needs the Origin header' : `${origin} is not this cluster`,
  );
}
