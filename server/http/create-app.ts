/** The Fastify application that serves a table of routes. */
import type { IncomingMessage } from 'node:http';
import Fastify, { type FastifyBaseLogger, type FastifyInstance, LogController } from 'fastify';
import { withNamesInPath } from '../../lib/contract/api-paths.ts';
import { ServiceError } from '../services/errors.ts';
import { authenticateRequest } from './authenticate-request.ts';
import { handleClientError } from './client-error.ts';
import { handlerOf } from './dispatch.ts';
import { HTTP_SERVER_OPTIONS, SMALL_BODY_BYTES_MAX, URL_BYTES_MAX } from './limits.ts';
import { parseQueryString } from './query-string.ts';
import { relayHandler } from './relay.ts';
import { requestIdOf } from './request-context.ts';
import { requireLevel } from './require-level.ts';
import { sendProblem } from './respond.ts';
import type { ApiRoute } from './route.ts';
import type { ApiRuntime } from './runtime.ts';
import { limitUnfinishedBodies } from './unfinished-bodies.ts';

const ALL_METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'] as const;

/** @param targetOf returns the path and query by which a request is routed */
export function createApp<A extends ApiRuntime>(
  api: A,
  routes: readonly ApiRoute<A>[],
  targetOf: (request: IncomingMessage) => string,
  logger: FastifyBaseLogger,
): FastifyInstance {
  const app = Fastify({
    loggerInstance: logger,
    logController: new LogController({ disableRequestLogging: true }),
    // Requests are not logged, and errors are logged here with the request's id, so a logger per request would only cost time.
    childLoggerFactory: (parent) => parent,
    trustProxy: api.settings.trustedProxies.length > 0 && [...api.settings.trustedProxies],
    genReqId: requestIdOf,
    bodyLimit: SMALL_BODY_BYTES_MAX,
    http: HTTP_SERVER_OPTIONS,
    clientErrorHandler: handleClientError,
    requestTimeout: HTTP_SERVER_OPTIONS.requestTimeout,
    keepAliveTimeout: HTTP_SERVER_OPTIONS.keepAliveTimeout,
    exposeHeadRoutes: false,
    rewriteUrl: (request) => withNamesInPath(targetOf(request)),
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
  app.addHook('onRequest', requireLevel(api));
  app.addHook('preParsing', limitUnfinishedBodies());
  app.setErrorHandler((error, request, reply) => {
    sendProblem(api, request, reply, request.caller, error);
  });
  app.setNotFoundHandler((request, reply) => {
    sendProblem(api, request, reply, request.caller, new ServiceError('not-found', notFoundDetail(request.raw.url ?? '')));
  });
  addRoutes(app, api, routes);
  return app;
}

/** Says that a path does not exist. If a name seems to contain an unencoded slash, it also says how to write that. */
function notFoundDetail(url: string): string {
  const hasSlashInName = /^\/api\/v1\/(?:namespaces|cluster\/routes)\/[^?]*\//.test(url);
  const hint =
    'a name is one segment of the address, with %2F for its slashes; or with ~ in its place and the name in the query: /api/v1/namespaces/~/config/~?namespace=shop/prod&key=db/url';
  return `there is no such resource${hasSlashInName ? `: ${hint}` : ''}`;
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

function addRoutes<A extends ApiRuntime>(app: FastifyInstance, api: A, routes: readonly ApiRoute<A>[]): void {
  const methodsByPath = new Map<string, Set<string>>();
  for (const route of routes) {
    const methods = methodsByPath.get(route.path) ?? new Set<string>();
    methodsByPath.set(route.path, methods);
    // HEAD makes no sense for a stream.
    const servedMethods = route.method === 'GET' && route.kind !== 'stream' ? ['GET', 'HEAD'] : [route.method];
    for (const method of servedMethods) methods.add(method);
    app.route({
      method: servedMethods,
      url: route.path,
      config: { id: route.id, right: route.right },
      ...(route.bodyBytesMax === undefined ? {} : { bodyLimit: route.bodyBytesMax(api.settings) }),
      handler: handlerOf(api, route),
    });
  }
  for (const [path, methods] of methodsByPath) {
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
