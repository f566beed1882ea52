/** Handles a request after authentication: reads parameters and body, calls the route or relays to another node, and sends the response. */
import { READER_NAME } from '../../lib/contract/client-status.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import type { Call } from '../services/call.ts';
import { ClientGone, LeaderForward, LeaderRedirect, ServiceError } from '../services/errors.ts';
import { abandonmentCheck } from './closed-connection.ts';
import type { ApiReply, ApiRequest } from './exchange.ts';
import type { RouteResponse, Body } from './response.ts';
import { relayTo, nodeUnreachableError } from './relay.ts';
import {
  type Caller,
  checkParams,
  consistencyOf,
  disconnectSignal,
  header,
  queryOf,
  restrictedOf,
  toWriteCall,
} from './request-context.ts';
import type { RawQuery } from './query-string.ts';
import { checkBody, parseJson } from './request-body.ts';
import { sendResponse, sendProblem, sendRedirect } from './respond.ts';
import { type AnyRoute, type ApiRoute, type ParameterName, type RouteContext, parametersOf } from './route.ts';
import type { ApiRuntime } from './runtime.ts';
import { lagHandlingOf, errorOrForward } from './lagging.ts';
import { changedCaller, whileAuthorized } from '../services/reauthorize.ts';

type Handler = (request: ApiRequest, reply: ApiReply) => void;

/** Creates the Fastify handler of a route. */
export function handlerOf<A extends ApiRuntime>(api: A, route: ApiRoute<A>): Handler {
  const paramNames = parametersOf(route.path);
  return (request, reply) => {
    const caller = request.caller;
    let call: Call | null = null;
    try {
      call = callOf(api, request, reply, caller, route);
      const result = runRoute(api, route, paramNames, request, reply, call);
      // Reads on the hot path return their response without a promise.
      if (result instanceof Promise) void awaitAndRespond(api, route, request, reply, call, result);
      else if (api.services.rules.knownEpoch === caller?.rulesEpoch) sendResponse(api, request, reply, call, caller, result);
      else void awaitAndRespond(api, route, request, reply, call, Promise.resolve(result));
    } catch (error) {
      void handleFailure(api, route, request, reply, call, error);
    }
  };
}

async function awaitAndRespond<A extends ApiRuntime>(
  api: A,
  route: ApiRoute<A>,
  request: ApiRequest,
  reply: ApiReply,
  call: Call,
  result: Promise<RouteResponse | null>,
): Promise<void> {
  const { caller } = request;
  try {
    const response = await result;
    if (response === null || (response.read !== null && repeatIfAccessChanged(api, route, request, reply, call))) return;
    sendResponse(api, request, reply, call, caller, { ...response, body: withAccessCheck(api, call, response.body) });
  } catch (error) {
    await handleFailure(api, route, request, reply, call, error);
  }
}

/**
 * A read may have seen a newer state than its caller was authenticated by. If the caller's permissions differ there, it runs again.
 *
 * @throws ServiceError `unauthenticated`
 */
function repeatIfAccessChanged<A extends ApiRuntime>(
  api: A,
  route: ApiRoute<A>,
  request: ApiRequest,
  reply: ApiReply,
  call: Call,
): boolean {
  const { caller } = request;
  const principal =
    caller === null || route.kind === 'stream' || (call.lagHandling?.written ?? null) !== null ? null : changedCaller(api.services, call);
  if (caller === null || principal === null) return false;
  request.caller = { ...caller, principal };
  handlerOf(api, route)(request, reply);
  return true;
}

/** Makes a download stop when the caller loses access. Event streams check it themselves, also while they are idle. */
function withAccessCheck({ services }: ApiRuntime, { principal }: Call, body: Body): Body {
  if (body.kind === 'lines') return { ...body, lines: whileAuthorized(services, principal, body.lines) };
  return body.kind === 'bytes' ? { ...body, chunks: whileAuthorized(services, principal, body.chunks) } : body;
}

/** Principal of open routes, without any right. */
const NOBODY = { keyId: '', name: '', grants: [], role: 'viewer', scope: [], via: 'bearer', expiresAtMs: 0 } as const;

function callOf(api: ApiRuntime, request: ApiRequest, reply: ApiReply, caller: Caller | null, route: AnyRoute): Call {
  if (caller === null && route.right !== 'open') throw new ServiceError('unauthenticated', 'nobody is signed in');
  const consistency = consistencyOf(request.raw, request.query as RawQuery);
  const lagHandling = lagHandlingOf(route, caller);
  return {
    principal: caller?.principal ?? NOBODY,
    requestId: request.id,
    // Requests with `read-remotely` depend on no earlier write, and a token could make them wait for a newer registry.
    consistency: lagHandling?.action === 'read-remotely' ? { ...consistency, token: [] } : consistency,
    lagHandling,
    disconnectSignal: disconnectSignal(reply),
    isAbandoned: route.writesEntries === true ? abandonmentCheck(api.writeBatches, request, reply) : undefined,
    relayed: caller?.relayed ?? false,
    restricted: restrictedOf(request.raw),
  };
}

function runRoute<A extends ApiRuntime>(
  api: A,
  route: ApiRoute<A>,
  paramNames: readonly ParameterName[],
  request: ApiRequest,
  reply: ApiReply,
  call: Call,
): RouteResponse | Promise<RouteResponse | null> {
  const params = request.params as Record<ParameterName, string>;
  checkParams(paramNames, params);
  const bytes = bytesOf(request);
  const { node } = call.consistency;
  if (node !== null && node !== api.services.engine.nodeId && route.right !== 'open')
    return relayToNamedNode(api, route, node, { request, reply, call, body: bytes });
  // With `rulesEpoch`, the leader has authenticated the caller for this lagging node. `lag.forward` throws to send the request there.
  if (call.principal.rulesEpoch !== undefined) api.services.lag.forward(call);
  const context: RouteContext<never, never, A> = {
    api,
    call,
    writeCall: () => toWriteCall(call, route, params, request, bytes),
    params,
    query: queryOf(route, request.query as RawQuery) as never,
    body: bodyOf(route, bytes) as never,
    request,
    reply,
  };
  return route.handle(context);
}

function bytesOf({ body }: ApiRequest): Buffer | null {
  return Buffer.isBuffer(body) && body.length > 0 ? body : null;
}

function bodyOf(route: AnyRoute, bytes: Buffer | null): unknown {
  if (route.body === undefined) {
    if (bytes !== null)
      throw new ServiceError('invalid-body', 'this request takes no body', { errors: [{ pointer: '', detail: 'leave the body out' }] });
    return null;
  }
  if (bytes === null)
    throw new ServiceError('invalid-body', 'a JSON body is missing', {
      errors: [{ pointer: '', detail: 'send a JSON object as Content-Type: application/json' }],
    });
  return checkBody(route.body, parseJson(bytes));
}

type RequestToRelay = { readonly request: ApiRequest; readonly reply: ApiReply; readonly call: Call; readonly body: Buffer | null };

async function relayToNamedNode(api: ApiRuntime, route: AnyRoute, node: string, relayed: RequestToRelay): Promise<null> {
  // A request is relayed once only: a relayed one is served here or fails.
  if (relayed.call.relayed) throw nodeUnreachableError(node);
  if (route.kind === 'stream') {
    throw new ServiceError('invalid-parameter', 'a stream is served by the node that is asked: ask that node itself', {
      errors: [{ parameter: 'X-Confman-Node', detail: 'not for streams' }],
    });
  }
  await relayTo(api, node, { ...relayed, route, unreachableError: nodeUnreachableError(node), waited: false });
  return null;
}

/** Lets the list of a namespace's readers show why a named one has stopped. */
function recordRefusedReader({ readers }: ApiRuntime, { method, params, raw }: ApiRequest): void {
  const [name = '', { namespace, key }] = [header(raw, 'x-confman-client'), params as Partial<Record<ParameterName, string>>];
  if (method === 'GET' && namespace !== undefined && key === undefined && READER_NAME.test(name)) readers.recordRefusal(name, namespace);
}

/**
 * Forwards a request to the leader. With an external log, a node that cannot reach the leader can still write, so it serves the request
 * itself if it is up to date.
 */
async function forward<A extends ApiRuntime>(
  api: A,
  route: ApiRoute<A>,
  { node, instead }: LeaderForward,
  relayed: RequestToRelay,
): Promise<void> {
  const { request, reply, call } = relayed;
  try {
    await relayTo(api, node, { ...relayed, route, unreachableError: instead, waited: true });
  } catch (error) {
    const { appliedIndex, commitIndex } = api.services.engine.view(DEFAULT_GROUP);
    if (error !== instead || call.lagHandling?.action !== 'forward' || request.caller === null || appliedIndex < commitIndex) throw error;
    request.caller = { ...request.caller, staysHere: true };
    handlerOf(api, route)(request, reply);
  }
}

function hangUp(reply: ApiReply): void {
  reply.hijack();
  reply.raw.destroy();
}

async function handleFailure<A extends ApiRuntime>(
  api: A,
  route: ApiRoute<A>,
  request: ApiRequest,
  reply: ApiReply,
  call: Call | null,
  failure: unknown,
): Promise<void> {
  const { caller } = request;
  try {
    // A "not found" error is the result of a read too.
    if (
      call !== null &&
      failure instanceof ServiceError &&
      failure.read !== null &&
      repeatIfAccessChanged(api, route, request, reply, call)
    )
      return;
    const error = call?.lagHandling === undefined ? failure : await errorOrForward(api.services, call, caller, failure);
    if (error instanceof ClientGone || reply.raw.destroyed || reply.raw.headersSent) {
      hangUp(reply);
    } else if (error instanceof LeaderRedirect && caller !== null) {
      sendRedirect(api, request, reply, caller, error.url);
    } else if (
      error instanceof LeaderForward &&
      caller !== null &&
      call?.lagHandling !== undefined &&
      header(request.raw, 'x-confman-forward') === 'never'
    ) {
      sendRedirect(api, request, reply, caller, error.url);
    } else if (error instanceof LeaderForward && call !== null) {
      await forward(api, route, error, { request, reply, call, body: bytesOf(request) });
    } else {
      if (error instanceof ServiceError && error.code === 'reveal-required') recordRefusedReader(api, request);
      sendProblem(api, request, reply, caller, error);
    }
  } catch (secondError) {
    if (secondError instanceof ClientGone) hangUp(reply);
    else sendProblem(api, request, reply, caller, secondError);
  }
}
