import type { DehydratedState, QueryClient } from '@tanstack/react-query';
import type { AnswerMeta } from '../../../lib/client/types.ts';
import { type Token, TokenError, parseToken } from '../../../lib/contract/token.ts';

interface PagedResponse {
  readonly pages: readonly { readonly meta: AnswerMeta }[];
}

/** Metadata of a cached response. */
export interface ShownMeta extends AnswerMeta {
  /** Later writes of this browser have been added to the response. */
  readonly withOwnWrites?: true;
}

const ownWrites = new WeakMap<QueryClient, Map<string, string>>();

/** Returns, by namespace, the token of the last write of this browser that the cache has been updated for. */
export function ownWritesOf(cache: QueryClient): Map<string, string> {
  const writes = ownWrites.get(cache) ?? new Map<string, string>();
  ownWrites.set(cache, writes);
  return writes;
}

export function metaOf(data: unknown): ShownMeta | undefined {
  if (typeof data !== 'object' || data === null) return undefined;
  return 'meta' in data
    ? (data as { readonly meta: AnswerMeta }).meta
    : 'pages' in data
      ? (data as PagedResponse).pages[0]?.meta
      : undefined;
}

/** Returns the token of the state from which a cached response was read; null if it has none. */
function tokenOf(data: unknown): Token | null {
  const meta = metaOf(data);
  if (meta?.token === null || meta?.token === undefined) return null;
  try {
    return parseToken(meta.token);
  } catch (error) {
    if (error instanceof TokenError) return null;
    throw error;
  }
}

/** Whether `a` was read from a later state than `b` in some group, and from an earlier one in none. */
export function isNewer(a: unknown, b: unknown): boolean {
  const [left, right] = [tokenOf(a), tokenOf(b)];
  if (left === null || right === null) return false;
  let newer = false;
  for (const element of left) {
    const other = right.find(({ group, history }) => group === element.group && history === element.history);
    if (other === undefined) continue;
    if (element.index < other.index) return false;
    if (element.index > other.index) newer = true;
  }
  return newer;
}

/** Whether a response was read from an earlier state than a token names, in some group. */
export function isOlder(data: unknown, token: string): boolean {
  const [read, target] = [tokenOf(data), parseToken(token)];
  return target.some(({ group, history, index }) =>
    read?.some((element) => element.group === group && element.history === history && element.index < index),
  );
}

/** Whether a response is at least as new as `required`, which is one element of a token. */
export function reachesVersion(data: unknown, required: string): boolean {
  const [token, target] = [tokenOf(data), parseToken(required)];
  return token !== null && target.every(({ group, index }) => token.some((element) => element.group === group && element.index >= index));
}

/** Whether a response is known to be older than the version of a write. */
export function precedesVersion(data: unknown, version: string | undefined): boolean {
  const [token, target] = [tokenOf(data), version === undefined ? [] : parseToken(version)];
  return target.some(({ group, index }) => token?.some((element) => element.group === group && element.index < index));
}

/**
 * Removes from a server render everything that the browser's cache has in a later version or that precedes a write of this browser, and
 * marks the rest as read now. This compares versions, because the clocks of the two machines may differ.
 */
export function onlyNewer(state: DehydratedState, cache: QueryClient, nowMs = Date.now()): DehydratedState {
  const writes = [...ownWritesOf(cache).values()];
  const queries = state.queries
    .filter((query) => !writes.some((token) => isOlder(query.state.data, token)))
    .filter((query) => !isNewer(cache.getQueryData(query.queryKey), query.state.data))
    .map((query) => {
      const cachedAt = cache.getQueryState(query.queryKey)?.dataUpdatedAt ?? 0;
      return { ...query, dehydratedAt: nowMs, state: { ...query.state, dataUpdatedAt: Math.max(nowMs, cachedAt + 1) } };
    });
  return { ...state, queries };
}
