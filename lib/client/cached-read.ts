/** Caches the responses of reads, and returns them while the cluster is down. Only clients with a cache load this. */
import { absencePath, type AnswerCache, type KeptAnswer } from './cache.ts';
import { type Deadline, startDeadline } from './deadline.ts';
import { ConfmanError, errorOfAnswer, isAbsence } from './errors.ts';
import type { Exchange } from './exchange.ts';
import type { RawAnswer } from './http.ts';
import type { Answer, AnswerMeta } from './types.ts';

interface CachedRead {
  readonly exchange: Exchange;
  readonly cache: AnswerCache;
  readonly path: string;
  /** Reads from the cluster, with retries. */
  readonly read: (deadline: Deadline) => Promise<RawAnswer>;
  /** Returns a number that changes whenever a write of this client begins or ends. */
  readonly writes: () => number;
}

export async function cachedRead(parts: CachedRead, deadline: Deadline): Promise<Answer<unknown>> {
  const { exchange, cache, path } = parts;
  const { environment, timeouts } = exchange;
  const first = startDeadline(environment, Math.min(timeouts.beforeCacheMs, deadline.remainingMs()), deadline.signal);
  try {
    return await readAndKeep(parts, first);
  } catch (error) {
    if (!(error instanceof ConfmanError) || !error.retryable) throw deadline.signal.aborted ? deadline.error(error) : error;
    const kept = (await cache.load(path)) ?? (await cache.load(absencePath(path)));
    if (kept === null) return await readAndKeep(parts, deadline);
    const meta = metaOfKept(kept, environment.now());
    exchange.notify({ type: 'from-cache', path, ageMs: meta.ageMs, code: error.code });
    if (kept.path === absencePath(path)) throw errorOfAnswer(404, kept.body, {});
    return { data: JSON.parse(kept.body), meta };
  } finally {
    first.close();
  }
}

async function readAndKeep({ exchange: { environment }, cache, path, read, writes }: CachedRead, deadline: Deadline): Promise<RawAnswer> {
  const writesBefore = writes();
  const answer = await read(deadline).catch(async (error: unknown) => {
    if (!isAbsence(error)) throw error;
    if ((await cache.load(path)) !== null) await cache.drop(path, (one) => one === path);
    const absence = { path: absencePath(path), body: JSON.stringify(error.problem), token: error.token };
    if (writes() === writesBefore) await cache.store({ ...absence, version: null, etag: null, atMs: environment.now() });
    throw error;
  });
  const { status, version, token, etag } = answer.meta;
  // A response that was read during a write may be older than the write, and must not be cached after it.
  if (status === 200 && writes() === writesBefore)
    await cache.store({ path, body: answer.body, version, token, etag, atMs: environment.now() });
  return answer;
}

function metaOfKept(kept: KeptAnswer, nowMs: number): AnswerMeta {
  const ageMs = Math.max(0, nowMs - kept.atMs);
  return {
    status: 200,
    version: kept.version,
    token: kept.token,
    consistency: null,
    replicas: [],
    etag: kept.etag,
    requestId: null,
    endpoint: null,
    attempts: 1,
    replayed: false,
    fromCache: true,
    ageMs,
  };
}
