import type { FastifyInstance } from 'fastify';
import type pino from 'pino';
import type { NodeSettings } from '../libraries/config/node-settings.ts';
import type { Engine } from '../engine/types.ts';
import { hashSecret } from '../auth/secret.ts';
import { createApi } from '../features/create-api.ts';
import type { ApiSettings } from '../http/runtime.ts';
import { connectionsWithin, openFilesMax, streamsWithin } from './open-files.ts';
import { ETCD_BATCH_BYTES_MAX } from '../../lib/contract/batch-limits.ts';

const SESSION_MS = 12 * 3600 * 1000;
/** The thread that does not serve the public API reads little, and gets this share of `read-cache-size`. */
const SIDE_CACHE_SHARE = 1 / 16;

function apiSettings(settings: NodeSettings, isMainThread: boolean): ApiSettings {
  const isPublic = isMainThread !== (settings.web && settings.apiDoor === 'next');
  return {
    defaultConsistency: settings.defaultConsistency,
    valueBytesMax: settings.valueBytesMax,
    logBytesMax: settings.log.some((url) => url.startsWith('etcd')) ? ETCD_BATCH_BYTES_MAX : undefined,
    strictNamespaces: settings.strictNamespaces,
    waitersMax: settings.waitersMax,
    readCacheBytes: Math.floor(settings.readCacheBytes * (isPublic ? 1 : SIDE_CACHE_SHARE)),
    blockingQueriesMax: settings.blockingQueriesMax,
    readyLagEntriesMax: settings.readyLagEntriesMax,
    staleMsMax: settings.staleMsMax,
    writeDeadlineMs: settings.writeDeadlineMs,
    streamsMax: streamsWithin(connectionsWithin(openFilesMax())),
    advertiseUrl: settings.advertiseUrl,
    allowedOrigins: settings.publicUrls,
    trustedIssuersFile: settings.trustedIssuersFile,
    oidc: settings.oidc,
    localUsers: settings.localUsers,
    trustedProxies: settings.trustedProxies,
    webhookAllow: settings.webhookAllow,
    webhookProxy: settings.webhookProxy,
    prometheus: settings.prometheus,
    firstKeyHash: settings.adminKey === null ? undefined : hashSecret(settings.adminKey),
    sessionMs: SESSION_MS,
  };
}

/**
 * Creates the API of this node over an engine client of the calling thread. The main thread and the web thread both use it.
 *
 * @param runsJobs whether this thread drives the cluster's moves; true in only one thread of a node
 */
export function nodeApi(
  engine: Engine,
  settings: NodeSettings,
  secret: string,
  version: string,
  logger: pino.Logger,
  runsJobs: boolean,
): FastifyInstance {
  return createApi({
    engine,
    settings: apiSettings(settings, runsJobs),
    sessionSecret: secret,
    acceptedSecrets: settings.acceptedSecrets,
    logger,
    version,
    runsJobs,
    valueThread: { url: new URL('./value-thread.mjs', import.meta.url) },
  });
}
