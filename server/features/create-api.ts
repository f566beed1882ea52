/**
 * The REST API as one Fastify application. It does not listen: the node's own HTTP server routes requests into it, and the Next.js
 * catch-all route calls it through `inject()`. `ready()` starts its background tasks, and `close()` ends all streams and waits.
 */
import Fastify, { LogController } from 'fastify';
import type { FastifyBaseLogger, FastifyInstance } from 'fastify';
import { withNamesInPath } from '../../lib/contract/api-paths.ts';
import { Authenticator } from '../auth/authenticate.ts';
import { joinKey } from '../auth/join-proof.ts';
import { KeyTable } from '../auth/key-table.ts';
import { People } from '../auth/people.ts';
import { lazyProvider } from '../auth/lazy-provider.ts';
import { RuleTable } from '../auth/rule-table.ts';
import { TrustedIssuers } from '../auth/trusted-issuers.ts';
import { WorkloadTokens } from '../auth/workload-tokens.ts';
import { KeyUsage } from '../auth/key-usage.ts';
import { SessionSealer } from '../auth/session-cookie.ts';
import { sessionLineage } from '../auth/session-lineage.ts';
import { SignInLimit } from '../auth/sign-in-limit.ts';
import { SignInBuffer } from '../auth/sign-in-buffer.ts';
import type { Engine, RelayAnswer, RelayRequest } from '../engine/types.ts';
import { ApiMetrics, type MetricSources } from '../metrics/api-metrics.ts';
import { createRouting } from '../services/routing/routing.ts';
import { SYSTEM_SOURCES } from '../services/settings.ts';
import type { Sources } from '../services/settings.ts';
import type { Services } from '../services/context.ts';
import { CLUSTER_GROUP } from '../services/routing/place.ts';
import { ServiceError } from '../services/errors.ts';
import { clusterIdOf } from './identity/session.ts';
import { startJobs } from './jobs.ts';
import { PathWaits } from './consul/path-waits.ts';
import { Readers } from '../services/streams/readers.ts';
import { StatusFeed } from '../services/streams/status-feed.ts';
import { SignInAudit } from './identity/sign-in-audit.ts';
import { recordKeyUsage } from './identity/record-key-usage.ts';
import { TypeGuess } from '../services/values/type-guess.ts';
import { ValueValidator } from '../services/values/validator.ts';
import type { ValueThread } from '../services/values/validator.ts';
import { authenticateRequest } from '../http/authenticate-request.ts';
import { answerClientError } from '../http/client-error.ts';
import { addConsulRoutes } from './consul/routes.ts';
import { consulTarget } from './consul/target.ts';
import { handlerOf } from '../http/dispatch.ts';
import { KeyCatchUp } from '../http/key-catch-up.ts';
import { HTTP_SERVER_OPTIONS, SMALL_BODY_BYTES_MAX, URL_BYTES_MAX } from '../http/limits.ts';
import { openapiDocument } from './api-reference/openapi.ts';
import { parseQueryString } from '../http/query-string.ts';
import { relayHandler } from '../http/relay.ts';
import { requestIdOf } from '../http/request-context.ts';
import { sendProblem } from '../http/respond.ts';
import type { AnyRoute } from '../http/route.ts';
import { routeTable } from './route-table.ts';
import type { ApiRuntime, ApiSettings } from '../http/runtime.ts';
import { VersionHeaders } from '../http/version-headers.ts';
import { SignInLinks } from '../auth/sign-in-links.ts';
import { PasswordSignIn } from './identity/password-sign-in.ts';
import { EngineGroupClient } from '../jobs/engine-group-client.ts';
import { Instances } from './rollouts/instances.ts';
import { Selections } from './rollouts/selections.ts';
import { activeStates } from './rollouts/status.ts';
import { valueGate } from './restricted/gate.ts';
import { ReadAudit } from './restricted/read-audit.ts';
import { checkWrite } from './write-checks.ts';
import { COMMAND_ENCRYPTION } from './encryption/encrypt-command.ts';

export interface ApiOptions {
  readonly engine: Engine;
  readonly settings: ApiSettings;
  /** The cluster secret. The keys that seal session cookies and admit joining nodes are derived from it. */
  readonly sessionSecret: string;
  /** Secrets that are accepted as well while the cluster secret is rotated. */
  readonly acceptedSecrets?: readonly string[] | undefined;
  readonly logger: FastifyBaseLogger;
  /** Version of the program. */
  readonly version: string;
  /** Sources of time and randomness; the system's by default. */
  readonly sources?: Sources | undefined;
  /** Thread that judges large values; null judges them on this one. */
  readonly valueThread?: ValueThread | null | undefined;
  /** Whether to drive the cluster's moves while this node leads it. Only one thread of a node may do so. */
  readonly runsJobs?: boolean | undefined;
  /** Tells when the certificates of this node run out. */
  readonly certificateExpiries?: MetricSources['certificateExpiries'] | undefined;
}

/** Interval at which uses of API keys and sign-ins are written to the state. */
const WRITE_DOWN_MS = 60_000;
const ALL_METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'] as const;

/** Creates the API of one node. */
export function createApi(options: ApiOptions): FastifyInstance {
  const { engine } = options;
  const routes = routeTable(engine.lab !== null);
  const stop = new AbortController();
  const uses = new KeyUsage((options.sources ?? SYSTEM_SOURCES).nowMs);
  const readAudit = new ReadAudit(engine, (options.sources ?? SYSTEM_SOURCES).tickMs);
  const api = runtimeOf(options, routes, uses, readAudit, stop.signal);
  const app = Fastify({
    loggerInstance: options.logger,
    logController: new LogController({ disableRequestLogging: true }),
    // Requests are not logged, and errors are logged here with the request's id, so a logger per request would only cost time.
    childLoggerFactory: (logger) => logger,
    trustProxy: options.settings.trustedProxies.length > 0 && [...options.settings.trustedProxies],
    genReqId: requestIdOf,
    bodyLimit: SMALL_BODY_BYTES_MAX,
    http: HTTP_SERVER_OPTIONS,
    clientErrorHandler: answerClientError,
    requestTimeout: HTTP_SERVER_OPTIONS.requestTimeout,
    keepAliveTimeout: HTTP_SERVER_OPTIONS.keepAliveTimeout,
    exposeHeadRoutes: false,
    rewriteUrl: (request) => withNamesInPath(consulTarget(request)),
    forceCloseConnections: 'idle',
    return503OnClosing: false,
    routerOptions: { maxParamLength: URL_BYTES_MAX, caseSensitive: true, ignoreTrailingSlash: false, querystringParser: parseQueryString },
    frameworkErrors: (error, request, reply) => {
      // No hook has run yet, so the time is set here.
      request.startedMs = performance.now();
      sendProblem(api, request, reply, null, error);
    },
  });
  app.decorateRequest('caller', null);
  app.decorateRequest('startedMs', 0);
  app.decorate('relay', relayHandler(app, api));
  acceptBodies(app);
  app.addHook('onRequest', authenticateRequest(api));
  app.setErrorHandler((error, request, reply) => {
    sendProblem(api, request, reply, request.caller, error);
  });
  app.setNotFoundHandler((request, reply) => {
    sendProblem(api, request, reply, request.caller, new ServiceError('not-found', whatIsNotThere(request.raw.url ?? '')));
  });
  addRoutes(app, api, routes);
  addConsulRoutes(app, api);

  let moves: ReturnType<typeof startJobs> | null = null;
  const teller = new SignInAudit(engine, api.signIns, (options.sources ?? SYSTEM_SOURCES).randomBytes);
  let writingDown: NodeJS.Timeout | null = null;
  app.addHook('onReady', (done) => {
    writingDown = setInterval(() => {
      void recordKeyUsage(engine, uses);
      void teller.tell();
      void readAudit.flush();
    }, WRITE_DOWN_MS);
    writingDown.unref();
    if (options.runsJobs === true)
      moves = startJobs(api.services, options.logger, stop.signal, api.settings.allowedOrigins[0] ?? api.settings.advertiseUrl);
    done();
  });
  app.addHook('preClose', (done) => {
    if (writingDown !== null) clearInterval(writingDown);
    stop.abort();
    moves?.stop();
    api.services.waits.stop();
    done();
  });
  app.addHook('onClose', async () => {
    await readAudit.flush();
    await api.services.values.close();
  });
  return app;
}

/** Answers requests that other nodes relay to this one. For `Engine.serveRelays`. */
export function createRelayHandler(app: FastifyInstance): (request: RelayRequest) => Promise<RelayAnswer> {
  return app.relay;
}

/** Says that a path does not exist. If a name seems to contain an unencoded slash, it also says how to write that. */
function whatIsNotThere(url: string): string {
  const isNamed = /^\/api\/v1\/(?:namespaces|cluster\/routes)\/[^?]*\//.test(url);
  const hint =
    'a name is one segment of the address, with %2F for its slashes; or with ~ in its place and the name in the query: /api/v1/namespaces/~/config/~?namespace=shop/prod&key=db/url';
  return `there is no such resource${isNamed ? `: ${hint}` : ''}`;
}

function runtimeOf(
  options: ApiOptions,
  routes: readonly AnyRoute[],
  uses: KeyUsage,
  readAudit: ReadAudit,
  stopping: AbortSignal,
): ApiRuntime {
  const { engine, settings, version } = options;
  const sources = options.sources ?? SYSTEM_SOURCES;
  const { tickMs } = sources;
  const access = createRouting(engine, settings, tickMs, valueGate(readAudit));
  const values = new ValueValidator(options.valueThread ?? null);
  const sealer = new SessionSealer(options.sessionSecret, sources.randomBytes, () => sessionLineage(engine), options.acceptedSecrets);
  const { rules } = access;
  const issuers = new TrustedIssuers({
    file: settings.trustedIssuersFile,
    clientId: settings.oidc?.clientId ?? null,
    tickMs,
    failed: (error) => options.logger.error({ err: error, file: settings.trustedIssuersFile }, 'trusted-issuers-not-read'),
  });
  const accessRules = new RuleTable(engine, () => rules.epoch(), settings.localUsers);
  const authenticator = new Authenticator({
    keys: new KeyTable(engine),
    people: new People(engine, sources.nowMs),
    rules: accessRules,
    tokens: new WorkloadTokens({
      issuers,
      nowMs: sources.nowMs,
      tickMs,
      refused: (refusal) => options.logger.warn(refusal, 'token-refused'),
    }),
    sealer,
    clusterId: () => clusterIdOf({ engine }),
    applied: () => access.replicas.position(CLUSTER_GROUP),
    nowMs: sources.nowMs,
    used: (id) => uses.record(id),
  });
  const readers = new Readers(sources, Buffer.from(sources.randomBytes(6)).toString('hex'));
  const services: Services = {
    ...access,
    checkWrite,
    encryption: COMMAND_ENCRYPTION,
    readAudit,
    instances: new Instances(engine, readers, tickMs),
    selections: new Selections(access, new EngineGroupClient({ engine, remote: access.remote, tickMs, stopping })),
    settings,
    sources,
    accessRules,
    refresh: (principal) => authenticator.refresh(principal),
    values,
    types: new TypeGuess(),
    version,
  };
  const pathWaits = new PathWaits(services, settings.blockingQueriesMax, stopping);
  const metrics = new ApiMetrics({
    waiters: () => access.waits.count,
    blockingQueries: () => pathWaits.count,
    rollouts: () => activeStates(services),
    belowFloor: () => access.replicas.acceptedBelowFloor,
    certificateExpiries: options.certificateExpiries ?? (() => new Map()),
  });
  const headers = new VersionHeaders(engine, access.map);
  let openapi: string | null = null;
  let streams = 0;
  return {
    pathWaits,
    services,
    settings,
    authenticator,
    lateKeys: new KeyCatchUp(engine),
    sessions: { authenticator, sealer, limit: new SignInLimit(), links: new SignInLinks(), sessionMs: settings.sessionMs },
    people: {
      provider: settings.oidc === null ? null : lazyProvider(settings.oidc, tickMs),
      rules: accessRules,
      issuers,
      sealer,
      sessionMs: settings.sessionMs,
    },
    passwords: new PasswordSignIn(services),
    signIns: new SignInBuffer(engine.nodeId, tickMs),
    joinKeys: [options.sessionSecret, ...(options.acceptedSecrets ?? [])].map(joinKey),
    joinLimit: new SignInLimit(),
    statuses: new StatusFeed(engine, sources.tickMs),
    readers,
    metrics,
    headers,
    logger: options.logger,
    relayed: new Map(),
    stopping,
    takeStream: () => {
      if (streams >= settings.streamsMax)
        throw new ServiceError('too-many-streams', `${streams} event streams are already open on this node`, { retryAfterMs: 5_000 });
      streams += 1;
      let taken = true;
      return () => {
        if (taken) streams -= 1;
        taken = false;
      };
    },
    openapi: () => {
      openapi ??= JSON.stringify(openapiDocument(routes, version));
      return openapi;
    },
  };
}

/** Accepts JSON only and keeps the body's bytes, because idempotency compares their hash. */
function acceptBodies(app: FastifyInstance): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('application/json', { parseAs: 'buffer' }, (request, body, done) => {
    const encoding = request.headers['content-encoding'];
    if (encoding !== undefined && encoding !== 'identity')
      done(new ServiceError('unsupported-media-type', 'send the body without Content-Encoding'));
    else done(null, body);
  });
}

function addRoutes(app: FastifyInstance, api: ApiRuntime, routes: readonly AnyRoute[]): void {
  const methodsOf = new Map<string, Set<string>>();
  for (const route of routes) {
    const methods = methodsOf.get(route.path) ?? new Set<string>();
    methodsOf.set(route.path, methods);
    // HEAD makes no sense for a stream.
    const served = route.method === 'GET' && route.kind !== 'stream' ? ['GET', 'HEAD'] : [route.method];
    for (const method of served) methods.add(method);
    app.route({
      method: served,
      url: route.path,
      config: { right: route.right },
      ...(route.bodyBytesMax === undefined ? {} : { bodyLimit: route.bodyBytesMax(api.settings) }),
      handler: handlerOf(api, route),
    });
  }
  for (const [path, methods] of methodsOf) {
    const allow = [...methods].toSorted().join(', ');
    app.route({
      method: ALL_METHODS.filter((method) => !methods.has(method)),
      url: path,
      config: { right: path.startsWith('/api/') ? 'read' : 'open' },
      handler: (request, reply) => {
        if (request.method === 'OPTIONS') {
          void reply.code(204).header('allow', allow).send();
          return;
        }
        sendProblem(api, request, reply, request.caller, new ServiceError('method-not-allowed', `${path} takes ${allow}`), { allow });
      },
    });
  }
}
