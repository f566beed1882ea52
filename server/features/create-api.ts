/**
 * The REST API as one Fastify application. It does not listen: the node's own HTTP server routes requests into it, and the Next.js
 * catch-all route calls it through `inject()`. `ready()` starts its background tasks, and `close()` ends all streams and waits.
 */
import { setMaxListeners } from 'node:events';
import type { FastifyBaseLogger, FastifyInstance } from 'fastify';
import { onAbort } from '../../lib/kernel/on-abort.ts';
import { Authenticator } from '../auth/authenticate.ts';
import { joinKey } from '../auth/join-proof.ts';
import { KeyTable } from '../auth/key-table.ts';
import { Passwords } from '../auth/passwords.ts';
import { People } from '../auth/people.ts';
import { lazyProvider } from '../auth/lazy-provider.ts';
import { RuleTable } from '../auth/rule-table.ts';
import { TrustedIssuers } from '../auth/trusted-issuers.ts';
import { WorkloadTokens } from '../auth/workload-tokens.ts';
import { KeyUsage } from '../auth/key-usage.ts';
import { SessionSealer, sessionLineages } from '../auth/session-cookie.ts';
import { SignInLimit } from '../auth/sign-in-limit.ts';
import { SignInBuffer } from '../auth/sign-in-buffer.ts';
import type { Engine } from '../engine/types.ts';
import { ApiMetrics } from '../libraries/metrics/api-metrics.ts';
import { createRouting } from '../services/routing/routing.ts';
import { SYSTEM_SOURCES, type Sources } from '../services/settings.ts';
import { CLUSTER_GROUP } from '../services/routing/placement.ts';
import { ServiceError } from '../services/errors.ts';
import { clusterIdOf } from './identity/session.ts';
import { startJobs } from './jobs.ts';
import { PathWaits } from '../services/streams/path-waits.ts';
import { Dispatcher } from '../services/streams/dispatcher.ts';
import { Subscribers } from '../services/streams/subscribers.ts';
import { StatusFeed } from '../services/streams/status-feed.ts';
import { SignInAudit } from './identity/sign-in-audit.ts';
import { recordKeyUsage } from './identity/record-key-usage.ts';
import { TypeGuess } from '../services/values/type-guess.ts';
import { type ValueThread, ValueValidator } from '../services/values/validator.ts';
import { addConsulRoutes } from './consul/routes.ts';
import { consulTarget } from './consul/target.ts';
import { AUTHENTICATE_METHOD, LateCredentials } from '../services/late-credentials.ts';
import { LevelGate } from '../services/level-gate.ts';
import { openapiDocument } from './api-reference/openapi.ts';
import type { AnyRoute } from '../http/route.ts';
import { routeTable, type FeatureRuntime } from './route-table.ts';
import type { ApiSettings, ApiRuntime, NodeMethod } from '../http/runtime.ts';
import { StaleConnections } from '../http/stale-connections.ts';
import { WriteBatches } from '../http/write-batches.ts';
import { VersionHeaders } from '../http/version-headers.ts';
import { SignInLinks } from '../auth/sign-in-links.ts';
import { PasswordSignIn } from './identity/password-sign-in.ts';
import { Instances, CENSUS_METHOD } from './rollouts/instances.ts';
import { jsonMethod } from '../services/routing/node-call.ts';
import { OfferWatch } from './rollouts/offer-watch.ts';
import { OutageWatch } from './rollouts/outage-watch.ts';
import { RestartNode } from './rollouts/permits/node.ts';
import { RETURNS_METHOD, isReturning, localReturns } from './rollouts/returns.ts';
import { Selections } from './rollouts/selections.ts';
import { activeStates } from './rollouts/status.ts';
import { valueGate } from './restricted/gate.ts';
import { ReadAudit } from './restricted/read-audit.ts';
import { WebhookHealth } from './webhooks/health.ts';
import { checkWrite } from './write-checks.ts';
import { COMMAND_ENCRYPTION } from './encryption/encrypt-command.ts';
import { createApp } from '../http/create-app.ts';
import type { RolloutServices } from './rollouts/runtime.ts';
import { stagedPublisher } from './rollouts/control.ts';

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
  /** Parameters of new password hashes. For tests. */
  readonly passwordCost?: string | undefined;
  /** Thread that validates large values; null validates them on this one. */
  readonly valueThread?: ValueThread | null | undefined;
  /** Whether to run the cluster's background jobs while this node leads it. Only one thread of a node may do so. */
  readonly runsJobs?: boolean | undefined;
}

/** Interval at which uses of API keys and sign-ins are written to the state. */
const FLUSH_MS = 60_000;

/** Creates the API of one node. */
export function createApi(options: ApiOptions): FastifyInstance {
  const { engine } = options;
  const routes = routeTable(engine.lab !== null);
  const [stop, close] = [new AbortController(), new AbortController()];
  // Every pending request of a background job listens to it.
  setMaxListeners(0, stop.signal);
  const keyUsage = new KeyUsage((options.sources ?? SYSTEM_SOURCES).wallMs, (options.sources ?? SYSTEM_SOURCES).monotonicMs);
  const readAudit = new ReadAudit(engine, (options.sources ?? SYSTEM_SOURCES).monotonicMs);
  const api = runtimeOf(options, routes, keyUsage, readAudit, { stopping: stop.signal, closing: close.signal });
  const app = createApp(api, routes, consulTarget, options.logger);
  addConsulRoutes(app, api);

  let jobs: ReturnType<typeof startJobs> | null = null;
  const signInAudit = new SignInAudit(engine, api.signIns, (options.sources ?? SYSTEM_SOURCES).randomBytes);
  let flushTimer: NodeJS.Timeout | null = null;
  const stopServing = (): void => {
    if (flushTimer !== null) clearInterval(flushTimer);
    stop.abort();
    jobs?.stop();
  };
  app.addHook('onReady', (done) => {
    flushTimer = setInterval(() => {
      void recordKeyUsage(engine, keyUsage);
      void signInAudit.flush();
      void readAudit.flush();
    }, FLUSH_MS);
    flushTimer.unref();
    if (options.runsJobs === true)
      jobs = startJobs(api.services, options.logger, stop.signal, api.settings.allowedOrigins[0] ?? api.settings.advertiseUrl);
    onAbort(engine.abandoned, stopServing);
    done();
  });
  app.addHook('preClose', (done) => {
    stopServing();
    close.abort();
    api.services.waits.stop();
    done();
  });
  app.addHook('onClose', async () => {
    await readAudit.flush();
    await api.services.values.close();
  });
  return app;
}

function runtimeOf(
  options: ApiOptions,
  routes: readonly AnyRoute[],
  keyUsage: KeyUsage,
  readAudit: ReadAudit,
  { stopping, closing }: Pick<ApiRuntime, 'stopping' | 'closing'>,
): FeatureRuntime {
  const { engine, settings, version } = options;
  const sources = options.sources ?? SYSTEM_SOURCES;
  const { monotonicMs } = sources;
  const routing = createRouting(engine, settings, monotonicMs, valueGate(readAudit), sources);
  const sealer = new SessionSealer(options.sessionSecret, sources.randomBytes, () => sessionLineages(engine), options.acceptedSecrets);
  const issuers = issuersOf(options, monotonicMs);
  const accessRules = new RuleTable(engine, () => routing.rules.epoch(), settings.localUsers);
  const keys = new KeyTable(engine);
  const authenticator = new Authenticator({
    keys,
    people: new People(engine, sources.wallMs),
    rules: accessRules,
    tokens: new WorkloadTokens({
      issuers,
      wallMs: sources.wallMs,
      monotonicMs,
      refused: (refusal) => options.logger.warn(refusal, 'token-refused'),
    }),
    sealer,
    clusterId: () => clusterIdOf({ engine }),
    applied: () => routing.replicas.position(CLUSTER_GROUP),
    wallMs: sources.wallMs,
    used: (id) => keyUsage.record(id),
  });
  const readers = new Subscribers(sources, Buffer.from(sources.randomBytes(6)).toString('hex'));
  const dispatcher = new Dispatcher(routing, stopping);
  const selections = new Selections(routing, routing.groupClient(stopping));
  const instances = new Instances(engine, readers, monotonicMs);
  const restarts = new RestartNode({ ...routing, sources, instances }, settings.streamsMax, stopping, (paths) => readers.touch(paths));
  const services: RolloutServices = {
    ...routing,
    checkWrite,
    writeWarnings: async (write) => restarts.writeWarnings(services, write),
    isReturning: async (rollback) => isReturning(services, stopping, rollback),
    encryption: COMMAND_ENCRYPTION,
    readAudit,
    instances,
    restarts,
    dispatcher,
    selections,
    outages: new OutageWatch({ engine, sources, instances, selections }),
    offerWatch: new OfferWatch(routing, dispatcher, selections, routing.groupClient(stopping)),
    settings,
    sources,
    accessRules,
    refresh: (principal) => authenticator.refresh(principal),
    lateCredentials: new LateCredentials(routing, authenticator),
    levelGate: new LevelGate({ engine, sources, version, isSeeded: () => keys.first().row !== null }),
    values: new ValueValidator(options.valueThread ?? null),
    types: new TypeGuess(),
    version,
  };
  const pathWaits = new PathWaits(dispatcher, settings.blockingQueriesMax, monotonicMs);
  const webhooks = new WebhookHealth(engine, monotonicMs);
  let openapi: string | null = null;
  return {
    pathWaits,
    services,
    settings,
    authenticator,
    sessions: { authenticator, sealer, limit: new SignInLimit(), links: new SignInLinks(), sessionMs: settings.sessionMs },
    people: {
      provider: settings.oidc === null ? null : lazyProvider(settings.oidc, monotonicMs),
      rules: accessRules,
      issuers,
      sealer,
      sessionMs: settings.sessionMs,
    },
    passwords: new PasswordSignIn(services, new Passwords(options.passwordCost)),
    signIns: new SignInBuffer(engine.nodeId, monotonicMs),
    joinKeys: [options.sessionSecret, ...(options.acceptedSecrets ?? [])].map(joinKey),
    joinLimit: new SignInLimit(),
    statuses: new StatusFeed(engine, sources.monotonicMs, () => webhooks.warnings()),
    readers,
    metrics: metricsOf(services, pathWaits, webhooks),
    headers: new VersionHeaders(engine, routing.map),
    writeBatches: new WriteBatches(),
    staleConnections: new StaleConnections(engine, monotonicMs),
    logger: options.logger,
    relayed: new Map(),
    nodeMethods: nodeMethodsOf(services),
    rollouts: stagedPublisher(services),
    stopping,
    closing,
    takeStream: streamLimit(settings.streamsMax),
    openapi: () => {
      openapi ??= JSON.stringify(openapiDocument(routes, version));
      return openapi;
    },
  };
}

function issuersOf({ settings, logger }: ApiOptions, monotonicMs: Sources['monotonicMs']): TrustedIssuers {
  return new TrustedIssuers({
    file: settings.trustedIssuersFile,
    clientId: settings.oidc?.clientId ?? null,
    monotonicMs,
    failed: (error) => logger.error({ err: error, file: settings.trustedIssuersFile }, 'trusted-issuers-not-read'),
  });
}

function nodeMethodsOf(services: RolloutServices): ApiRuntime['nodeMethods'] {
  const { instances, lateCredentials, restarts } = services;
  return new Map<string, NodeMethod>([
    [CENSUS_METHOD, jsonMethod(instances.respond.bind(instances))],
    [AUTHENTICATE_METHOD, (body) => lateCredentials.respond(body)],
    [RETURNS_METHOD, jsonMethod((rollback) => localReturns(services, rollback))],
    ...Object.entries(restarts.methods).map(([name, respond]) => [name, jsonMethod(respond)] as const),
  ]);
}

function metricsOf(services: RolloutServices, pathWaits: PathWaits, webhooks: WebhookHealth): ApiMetrics {
  return new ApiMetrics({
    waiters: () => services.waits.count,
    blockingQueries: () => pathWaits.count,
    rollouts: () => activeStates(services),
    restarts: () => services.restarts.totals(),
    webhooks: () => webhooks.metrics(),
    readCache: () => services.replicas.cacheUsage(),
    belowFloor: () => services.replicas.acceptedBelowFloor,
  });
}

function streamLimit(streamsMax: number): ApiRuntime['takeStream'] {
  let streams = 0;
  return () => {
    if (streams >= streamsMax)
      throw new ServiceError('too-many-streams', `${streams} event streams are already open on this node`, { retryAfterMs: 5_000 });
    streams += 1;
    let isOpen = true;
    return () => {
      if (isOpen) streams -= 1;
      isOpen = false;
    };
  };
}
