/** Sends responses and problems, with the headers that all of them carry. */
import type { ServerResponse } from 'node:http';
import { TLSSocket } from 'node:tls';
import type { LogPosition } from '../../lib/contract/model.ts';
import { HEADERS, WARNING_COMMANDS_BYTES_MAX, formatWarnings } from '../../lib/contract/headers.ts';
import { type Sentence, commandsField, textOf } from '../../lib/contract/sentence.ts';
import { TOKEN_HEADERS } from '../consistency/token-headers.ts';
import type { Call } from '../services/call.ts';
import { CLUSTER_GROUP } from '../services/routing/placement.ts';
import type { ApiReply, ApiRequest } from './exchange.ts';
import type { RouteResponse } from './response.ts';
import { encodeLines, pumpStream, sendEvents } from './event-stream.ts';
import { PROBLEM_TYPE, problemOf, toServiceError } from './problem-body.ts';
import { type Caller, header } from './request-context.ts';
import type { ApiRuntime } from './runtime.ts';
import { type ResponseFacts, type HeaderList, commonHeaders } from './version-headers.ts';

const REPLAYED_HEADER = HEADERS.idempotentReplayed.toLowerCase();
const VARY = ['Accept', 'Authorization', HEADERS.apiKey, 'Cookie', ...TOKEN_HEADERS, HEADERS.consistency].join(', ');
const NO_STORE = 'private, no-store';
const COPIED_BYTES_MAX = 64 * 1024;

interface TextBody {
  readonly text: string | Buffer;
  /** Length in UTF-8, if it is known. */
  readonly bytes?: number;
}

/** TLS encrypts all that it is given at once, so each slow client would have its own copy of a shared buffer. */
function isCopiedWhole({ socket }: ServerResponse, text: string | Buffer): boolean {
  return text.length > COPIED_BYTES_MAX && typeof text !== 'string' && socket instanceof TLSSocket;
}

/**
 * Sends a complete response. Fastify's reply pipeline is left out: it adds nothing here, and costs more than the rest of a read.
 *
 * @param headers those that other responses do not have
 */
function sendComplete(api: ApiRuntime, request: ApiRequest, reply: ApiReply, status: number, headers: HeaderList, body: TextBody): void {
  const { text, bytes = Buffer.byteLength(text) } = body;
  const { raw } = reply;
  if (status !== 304 && status !== 204) headers.push('content-length', String(bytes));
  const allHeaders = commonHeadersOf(request);
  for (const part of headers) allHeaders.push(part);
  if (api.stopping.aborted || api.staleConnections.shouldClose(request)) allHeaders.push('connection', 'close');
  reply.hijack();
  raw.writeHead(status, allHeaders);
  // The responses to a batch of requests are written together, after all its handlers have run. ASCII needs no conversion.
  if (isCopiedWhole(raw, text)) void pumpStream(raw, [text]);
  else process.nextTick(() => raw.end(text, bytes === text.length ? 'latin1' : 'utf8'));
  api.metrics.durations(request.method, request.routeOptions.url ?? 'none', status).record(request.startedMs);
}

/** Sends a response of another protocol, with the headers that all responses carry. */
export function sendText(
  api: ApiRuntime,
  request: ApiRequest,
  reply: ApiReply,
  result: { readonly status: number; readonly headers: readonly string[]; readonly text: string } & Pick<RouteResponse, 'read' | 'wrote'>,
): void {
  const { caller } = request;
  const headers: HeaderList = [];
  if (caller !== null && (result.read !== null || result.wrote !== null)) api.headers.write(headers, responseFactsOf(api, caller, result));
  pushWarnings(headers, result.wrote?.warnings);
  sendComplete(api, request, reply, result.status, [...headers, ...result.headers], result);
}

function pushWarnings(headers: HeaderList, warnings: readonly (Sentence | string)[] = []): void {
  if (warnings.length === 0) return;
  headers.push('x-confman-warning', formatWarnings(warnings.map(textOf)));
  const { commands } = commandsField(warnings);
  if (commands !== undefined) headers.push('x-confman-warning-commands', formatWarnings(commands, WARNING_COMMANDS_BYTES_MAX));
}

function commonHeadersOf(request: ApiRequest): HeaderList {
  return commonHeaders(request.id, header(request.raw, 'traceparent'));
}

function pushAll(headers: HeaderList, extraHeaders: Readonly<Record<string, string>> | null): void {
  if (extraHeaders === null) return;
  for (const name of Object.keys(extraHeaders)) headers.push(name, extraHeaders[name] ?? '');
}

/** Sends the response to a call. A stream stays open until its source ends. */
export function sendResponse(
  api: ApiRuntime,
  request: ApiRequest,
  reply: ApiReply,
  call: Call | null,
  caller: Caller | null,
  result: RouteResponse,
): void {
  const { body, wrote, seen } = result;
  const headers: HeaderList = [];
  if (caller !== null) api.headers.write(headers, responseFactsOf(api, caller, result));
  else if (seen !== undefined) api.headers.write(headers, { group: CLUSTER_GROUP, position: seen, mode: null, waitedMs: null });
  if (wrote !== null) {
    if (wrote.clock !== null) headers.push('x-confman-clock', wrote.clock);
    if (wrote.clockIgnored) headers.push('x-confman-clock-status', 'ignored');
    if (wrote.change !== undefined) headers.push('x-confman-change', wrote.change);
    pushWarnings(headers, wrote.warnings);
    if (wrote.replayed) headers.push(REPLAYED_HEADER, 'true');
  }
  if (body.kind === 'events') {
    // A stream ends if the node stops or the caller loses access. Its connection is then closed, so that it does not keep the node up.
    headers.push('cache-control', 'private, no-store, no-transform', 'x-accel-buffering', 'no', 'connection', 'close');
  } else if (result.headers?.['cache-control'] === undefined) {
    headers.push('cache-control', isUncacheable(call, result) ? NO_STORE : 'private, no-cache', 'vary', VARY);
  }
  pushAll(headers, result.headers);
  for (const cookie of result.cookies ?? []) headers.push('set-cookie', cookie);
  switch (body.kind) {
    case 'none':
      return sendComplete(api, request, reply, result.status, headers, { text: '' });
    case 'text':
      headers.push('content-type', body.contentType);
      return sendComplete(api, request, reply, result.status, headers, body);
    case 'events':
      headers.push('content-type', 'text/event-stream; charset=utf-8');
      startStream(api, request, reply, headers, (response) => sendEvents(response, body.events, api.stopping));
      return;
    case 'lines':
      headers.push('content-type', 'application/x-ndjson; charset=utf-8');
      startStream(api, request, reply, headers, (response) => pumpStream(response, encodeLines(body.lines)));
      return;
    case 'bytes':
      headers.push('content-type', body.contentType, 'content-length', String(body.sizeBytes));
      startStream(api, request, reply, headers, (response) => pumpStream(response, body.chunks));
      return;
  }
}

function startStream(
  api: ApiRuntime,
  request: ApiRequest,
  reply: ApiReply,
  headers: HeaderList,
  send: (response: ServerResponse) => Promise<unknown>,
): void {
  const route = request.routeOptions.url ?? '';
  reply.hijack();
  reply.raw.writeHead(200, [...commonHeadersOf(request), ...headers]);
  reply.raw.flushHeaders();
  api.metrics.durations(request.method, route, 200).record(request.startedMs);
  api.metrics.streamOpened(route);
  void endStream(api, request.id, route, reply.raw, send(reply.raw));
}

/** Lives as long as the stream, so it holds nothing of the request. */
async function endStream(
  api: ApiRuntime,
  requestId: string,
  route: string,
  response: ServerResponse,
  sent: Promise<unknown>,
): Promise<void> {
  try {
    await sent;
  } catch (error) {
    // The status has been sent, so the connection is broken off. Otherwise the client would take the stream for complete.
    api.logger.warn({ requestId, err: error }, 'a stream broke off');
    response.destroy();
  } finally {
    api.metrics.streamClosed(route);
  }
}

/** Whether the response is valid for this request only, so that it must not be stored. */
function isUncacheable(call: Call | null, { read }: Pick<RouteResponse, 'read'>): boolean {
  if (call === null || (read !== null && (read.mode !== 'eventual' || read.restricted === true))) return true;
  const { token, mode } = call.consistency;
  return token.length > 0 || mode === 'linearizable';
}

function responseFactsOf(api: ApiRuntime, caller: Caller, { read, wrote }: Pick<RouteResponse, 'read' | 'wrote'>): ResponseFacts {
  if (wrote !== null) return { group: wrote.group, position: wrote.position, also: wrote.also, mode: null, waitedMs: null };
  if (read !== null) {
    const { group, applied: position, mode, waitedMs, also, replica } = read;
    return { group, position, mode, waitedMs, also, replica };
  }
  return { group: CLUSTER_GROUP, position: positionNow(api, caller), mode: null, waitedMs: null };
}

/** Applied position for responses that depend on no group's state. */
function positionNow(api: ApiRuntime, caller: Caller): LogPosition {
  const position = api.services.replicas.position(CLUSTER_GROUP);
  return caller.applied !== null && caller.applied.index >= position.index ? caller.applied : position;
}

/** Sends a problem. If `caller` is null, the request is not authenticated and the response says nothing about the state. */
export function sendProblem(
  api: ApiRuntime,
  request: ApiRequest,
  reply: ApiReply,
  caller: Caller | null,
  failure: unknown,
  extraHeaders: Readonly<Record<string, string>> | null = null,
): void {
  const { sendFailure } = request.routeOptions.config;
  if (sendFailure !== undefined) {
    sendFailure(request, reply, failure);
    return;
  }
  const error = toServiceError(failure);
  if (error.code === 'internal-error') api.logger.error({ requestId: request.id, err: error.cause ?? error }, 'a request failed');
  const { decidedAt } = error;
  // A step of a request may have a key of its own, or none.
  const isRecorded = typeof decidedAt?.recordedUnder === 'string' && decidedAt.recordedUnder === header(request.raw, 'idempotency-key');
  const problem = problemOf(error.code, error.message, request.id, isRecorded ? { ...error.extras, recorded: true } : error.extras);
  const headers: HeaderList = [];
  headers.push('cache-control', NO_STORE, 'vary', VARY, 'content-type', PROBLEM_TYPE);
  // The state that decided the request is known even if this node's replica has left service since. What the replica has now is not.
  const isStateKnown = decidedAt !== null || error.read !== null || api.services.engine.view(CLUSTER_GROUP).condition === 'ok';
  if (caller !== null && isStateKnown) {
    const wrote =
      decidedAt === null
        ? null
        : { group: decidedAt.group, position: decidedAt.position, replayed: false, clock: null, clockIgnored: false };
    api.headers.write(headers, { ...responseFactsOf(api, caller, { read: error.read, wrote }), failedGroup: error.extras.group });
    if (decidedAt?.replayed === true) headers.push(REPLAYED_HEADER, 'true');
  }
  const { retryAfterMs } = error.extras;
  if (retryAfterMs !== undefined) {
    headers.push('retry-after', String(Math.ceil(retryAfterMs / 1000)), 'x-confman-retry-after-ms', String(Math.ceil(retryAfterMs)));
  }
  if (problem.status === 401) headers.push('www-authenticate', 'Bearer realm="confman"');
  pushAll(headers, extraHeaders);
  sendComplete(api, request, reply, problem.status, headers, { text: JSON.stringify(problem) });
}

/** Sends the caller to the leader (307) with the same path and query. */
export function sendRedirect(api: ApiRuntime, request: ApiRequest, reply: ApiReply, caller: Caller, leaderUrl: string): void {
  const headers: HeaderList = [];
  api.headers.write(headers, responseFactsOf(api, caller, { read: null, wrote: null }));
  // The address as the caller spelled it: a proxy that refuses another spelling may stand before the leader too.
  const { originalUrl, url = '/' } = request.raw as typeof request.raw & { readonly originalUrl?: string };
  headers.push('cache-control', NO_STORE, 'vary', VARY, 'location', `${leaderUrl.replace(/\/$/, '')}${originalUrl ?? url}`);
  sendComplete(api, request, reply, 307, headers, { text: '' });
}
