/** Routes the agent's requests, and writes their responses and errors. */
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { withNamesInPath } from '../../../../../lib/contract/api-paths.ts';
import { PROBLEMS } from '../../../../../lib/contract/problems.ts';
import { ConsulError } from '../../../../features/consul/parameters.ts';
import { CONSUL_PREFIX, consulTarget, splitOnce } from '../../../../features/consul/target.ts';
import { PROBLEM_TYPE, problemOf, toServiceError } from '../../../../http/problem-body.ts';
import { disconnectSignal, header, requestIdOf } from '../../../../http/request-context.ts';
import { commonHeaders } from '../../../../http/version-headers.ts';
import { ClientGone, ServiceError } from '../../../../services/errors.ts';
import { explain } from '../../../exit.ts';
import type { Access } from './access.ts';
import { Consul, textReply } from './consul.ts';
import { type AgentRequest, type Reply, jsonReply } from './reply.ts';
import { ProblemAt, Rest } from './rest.ts';
import { routeOf } from './routes.ts';
import type { ServedStates } from './served.ts';
import type { Status } from './status.ts';

export interface HandlerOptions {
  readonly served: ServedStates;
  readonly status: Status;
  readonly access: Access;
  readonly omitsRestricted: boolean;
  /** Rejects the candidates that are served. */
  readonly reject: () => void;
  readonly onNotice: (text: string) => void;
}

function send(request: IncomingMessage, response: ServerResponse, id: string, { status, headers, body }: Reply): void {
  const allHeaders = commonHeaders(id, header(request, 'traceparent'));
  allHeaders.push('cache-control', 'private, no-store', ...headers);
  const bytes = Buffer.byteLength(body);
  if (status !== 304) allHeaders.push('content-length', String(bytes));
  // Text is written together with the headers, and ASCII needs no conversion.
  response.writeHead(status, allHeaders).end(body, bytes === body.length ? 'latin1' : 'utf8');
}

function failureReply(failure: unknown, isConsul: boolean, id: string, rest: Rest): Reply {
  if (failure instanceof ConsulError) return textReply(failure.status, failure.message);
  const { code, message, extras } = toServiceError(failure);
  const { status } = PROBLEMS[code];
  // Consul's clients know 403 for a missing token, and retry after a 500.
  if (isConsul)
    return status === 401 || status === 403 ? textReply(403, `Permission denied: ${message}`) : textReply(Math.min(status, 500), message);
  const versionHeaders = failure instanceof ProblemAt ? failure.headers : status === 401 || status === 403 ? [] : rest.positionHeaders();
  const headers = [...versionHeaders, 'content-type', PROBLEM_TYPE];
  const { retryAfterMs } = extras;
  if (retryAfterMs !== undefined)
    headers.push('retry-after', String(Math.ceil(retryAfterMs / 1000)), 'x-confman-retry-after-ms', String(retryAfterMs));
  if (status === 401) headers.push('www-authenticate', 'Bearer realm="confman agent"');
  if (status === 405) headers.push('allow', 'GET, HEAD');
  return { status, headers, body: JSON.stringify(problemOf(code, message, id, extras)) };
}

function handleReject({ search }: AgentRequest, { served, reject }: HandlerOptions): Reply {
  const ids = served.snapshots.flatMap(({ rollout }) => rollout?.id ?? []);
  const requestedId = new URLSearchParams(search).get('rollout');
  if (requestedId === null ? ids.length === 0 : !ids.includes(requestedId))
    throw new ServiceError(
      'not-selected',
      `the agent serves no candidate${requestedId === null ? '' : ' of that rollout'}: nothing was rejected`,
    );
  reject();
  return jsonReply({ rejected: ids });
}

export function agentHandler(options: HandlerOptions): RequestListener {
  const { served, status, access, onNotice } = options;
  const [rest, consul] = [new Rest(served, options.omitsRestricted), new Consul(served)];
  const respond = (agentRequest: AgentRequest, isConsul: boolean): Reply | Promise<Reply> => {
    const { request, path, route } = agentRequest;
    access.checkOrigin(request);
    // As on nodes, probes need no token.
    const isProbe = /^\/(?:health(?:\/ready)?$|v1\/(?:status\/leader$|catalog\/|agent\/(?:services|checks)$))/.test(path);
    if (!isProbe) access.checkToken(request);
    if (request.method === 'POST' && route === 'reject') return handleReject(agentRequest, options);
    if (request.method !== 'GET' && request.method !== 'HEAD')
      throw new ServiceError('method-not-allowed', 'the agent is read-only: send this request to the cluster');
    return isConsul ? consul.respond(agentRequest) : (status.respond(route) ?? rest.respond(agentRequest));
  };
  return (request, response) => {
    const [path, search] = splitOnce(withNamesInPath(consulTarget(request)), '?');
    const [id, isConsul] = [requestIdOf(request), path.startsWith(CONSUL_PREFIX)];
    const finish = (reply: Reply): void => {
      if (isConsul || path.startsWith('/api/')) status.count(isConsul ? 'consul' : 'rest', reply.status);
      send(request, response, id, reply);
    };
    const fail = (failure: unknown): void => {
      if (failure instanceof ClientGone || response.headersSent) return void response.destroy();
      const isUnexpected = !(failure instanceof ConsulError) && toServiceError(failure).code === 'internal-error';
      if (isUnexpected) onNotice(`request ${id} failed: ${explain(failure)}`);
      finish(failureReply(failure, isConsul, id, rest));
    };
    try {
      const reply = respond(
        { request, path, route: routeOf(path), search, disconnectSignal: disconnectSignal({ raw: response }) },
        isConsul,
      );
      if (reply instanceof Promise) void reply.then(finish).catch(fail);
      else finish(reply);
    } catch (failure) {
      fail(failure);
    }
  };
}

/** Serves health and metrics to anybody, and nothing else. */
export function monitorHandler(status: Status): RequestListener {
  return (request, response) => {
    const reply = status.respond(routeOf(splitOnce(request.url ?? '', '?')[0]));
    send(request, response, requestIdOf(request), reply ?? textReply(404, 'this port serves /health, /health/ready and /metrics'));
  };
}
