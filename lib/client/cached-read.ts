/** Caches the responses of reads, and returns them while the cluster is down. Only clients with a cache load this. */
import { absencePath, type ResponseCache, type CachedResponse } from './cache.ts';
import { type Deadline, startDeadline } from './deadline.ts';
import { ConfmanError, errorOfResponse, isAbsence } from './errors.ts';
import type { Exchange } from './exchange.ts';
import type { RawResponse } from './http.ts';
import type { Answer, AnswerMeta } from './types.ts';

interface CachedReadDependencies {
  readonly exchange: Exchange;
  readonly cache: ResponseCache;
  readonly path: string;
  /** Reads from the cluster, with retries. */
  readonly read: (deadline: Deadline) => Promise<RawResponse>;
  /** Returns a number that changes whenever a write of this client begins or ends. */
  readonly writes: () => number;
}

export async function cachedRead(dependencies: CachedReadDependencies, deadline: Deadline): Promise<Answer<unknown>> {
  const { exchange, cache, path } = dependencies;
  const { environment, timeouts } = exchange;
  const firstDeadline = startDeadline(environment, Math.min(timeouts.beforeCacheMs, deadline.remainingMs()), deadline.signal);
  try {
    return await readAndCache(dependencies, firstDeadline);
  } catch (error) {
    if (!(error instanceof ConfmanError) || !error.retryable) throw deadline.signal.aborted ? deadline.error(error) : error;
    const cached = (await cache.load(path)) ?? (await cache.load(absencePath(path)));
    if (cached === null) return await readAndCache(dependencies, deadline);
    const meta = metaOfCached(cached, environment.now());
    exchange.notify({ type: 'from-cache', path, ageMs: meta.ageMs, code: error.code });
    if (cached.path === absencePath(path)) throw errorOfResponse(404, cached.body, {});
    return { data: JSON.parse(cached.body), meta };
  } finally {
    firstDeadline.close();
  }
}

async function readAndCache(
  { exchange: { environment }, cache, path, read, writes }: CachedReadDependencies,
  deadline: Deadline,
): Promise<RawResponse> {
  const writesBefore = writes();
  const response = await read(deadline).catch(async (error: unknown) => {
    if (!isAbsence(error)) throw error;
    if ((await cache.load(path)) !== null) await cache.drop(path, (one) => one === path);
    const absence = { path: absencePath(path), body: JSON.stringify(error.problem), token: error.token };
    if (writes() === writesBefore) await cache.store({ ...absence, version: null, etag: null, atMs: environment.now() });
    throw error;
  });
  const { status, version, token, etag } = response.meta;
  // A response that was read during a write may be older than the write, and must not be cached after it.
  if (status === 200 && writes() === writesBefore)
    await cache.store({ path, body: response.body, version, token, etag, atMs: environment.now() });
  return response;
}

function metaOfCached(cached: CachedResponse, nowMs: number): AnswerMeta {
  const ageMs = Math.max(0, nowMs - cached.atMs);
  return {
    status: 200,
    version: cached.version,
    token: cached.token,
    consistency: null,
    replicas: [],
    etag: cached.etag,
    requestId: null,
    endpoint: null,
    attempts: 1,
    replayed: false,
    fromCache: true,
    ageMs,
  };
}
