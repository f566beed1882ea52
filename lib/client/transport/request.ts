/** Describes a call before it is sent: what is requested, and how it may be repeated. */
import type { Session } from '../session.ts';
import { type Token, formatToken, mergeTokens, parseToken, TokenError } from '../../contract/token.ts';
import { ConfmanError } from '../errors.ts';
import type { CallOptions, ConditionalWriteOptions, ReadOptions } from '../types.ts';
import { waitWithin } from './write-outcome.ts';

export interface ReadRequest {
  readonly kind: 'read';
  /** HTTP method. A POST changes nothing either. */
  readonly method: 'GET' | 'HEAD' | 'POST';
  /** Path and query. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly body?: unknown;
  /** `savedAfterMs`: the read fails after this time without progress, because saved values stand in. */
  readonly options: ReadOptions & { readonly savedAfterMs?: number | undefined };
  /** Whether a cached response may be returned while the cluster is down. */
  readonly cacheable?: boolean | undefined;
  /** The present entries that a cacheable read returns: one key, or a list. */
  readonly entries?: { readonly namespace: string; readonly key?: string; readonly prefix?: string | undefined } | undefined;
  /**
   * Time limit of one attempt until its headers arrive, not counting the time that a node waits for a version. The default comes from the
   * client's retry policy.
   */
  readonly attemptMs?: number | undefined;
}

export interface WriteRequest {
  readonly kind: 'write';
  readonly method: 'PUT' | 'POST' | 'DELETE';
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly body?: unknown;
  /** Options of the write; `ifMatch` and `ifNoneMatch` only where the route accepts them. */
  readonly options: ConditionalWriteOptions;
  /**
   * How the request may be repeated. `key`: with its idempotency key, which the server remembers for this route. `hedged`: the same, and
   * also concurrently, because a replay has the whole response, unlike that of a new secret. `always`: sending it twice has the effect of
   * sending it once. `never`: there is one attempt.
   */
  readonly repeatable: 'key' | 'hedged' | 'always' | 'never';
  /** What the write may change. Cached responses for it are dropped, and views of the namespace are awaited. */
  readonly changes?: WriteScope | undefined;
  /** Time for which a healthy node may work on the request. A hedge before its end would only repeat that work. */
  readonly workMs?: number | undefined;
  /** Whether the node keeps the request open, so that it must not take a connection from other requests. */
  readonly lasting?: boolean | undefined;
}

export interface WriteScope {
  readonly namespace: string;
  /** Keys that may change; by default all. */
  readonly keys?: readonly string[] | undefined;
}

export type Request = ReadRequest | WriteRequest;

/** Names a field that every response of the type `T` has. See `attemptOnce`. */
export interface Expecting<T = Record<string, unknown>> {
  readonly expects: { [K in keyof T & string]: Pick<T, K> extends Required<Pick<T, K>> ? K : never }[keyof T & string];
}

/** Returns the query string of the parameters that have a value, with its `?`; empty if none has. */
export function query(parameters: Readonly<Record<string, string | number | boolean | undefined>>): string {
  const pairs = Object.entries(parameters).filter(([, value]) => value !== undefined);
  return pairs.length === 0 ? '' : `?${new URLSearchParams(pairs.map(([name, value]) => [name, String(value)])).toString()}`;
}

export const isDryRun = ({ path }: WriteRequest): boolean => /[?&]dryRun=true/.test(path);

/** Whether the caller has asked for what one node has. */
export const acceptsStale = ({ node, consistency }: ReadOptions): boolean => node !== undefined || consistency === 'eventual';

/** Whether a read makes no demand that a cached response would break. */
export function acceptsCached({ consistency, minVersion, node }: ReadOptions): boolean {
  return consistency !== 'linearizable' && minVersion === undefined && node === undefined;
}

/** Returns the versions that a saved state has to include before it may stand in for the cluster. */
export function requiredToken(options: ReadOptions, session: Session): Token {
  return options.session === false || options.consistency === 'eventual' ? [] : session.required;
}

/** Returns the token that a read demands, merged from the caller's and the session's; null if neither demands one. */
export function demandedToken(options: ReadOptions, session: Session): string | null {
  const sessionToken = options.session === false ? [] : session.token;
  if (options.minVersion === undefined) return sessionToken.length === 0 ? null : formatToken(sessionToken);
  try {
    return formatToken(mergeTokens(parseToken(options.minVersion), sessionToken));
  } catch (error) {
    if (!(error instanceof TokenError)) throw error;
    throw new ConfmanError('invalid-options', `minVersion: ${error.message}`, { cause: error });
  }
}

/** Returns the headers of one attempt, with the session's token at the time of the call. */
export function headersOf(request: Request, session: Session, idempotencyKey: string | null, remainingMs: number): Record<string, string> {
  const requestedMs = request.options.maxWaitMs;
  const maxWaitMs = request.kind === 'write' ? waitWithin(remainingMs, requestedMs) : requestedMs;
  const headers: Record<string, string> = {
    accept: 'application/json',
    ...request.headers,
    ...commonHeaders({ ...request.options, maxWaitMs }),
  };
  if (request.body !== undefined) headers['content-type'] = 'application/json';
  if (request.kind === 'read') {
    const { consistency, onTimeout, restricted } = request.options;
    const token = demandedToken(request.options, session);
    if (token !== null) headers['x-confman-min-version'] = token;
    if (consistency !== undefined) headers['x-confman-consistency'] = consistency;
    if (restricted !== undefined) headers['x-confman-restricted'] = restricted;
    if (onTimeout !== undefined) headers['x-confman-on-timeout'] = onTimeout;
    return headers;
  }
  if (idempotencyKey !== null) headers['idempotency-key'] = idempotencyKey;
  const { ifMatch, ifNoneMatch, minVersion } = request.options;
  if (minVersion !== undefined) headers['x-confman-min-version'] = minVersion;
  if (ifMatch !== undefined) headers['if-match'] = /^".*"$/.test(ifMatch) ? ifMatch : `"${ifMatch}"`;
  if (ifNoneMatch !== undefined) headers['if-none-match'] = ifNoneMatch;
  if (session.clock !== null) headers['x-confman-clock'] = session.clock;
  return headers;
}

function commonHeaders(options: CallOptions): Record<string, string> {
  const headers: Record<string, string> = {};
  if (options.maxWaitMs !== undefined) headers['x-confman-max-wait'] = `${Math.round(options.maxWaitMs)}ms`;
  if (options.node !== undefined) headers['x-confman-node'] = options.node;
  if (options.requestId !== undefined) headers['x-request-id'] = options.requestId;
  return headers;
}
