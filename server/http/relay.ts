/** Relays requests that another node has to serve (`X-Confman-Node`, `On-Timeout: forward`), and serves those that others relay. */
import { randomUUID } from 'node:crypto';
import type { FastifyInstance } from 'fastify';
import { MAX_WAIT_MS_DEFAULT } from '../../lib/contract/headers.ts';
import { formatToken } from '../../lib/contract/token.ts';
import { decodePrincipal, encodePrincipal } from '../auth/principal.ts';
import type { RelayResponse, RelayRequest } from '../engine/types.ts';
import type { Call } from '../services/call.ts';
import { ServiceError, writeOutcomeUnknown } from '../services/errors.ts';
import { NODE_METHOD_HEADER } from '../services/late-credentials.ts';
import { handleRemote } from '../services/routing/remote-handler.ts';
import { GROUP_METHOD, type RemoteResponse, withAuthenticatedIndex } from '../services/routing/remote.ts';
import { dropIfAbandoned } from '../services/write/abandoned.ts';
import type { ApiReply, ApiRequest } from './exchange.ts';
import { longPollMs, waitAppliedHeader } from './prefer.ts';
import type { AnyRoute } from './route.ts';
import type { ApiRuntime } from './runtime.ts';
import { PUBLIC_URL_HEADER, publicUrlOf } from './public-url.ts';
import { changedCaller, narrowedCaller } from '../services/reauthorize.ts';

/** Header of a relayed request that is injected on the serving node: a nonce that only its process knows and that works once. */
export const RELAY_HEADER = 'x-confman-relayed';

/** Headers that are relayed. Credentials are not: the authenticated principal is sent instead. */
const FORWARDED_HEADERS = [
  'accept',
  'content-type',
  'if-match',
  'if-none-match',
  'idempotency-key',
  'traceparent',
  'tracestate',
  'x-confman-consistency',
  'x-confman-forward',
  'x-confman-clock',
  'x-confman-change-key',
  'x-confman-restricted',
  'x-confman-client',
  'x-confman-instance',
  'x-confman-accepted',
  'x-confman-running',
  'x-confman-first-key',
  'x-confman-service',
];

/** Headers of the response that belong to the other connection. */
const DROPPED_RESPONSE_HEADERS = new Set(['connection', 'content-length', 'date', 'keep-alive', 'transfer-encoding', 'x-request-id']);

/** Extra time for the serving node beyond the wait that the caller allows. */
const RELAY_SLACK_MS = 2_000;
const FORWARD_WAIT_MS_MIN = 1_000;
const POLL_INTERVAL_MS = 1_000;

/** Makes the requesting node ask another replica of the group. */
const NOT_HERE: RelayResponse = {
  status: 200,
  headers: {},
  body: Buffer.from(JSON.stringify({ kind: 'not-here' } satisfies RemoteResponse)),
};

export interface RelayInput {
  readonly request: ApiRequest;
  readonly reply: ApiReply;
  readonly call: Call;
  readonly body: Buffer | null;
  /** The error for the caller if the other node does not respond. */
  readonly unreachableError: ServiceError;
  /** Whether this node has waited already. The other one then gets a minimum of time, even if the caller's is over. */
  readonly waited: boolean;
  readonly route?: Pick<AnyRoute, 'isLongPoll'>;
}

/** Relays a request to another node, and passes its response on. */
export async function relayTo(api: ApiRuntime, node: string, input: RelayInput): Promise<void> {
  const { request, reply, call, route } = input;
  await dropIfAbandoned(call);
  const pollMs = route?.isLongPoll === true ? longPollMs(request.raw) : 0;
  const response = await (pollMs === 0
    ? exchange(api, node, input)
    : api.pathWaits.runAsWaiter(async () => poll(api, node, input, pollMs)));
  const responseHeaders: string[] = ['x-request-id', call.requestId];
  for (const [name, value] of Object.entries(response.headers)) {
    if (!DROPPED_RESPONSE_HEADERS.has(name)) responseHeaders.push(name, value);
  }
  if (response.status !== 304 && response.status !== 204) responseHeaders.push('content-length', String(response.body.byteLength));
  reply.hijack();
  reply.raw.writeHead(response.status, responseHeaders);
  reply.raw.end(Buffer.from(response.body));
}

/** A long poll waits on this node, and repeats its request. Waiting on the other would use up the peer requests that writes need. */
async function poll(api: ApiRuntime, node: string, input: RelayInput, pollMs: number): Promise<RelayResponse> {
  const { waits } = api.services;
  const deadlineMs = waits.monotonicMs() + pollMs - (performance.now() - input.request.startedMs);
  for (;;) {
    const response = await exchange(api, node, input);
    const remainingMs = waits.remainingMs(deadlineMs);
    if (response.status >= 400) return response;
    if (response.status !== 304 || remainingMs === 0)
      return { ...response, headers: { ...response.headers, ...waitAppliedHeader(pollMs) } };
    await waits.pause(Math.ceil(Math.min(remainingMs, POLL_INTERVAL_MS)), Infinity, input.call.disconnectSignal());
  }
}

async function exchange(
  api: ApiRuntime,
  node: string,
  { request, call, body, unreachableError, waited }: RelayInput,
): Promise<RelayResponse> {
  const requestedMs = call.consistency.maxWaitMs ?? (isWrite(request) ? api.settings.writeDeadlineMs : MAX_WAIT_MS_DEFAULT);
  const waitMs = waited ? Math.max(requestedMs, FORWARD_WAIT_MS_MIN) : requestedMs;
  const headers: Record<string, string> = { 'x-request-id': call.requestId, 'x-confman-max-wait': `${Math.round(waitMs)}ms` };
  headers[PUBLIC_URL_HEADER] = publicUrlOf(api.settings, request);
  for (const name of FORWARDED_HEADERS) {
    const value = request.headers[name];
    if (typeof value === 'string') headers[name] = value;
  }
  // The token may have come in several headers and the query.
  if (call.consistency.token.length > 0) headers['x-confman-min-version'] = formatToken(call.consistency.token);
  // With an idempotency key, the caller can retry if the outcome stays unknown.
  if (isWrite(request)) headers['idempotency-key'] ??= Buffer.from(api.services.sources.randomBytes(16)).toString('hex');
  const onTimeout = waited ? 'fail' : call.consistency.onTimeout;
  headers['x-confman-on-timeout'] = onTimeout;
  // The other node trusts the principal up to this node's present index, which may be past a revocation by now.
  const principal = changedCaller(api.services, call, isWrite(request)) ?? call.principal;
  const relayRequest: RelayRequest = {
    method: request.method,
    url: withoutRelayParameters(request.raw.url ?? '/'),
    headers,
    body,
    principal: encodePrincipal(withAuthenticatedIndex(api.services.engine, principal)),
  };
  const outcome = await api.services.engine.relay(node, relayRequest, {
    timeoutMs: waitMs + RELAY_SLACK_MS,
    signal: call.disconnectSignal(),
  });
  if (outcome.kind !== 'answered')
    throw outcome.kind === 'timeout' && isWrite(request) ? outcomeUnknown(node, headers['idempotency-key'] ?? '') : unreachableError;
  // Only this node knows whether it still trusts the issuer of a workload token.
  if (!isWrite(request) && call.principal.vouched !== undefined && narrowedCaller(api.services, call) !== null) throw unreachableError;
  return outcome.answer;
}

function isWrite(request: ApiRequest): boolean {
  return request.method !== 'GET' && request.method !== 'HEAD';
}

function outcomeUnknown(node: string, idempotencyKey: string): ServiceError {
  const advice = 'repeat the request with the Idempotency-Key in this problem';
  return writeOutcomeUnknown(`${node} was asked, but no answer came back`, advice, { node, idempotencyKey });
}

/** The request's address without the parameters that only this node has to obey, or that are relayed as headers. */
function withoutRelayParameters(url: string): string {
  const start = url.indexOf('?');
  if (start === -1) return url;
  const remaining = url
    .slice(start + 1)
    .split('&')
    .filter((pair) => !/^(?:node|onTimeout|maxWait|minVersion)(?:=|$)/.test(pair));
  return remaining.length === 0 ? url.slice(0, start) : `${url.slice(0, start)}?${remaining.join('&')}`;
}

/** The problem `node-unreachable`. */
export function nodeUnreachableError(node: string): ServiceError {
  return new ServiceError('node-unreachable', `${node} cannot be reached from here, or is not a member of this cluster`, {
    node,
    retryAfterMs: 1000,
  });
}

/**
 * Creates the handler for relayed requests, for `Engine.serveRelays`. The other node has authenticated the caller, so its principal is
 * trusted.
 */
export function relayHandler(app: FastifyInstance, api: ApiRuntime): (request: RelayRequest) => Promise<RelayResponse> {
  return async ({ method, url, headers, body, principal }) => {
    if (api.services.engine.abandoned.aborted && method === GROUP_METHOD) return NOT_HERE;
    const respond = api.nodeMethods.get(headers[NODE_METHOD_HEADER] ?? method);
    if (respond !== undefined) return respond(body);
    if (method === GROUP_METHOD) {
      const { levelGate } = api.services;
      if (!levelGate.isOpen && (await levelGate.wait(() => api.stopping)) !== null) return NOT_HERE;
      return handleRemote(api.services, { body, principal }, (group, waitedMs, readIndex) =>
        api.headers.replica(api.services.engine.view(group), waitedMs, readIndex),
      );
    }
    const nonce = randomUUID();
    api.relayed.set(nonce, decodePrincipal(principal));
    try {
      const response = await app.inject({
        method: method as 'GET',
        url,
        headers: { ...headers, [RELAY_HEADER]: nonce },
        ...(body === null ? {} : { payload: Buffer.from(body) }),
      });
      const responseHeaders: Record<string, string> = {};
      for (const [name, value] of Object.entries(response.headers)) {
        if (value !== undefined) responseHeaders[name] = Array.isArray(value) ? value.join(', ') : String(value);
      }
      return { status: response.statusCode, headers: responseHeaders, body: new Uint8Array(response.rawPayload) };
    } finally {
      api.relayed.delete(nonce);
    }
  };
}
