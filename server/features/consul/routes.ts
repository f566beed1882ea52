/**
 * The key-value part of Consul's protocol on the node's public port, as Consul's own clients, Traefik, Spring Cloud and consul-template use
 * it. `lib/contract/paths.ts` maps its paths to namespaces and keys.
 */
import { hash } from 'node:crypto';
import type { FastifyInstance } from 'fastify';
import { pathError, readablePath } from '../../../lib/contract/paths.ts';
import type { WriteCall } from '../../services/call.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { LeaderForward, type ReadFacts, ServiceError } from '../../services/errors.ts';
import { blockingRead, withMode, shownIndex, tokenOfState } from './blocking-read.ts';
import { CATALOG, Catalog } from './catalog.ts';
import { type PathEntry, type PathMatches, type PathQuery, readPaths } from './read-paths.ts';
import { kvPath, kvRead, kvResponse } from './kv-read.ts';
import { transact } from './transact.ts';
import { type PathWriteResult, deletePath, deleteTree, putPath } from './write-paths.ts';
import type { ApiReply, ApiRequest } from '../../http/exchange.ts';
import { BATCH_BODY_BYTES_MAX } from '../../http/limits.ts';
import { lagHandlingOf, errorOrForward } from '../../http/lagging.ts';
import { relayTo } from '../../http/relay.ts';
import { abandonmentCheck } from '../../http/closed-connection.ts';
import { disconnectSignal, tokenOf } from '../../http/request-context.ts';
import { readerName } from '../watch/reader-routes.ts';
import { type ConsulResponse, type IndexFacts, sendConsul, sendConsulFailure } from './response.ts';
import { ConsulError, type ReadParameters, readParameters, writeParameters } from './parameters.ts';
import { CONSUL_PREFIX, splitOnce } from './target.ts';
import { parseTransaction } from './transaction.ts';
import { decodeText, entryJson } from './value.ts';
import type { ApiRuntime } from '../../http/runtime.ts';
import { newChangeKey } from '../../../lib/contract/change-key.ts';

const NO_MATCHES: PathMatches = { entries: [], index: 0 };
const METHODS = ['GET', 'HEAD', 'PUT', 'POST', 'PATCH', 'DELETE', 'OPTIONS'] as const;

interface ConsulRequest {
  readonly api: ApiRuntime;
  readonly method: string;
  /** Path after `/v1/`. */
  readonly target: string;
  readonly query: URLSearchParams;
  readonly body: Buffer;
  readonly call: WriteCall;
  /** Name of the waiting client in the list of readers. */
  readonly reader: string;
}

export function addConsulRoutes(app: FastifyInstance, api: ApiRuntime): void {
  const sendFailure = (request: ApiRequest, reply: ApiReply, failure: unknown): void => sendConsulFailure(api, request, reply, failure);
  void app.register((scope, _options, done) => {
    // The body is the value, whatever its content type: curl sends it as a form.
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, body, parsed) => parsed(null, body));
    scope.setErrorHandler((error, request, reply) => sendFailure(request, reply, error));
    scope.route({
      method: [...METHODS],
      url: `${CONSUL_PREFIX}*`,
      bodyLimit: Math.max(api.settings.valueBytesMax, BATCH_BODY_BYTES_MAX),
      config: { right: 'read', sendFailure },
      handler: (request, reply) => void serve(api, request, reply).catch((error: unknown) => sendFailure(request, reply, error)),
    });
    // Clients ask this without a token, to check that the server is there.
    scope.get(`${CONSUL_PREFIX}status/leader`, { config: { right: 'open', sendFailure } }, (request, reply) => {
      sendConsul(api, request, reply, { status: 200, body: { json: leaderOf(api) } });
    });
    const catalog = new Catalog(api);
    for (const [path, json] of Object.entries(CATALOG))
      scope.get(CONSUL_PREFIX + path, { config: { right: 'open', sendFailure } }, (request, reply) => {
        void catalog.read(json, new URLSearchParams(splitOnce(request.raw.url ?? '', '?')[1]), disconnectSignal(reply)).then(
          (response) => sendConsul(api, request, reply, response),
          (error: unknown) => sendFailure(request, reply, error),
        );
      });
    done();
  });
}

async function serve(api: ApiRuntime, request: ApiRequest, reply: ApiReply): Promise<void> {
  const [target, search] = splitOnce((request.raw.url ?? '').slice(CONSUL_PREFIX.length), '?');
  const body = Buffer.isBuffer(request.body) ? request.body : Buffer.alloc(0);
  const call = callOf(api, request, reply, body, `${request.method} ${CONSUL_PREFIX}${target}`);
  const consulRequest = {
    api,
    method: request.method,
    target,
    query: new URLSearchParams(search),
    body,
    call,
    reader: readerName(request, call),
  };
  try {
    sendConsul(api, request, reply, await dispatch(consulRequest));
  } catch (failure) {
    const error = await errorOrForward(api.services, call, request.caller, failure);
    if (!(error instanceof LeaderForward)) throw error;
    await relayTo(api, error.node, {
      request,
      reply,
      call,
      body: body.length > 0 ? body : null,
      unreachableError: error.instead,
      waited: true,
    });
  }
}

async function dispatch(request: ConsulRequest): Promise<ConsulResponse> {
  const { api, method, target } = request;
  if (target === 'kv' || target.startsWith('kv/')) return handleKv(request);
  if (target === 'txn') return handleTransaction(request);
  if (method === 'GET' && target === 'agent/self') return { status: 200, body: { json: describeSelf(api) } };
  if (method === 'GET' && target === 'status/peers')
    return {
      status: 200,
      body: { json: api.services.engine.members().flatMap(({ url, readReplica }) => (readReplica === true ? [] : new URL(url).host)) },
    };
  if (target.startsWith('session/'))
    throw new ConsulError(404, 'Confman has no sessions, so turn locks off (in OpenTofu, set lock = false)');
  throw new ConsulError(404, 'Confman has the key-value part of Consul only: /v1/kv and /v1/txn');
}

function callOf(api: ApiRuntime, request: ApiRequest, reply: ApiReply, body: Buffer, resource: string): WriteCall {
  const { caller } = request;
  if (caller === null) throw new ServiceError('unauthenticated', 'nobody is signed in');
  const { sources } = api.services;
  // Each request is one change, however many commands it takes.
  const changeKey =
    request.method === 'GET' ? undefined : newChangeKey(sources.wallMs(), Buffer.from(sources.randomBytes(16)).toString('hex'));
  return {
    principal: caller.principal,
    requestId: request.id,
    consistency: { token: tokenOf(request.raw), mode: null, maxWaitMs: null, onTimeout: 'fail', node: null, failsFast: true },
    disconnectSignal: disconnectSignal(reply),
    isAbandoned: request.method === 'GET' ? undefined : abandonmentCheck(api.writeBatches, request, reply),
    relayed: caller.relayed,
    lagHandling: lagHandlingOf({ kind: request.method === 'GET' ? 'read' : 'write', right: 'read' }, caller),
    write: {
      idempotencyKey: null,
      changeKey,
      resource,
      bodyHash: hash('sha256', body, 'hex'),
      forward: 'always',
      clock: null,
      confirmed: null,
    },
  };
}

async function handleKv(request: ConsulRequest): Promise<ConsulResponse> {
  switch (request.method) {
    case 'GET':
      return read(request);
    case 'PUT':
      return put(request);
    case 'DELETE':
      return remove(request);
    default:
      throw new ConsulError(405, `method ${request.method} not allowed`);
  }
}

async function read({ api, target, query, call, reader }: ConsulRequest): Promise<ConsulResponse> {
  const input = kvRead(target, query);
  const { path, parameters } = input;
  const pathQuery: PathQuery = input.isPrefix
    ? { kind: 'entries', prefix: path, values: parameters.form === 'entries' }
    : { kind: 'entry', path };
  const { state, found } = await readOrWait(api, { call, reader }, pathQuery, parameters);
  const facts: IndexFacts = {
    index: shownIndex(found),
    read: state,
    effective: query.has('stale') ? 'stale' : query.has('consistent') ? 'consistent' : 'leader',
  };
  return { ...kvResponse(input, found.entries.map(toNumberedEntry)), facts };
}

/** Reads paths, after a wait if the caller sent an index. */
async function readOrWait(
  { services, pathWaits, readers }: ApiRuntime,
  { call, reader }: Pick<ConsulRequest, 'call' | 'reader'>,
  query: PathQuery,
  { index, waitMs, mode }: ReadParameters,
): Promise<{ readonly state: ReadFacts; readonly found: PathMatches }> {
  if (index === null) {
    const { data, ...state } = await readPaths(services, withMode(call, mode), [query]);
    return { state, found: data[0] ?? NO_MATCHES };
  }
  const subject = query.kind === 'entry' ? { path: query.path, isPrefix: false } : { path: query.prefix, isPrefix: true };
  const pollTracker = readers.poll(reader, subject, index);
  try {
    const { data, ...state } = await blockingRead(services, pathWaits, call, query, { index, waitMs, mode }, pollTracker);
    const found = data[0] ?? NO_MATCHES;
    pollTracker.sent(shownIndex(found), tokenOfState(state));
    return { state, found };
  } finally {
    pollTracker.end();
  }
}

function toNumberedEntry({ path, value, changes }: PathEntry): Parameters<typeof entryJson>[0] {
  return { path, value: value ?? '', created: changes.created, changed: changes.last };
}

async function put({ api, target, query, body, call }: ConsulRequest): Promise<ConsulResponse> {
  const path = kvPath(target);
  const { cas } = writeParameters(query);
  // A key that ends with "/" and has no value is a folder, as user interfaces and exports create them. Confman has no empty folders.
  if (path.endsWith('/') && path !== '/' && body.length === 0) return { status: 200, body: { json: true } };
  const error = pathError(path);
  if (error !== null) throw new ConsulError(400, error);
  return writeResponse(await putPath(api.services, call, path, decodeText(body, path), cas));
}

async function remove({ api, target, query, call }: ConsulRequest): Promise<ConsulResponse> {
  const { cas, recurse } = writeParameters(query);
  const path = readablePath(kvPath(target));
  if (path === '') throw new ConsulError(400, recurse ? 'Missing key name: without one this would empty the cluster' : 'Missing key name');
  return writeResponse(recurse ? await deleteTree(api.services, call, path) : await deletePath(api.services, call, path, cas));
}

function writeResponse({ done, wrote }: PathWriteResult): ConsulResponse {
  return { status: 200, body: { json: done }, wrote: wrote ?? undefined };
}

async function handleTransaction({ api, method, query, body, call }: ConsulRequest): Promise<ConsulResponse> {
  if (method !== 'PUT') throw new ConsulError(405, `method ${method} not allowed`);
  const { mode } = readParameters(query);
  const outcome = await transact(api.services, withMode(call, mode), parseTransaction(decodeText(body, 'the transaction')));
  if (outcome.kind === 'refused')
    return {
      status: 409,
      body: { json: { Results: null, Errors: outcome.violations.map(({ operation, detail }) => ({ OpIndex: operation, What: detail })) } },
    };
  const results = outcome.results.map(({ entry, withValue }) => ({
    KV:
      'changes' in entry
        ? entryJson(toNumberedEntry(entry), withValue)
        : entryJson({ path: entry.path, value: '', created: 0, changed: 0 }),
  }));
  return { status: 200, body: { json: { Results: results, Errors: null } }, wrote: outcome.wrote ?? undefined };
}

function leaderOf({ services }: ApiRuntime): string {
  const { leader } = services.engine.view(CLUSTER_GROUP);
  return leader === null ? '' : new URL(leader.url).host;
}

/** Description of this node, which some tools read first. */
function describeSelf({ services, settings }: ApiRuntime): object {
  const { engine, version } = services;
  return {
    Config: { Datacenter: 'dc1', NodeName: engine.nodeId, Server: true, Version: version },
    Member: { Name: engine.nodeId, Addr: new URL(settings.advertiseUrl).hostname },
  };
}
