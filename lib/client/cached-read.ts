/** Caches the responses of reads, and returns them while the cluster is down. */
import { formatToken } from '../contract/token.ts';
import { absencePath, cacheNotice, type ResponseCache, type CachedResponse } from './cache.ts';
import type { Deadline } from './transport/deadline.ts';
import { ConfmanError, errorOfResponse, isAbsence } from './errors.ts';
import type { Exchange } from './transport/exchange.ts';
import type { RawResponse } from './transport/http.ts';
import { type ReadRequest, acceptsCached, requiredToken } from './transport/request.ts';
import { checkToken, isBehind, satisfies, versionOf } from './token-check.ts';
import type { Answer, AnswerMeta } from './types.ts';
import { notBehindViews } from './view/open-states.ts';

interface CachedReadDependencies {
  readonly exchange: Exchange;
  readonly cache: ResponseCache;
  readonly request: ReadRequest;
  /** Reads from the cluster, with retries. */
  readonly read: (deadline: Deadline, savedAfterMs?: number) => Promise<RawResponse>;
  /** Returns a number that changes whenever a write of this client begins or ends. */
  readonly writes: () => number;
}

export async function cachedRead(dependencies: CachedReadDependencies, deadline: Deadline): Promise<Answer<unknown>> {
  const { exchange, request } = dependencies;
  const { channel, environment, timeouts } = exchange;
  if (!acceptsCached(request.options) || (await savedResponse(dependencies)) === null) return readAndCache(dependencies, deadline);
  // It does not follow the call's deadline, whose expiry would count as an abort and prevent the fallback.
  const firstDeadline = channel.deadline({ totalMs: deadline.remainingMs(), silenceMs: timeouts.beforeCacheMs }, request.options.signal);
  try {
    return await readAndCache(dependencies, firstDeadline, timeouts.beforeCacheMs);
  } catch (error) {
    if (!(error instanceof ConfmanError) || !error.retryable) throw error;
    const cached = await usableResponse(dependencies);
    if (cached === null) return await readAndCache(dependencies, deadline);
    const meta = metaOfCached(cached, environment.now());
    exchange.notify(cacheNotice(request.path, meta.ageMs, error));
    if (cached.path === absencePath(request.path)) throw errorOfResponse(404, cached.body, {});
    return { data: JSON.parse(cached.body), meta };
  } finally {
    firstDeadline.close();
  }
}

async function savedResponse({ cache, request: { path } }: CachedReadDependencies): Promise<CachedResponse | null> {
  return (await cache.load(path)) ?? cache.load(absencePath(path));
}

/** Returns the saved response, unless it may be older than the read's token or than an open view. */
async function usableResponse(dependencies: CachedReadDependencies): Promise<CachedResponse | null> {
  const { exchange, request } = dependencies;
  const saved = await savedResponse(dependencies);
  const cached = saved === null ? null : notBehindViews(saved, request, exchange.openStates);
  if (cached === null) return null;
  const state = [...versionOf(cached.token), ...versionOf(cached.satisfies)];
  return checkToken(state, requiredToken(request.options, exchange.session)) === 'satisfied' ? cached : null;
}

async function readAndCache(dependencies: CachedReadDependencies, deadline: Deadline, savedAfterMs?: number): Promise<RawResponse> {
  const { exchange, cache, request, read, writes } = dependencies;
  const { path, options } = request;
  const writesBefore = writes();
  const required = requiredToken(options, exchange.session);
  const save = async (response: Omit<CachedResponse, 'atMs'>): Promise<void> => {
    const saved = await savedResponse(dependencies);
    // A read that cannot use the cache only keeps it from falling behind.
    if (saved === null && !acceptsCached(options)) return;
    if (saved !== null && isBehind(response.token, saved.token) && satisfies(saved.token, versionOf(response.token))) return;
    if (saved !== null && saved.path !== response.path) await cache.drop(saved.path, (one) => one === saved.path);
    // A history that the cluster has refused meanwhile was not part of the last attempt.
    const honoured = required.filter(({ history }) => exchange.session.required.some((one) => one.history === history));
    const proof = checkToken(versionOf(response.token), honoured) === 'unknown' ? { satisfies: formatToken(honoured) } : {};
    // A response that was read during a write may be older than the write, and must not be cached after it.
    if (writes() === writesBefore) await cache.store({ ...response, ...proof, atMs: exchange.environment.now() });
  };
  const response = await read(deadline, savedAfterMs).catch(async (error: unknown) => {
    if (!isAbsence(error)) throw error;
    // Without the id of its request, an unchanged response has the same body.
    const body = JSON.stringify({ ...error.problem, instance: undefined });
    await save({ path: absencePath(path), body, token: error.token, version: null, etag: null });
    throw error;
  });
  const { status, version, token, etag } = response.meta;
  if (status === 200) await save({ path, body: response.body, version, token, etag });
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
