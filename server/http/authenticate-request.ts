/** Authenticates each request before its body is read. Every route needs an API key, token or session unless it is declared open. */
import type { RelayAnswer, RelayRequest } from '../engine/types.ts';
import { isOwnOrigin } from '../auth/origin.ts';
import { shownSecret } from '../auth/authenticate.ts';
import type { Authentication } from '../auth/authenticate.ts';
import { hasRight } from '../auth/principal.ts';
import type { Right } from '../auth/principal.ts';
import { CLUSTER_GROUP } from '../services/routing/placement.ts';
import { requireFreshEnough } from '../services/routing/staleness.ts';
import { ServiceError } from '../services/errors.ts';
import { requireRight } from '../services/guards.ts';
import type { ApiReply, ApiRequest, SendFailure } from './exchange.ts';
import { URL_BYTES_MAX } from './limits.ts';
import { RELAY_HEADER } from './relay.ts';
import type { RawQuery } from './query-string.ts';
import { consistencyOf, goneSignal, header } from './request-context.ts';
import type { Caller } from './request-context.ts';
import { sendProblem } from './respond.ts';
import type { ApiRuntime } from './runtime.ts';
import { narrowedCaller } from '../services/reauthorize.ts';

declare module 'fastify' {
  interface FastifyRequest {
    /** The authenticated caller; null on open routes. */
    caller: Caller | null;
    /** Monotonic time at which the headers arrived. */
    startedMs: number;
  }
  interface FastifyContextConfig {
    right?: Right | undefined;
    sendFailure?: SendFailure | undefined;
  }
  interface FastifyInstance {
    /** Answers requests that other nodes relay to this one. */
    relay: (request: RelayRequest) => Promise<RelayAnswer>;
  }
}

/** Longest wait for a sign-in that happened on another node. */
const SIGN_IN_WAIT_MS = 5_000;

const MONITORING: ReadonlySet<string> = new Set(['/metrics', '/api/v1/cluster', '/api/v1/lab']);

type Hook = (request: ApiRequest, reply: ApiReply, done: () => void) => void;

export function authenticateRequest(api: ApiRuntime): Hook {
  return (request, reply, done) => {
    request.startedMs = performance.now();
    try {
      if ((request.raw.url ?? '').length > URL_BYTES_MAX)
        throw new ServiceError('uri-too-long', `an address has at most ${URL_BYTES_MAX} bytes`);
      const right = request.is404 ? rightOfUnknown(request) : (request.routeOptions.config.right ?? 'read');
      if (right !== 'open') {
        requireCurrentAccess(api, request);
        const late = admit(api, request, reply, right);
        if (late !== null) {
          void settle(late, done, (error) => sendProblem(api, request, reply, request.caller, error));
          return;
        }
      }
    } catch (error) {
      sendProblem(api, request, reply, request.caller, error);
      return;
    }
    done();
  };
}

/** A read replica that is too stale may not know of a revocation. It still serves what is needed to monitor it. */
function requireCurrentAccess({ services: { engine, settings } }: ApiRuntime, { routeOptions }: ApiRequest): void {
  if (settings.staleMsMax > 0 && !MONITORING.has(routeOptions.url ?? ''))
    requireFreshEnough(engine.view(CLUSTER_GROUP), settings.staleMsMax);
}

/** Lets the caller in: at once as a rule, or when the returned promise resolves. Throws or rejects with the reason for a refusal. */
function admit(api: ApiRuntime, request: ApiRequest, reply: ApiReply, right: Right): Promise<void> | null {
  const enter = (found?: Authentication): void => {
    request.caller = callerOf(api, request, found);
    if (request.caller.principal.backupOnly === true) requireBackupRoute(request);
    else if (!hasRight(request.caller.principal.role, right)) requireRight(request.caller.principal, right);
  };
  try {
    enter();
    return null;
  } catch (error) {
    if (error instanceof Unsettled) return settled(error, reply, enter);
    const waited = error instanceof ServiceError && error.code === 'unauthenticated' ? lateKey(api, request, reply) : null;
    if (waited === null) throw error;
    return again(waited, enter, error);
  }
}

function requireBackupRoute({ method, routeOptions }: ApiRequest): void {
  if (method === 'POST' && routeOptions.url === '/api/v1/backup') return;
  throw new ServiceError('forbidden', 'this is a backup-only key: it allows nothing but POST /api/v1/backup');
}

/** The caller is not known yet: a signature has to be verified, or a sign-in to be applied first. */
class Unsettled extends Error {
  readonly found: Extract<Authentication, { readonly kind: 'unverified' | 'late' }>;
  readonly api: ApiRuntime;
  constructor(api: ApiRuntime, found: Unsettled['found']) {
    super(found.kind);
    this.api = api;
    this.found = found;
  }
}

async function settled({ api, found }: Unsettled, reply: ApiReply, enter: (found?: Authentication) => void): Promise<void> {
  if (found.kind === 'unverified') {
    enter(await found.verify());
    return;
  }
  const waited = await api.services.engine.waitApplied(CLUSTER_GROUP, found.index, {
    timeoutMs: SIGN_IN_WAIT_MS,
    signal: goneSignal(reply)(),
  });
  if (waited.kind !== 'applied') throw new ServiceError('node-not-ready', found.detail, { retryAfterMs: 1000 });
  enter();
}

async function settle(late: Promise<void>, enter: () => void, refuse: (error: unknown) => void): Promise<void> {
  try {
    await late;
  } catch (error) {
    refuse(error);
    return;
  }
  enter();
}

async function again(waited: Promise<boolean>, enter: () => void, refusal: unknown): Promise<void> {
  if (!(await waited)) throw refusal;
  enter();
}

/** Waits for an API key that this node may not have applied yet. Null if there is nothing to wait for. */
function lateKey(api: ApiRuntime, request: ApiRequest, reply: ApiReply): Promise<boolean> | null {
  const secret = shownSecret({ authorization: request.headers.authorization, apiKey: header(request.raw, 'x-api-key') });
  if (typeof secret !== 'string' || request.raw.headers[RELAY_HEADER] !== undefined) return null;
  try {
    const consistency = consistencyOf(request.raw, request.query as RawQuery);
    return api.lateKeys.wait({ secret, consistency, address: request.ip, gone: goneSignal(reply) });
  } catch {
    // Malformed consistency parameters ask for no wait. The answer says that the key is unknown, as it would without them.
    return null;
  }
}

/** Right for paths that do not exist. Below `/api` it is `read`, so that strangers learn nothing about the API. */
function rightOfUnknown(request: ApiRequest): Right {
  return (request.raw.url ?? '').startsWith('/api') ? 'read' : 'open';
}

function callerOf(api: ApiRuntime, request: ApiRequest, settledAs: Authentication | undefined): Caller {
  const { headers } = request.raw;
  const nonce = headers[RELAY_HEADER];
  if (nonce !== undefined) {
    const principal = typeof nonce === 'string' ? api.relayed.get(nonce) : undefined;
    if (principal === undefined || typeof nonce !== 'string')
      throw new ServiceError('unauthenticated', 'this request was not relayed by a node of this cluster');
    api.relayed.delete(nonce);
    // The relaying node may be behind, and not know of a revocation yet.
    return { principal: narrowedCaller(api.services, { principal, relayed: true }) ?? principal, applied: null, relayed: true };
  }
  const found =
    settledAs ??
    api.authenticator.authenticate({
      authorization: headers.authorization,
      apiKey: header(request.raw, 'x-api-key'),
      cookie: headers.cookie,
      connection: request.raw.socket,
    });
  switch (found.kind) {
    case 'known':
      if (found.principal.via === 'cookie') checkCookieOrigin(api, request);
      return { principal: found.principal, applied: found.applied, relayed: false };
    case 'contradictory':
      throw new ServiceError('invalid-parameter', found.detail, { errors: [{ parameter: 'X-Api-Key', detail: found.detail }] });
    case 'unseeded':
      throw new ServiceError('node-not-ready', found.detail, { retryAfterMs: 1000 });
    case 'issuer-unavailable':
      throw new ServiceError('provider-unavailable', found.detail, { retryAfterMs: 1000 });
    case 'unverified':
    case 'late':
      throw new Unsettled(api, found);
    case 'no-access':
      throw new ServiceError('no-access', found.detail);
    case 'missing':
    case 'invalid':
      throw new ServiceError('unauthenticated', found.detail);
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
