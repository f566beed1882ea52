/**
 * Reads the consistency parameters of a request, from headers or from the query. An ambiguous value is an error, and the message names the
 * valid ones. Nothing is guessed.
 */
import { HEADERS, MAX_WAIT_MS_MAX, ON_TIMEOUT, type OnTimeout } from '../../lib/contract/headers.ts';
import { CONSISTENCY_MODES, type ConsistencyMode } from '../../lib/contract/model.ts';
import { nodeIdError } from '../../lib/contract/names.ts';
import { EMPTY_TOKEN, type Token, TokenError, formatToken, mergeTokens, parseToken } from '../../lib/contract/token.ts';

export interface ConsistencyRequest {
  /** Merged version token; empty if no version is required. Elements `0:0` are left out, because they constrain nothing. */
  readonly token: Token;
  readonly mode: ConsistencyMode | null;
  /** Longest wait; null if the caller does not set it. */
  readonly maxWaitMs: number | null;
  readonly onTimeout: OnTimeout;
  /** Node that has to serve the request; null for any. */
  readonly node: string | null;
  /** Whether a stale node may refuse without waiting: the caller has named no wait, `onTimeout` or node. */
  readonly failsFast?: boolean;
}

/** The five parameters as they were received; undefined if absent. Repeated headers are joined by commas, as HTTP joins them. */
export interface RawConsistency {
  readonly minVersion: string | undefined;
  /** Tokens that are sent back in the headers in which they came. They add to `minVersion`. */
  readonly token?: string | undefined;
  readonly version?: string | undefined;
  readonly mode: string | undefined;
  readonly maxWait: string | undefined;
  readonly onTimeout: string | undefined;
  readonly node: string | undefined;
}

/** A parameter has an invalid value. */
export class ParameterFault extends Error {
  override readonly name = 'ParameterFault';
  readonly code: 'invalid-parameter' | 'invalid-version-token';
  /** Name of the header or query parameter. */
  readonly parameter: string;
  readonly tokenFault: TokenError | null;
  constructor(parameter: string, detail: string, tokenFault: TokenError | null = null) {
    super(detail, tokenFault === null ? undefined : { cause: tokenFault });
    this.parameter = parameter;
    this.tokenFault = tokenFault;
    this.code = tokenFault === null ? 'invalid-parameter' : 'invalid-version-token';
  }
}

const DEFAULTS: ConsistencyRequest = { token: EMPTY_TOKEN, mode: null, maxWaitMs: null, onTimeout: 'fail', node: null, failsFast: true };

/**
 * Reads the five parameters.
 *
 * @throws ParameterFault for an empty, unknown, contradictory or out-of-range value
 */
export function parseConsistency(headers: RawConsistency, query: RawConsistency): ConsistencyRequest {
  if (isAbsent(headers) && isAbsent(query)) return DEFAULTS;
  const minVersion = parseHeaderOrQuery(
    HEADERS.minVersion,
    headers.minVersion,
    'minVersion',
    query.minVersion,
    parseMinVersion,
    formatToken,
  );
  const token = mergeHeader(mergeHeader(minVersion ?? EMPTY_TOKEN, HEADERS.token, headers.token), HEADERS.version, headers.version);
  const mode = parseHeaderOrQuery('X-Confman-Consistency', headers.mode, 'consistency', query.mode, parseMode, String);
  const maxWaitMs = parseHeaderOrQuery('X-Confman-Max-Wait', headers.maxWait, 'maxWait', query.maxWait, parseMaxWait, String);
  const onTimeout = parseHeaderOrQuery('X-Confman-On-Timeout', headers.onTimeout, 'onTimeout', query.onTimeout, parseOnTimeout, String);
  const node = parseHeaderOrQuery('X-Confman-Node', headers.node, 'node', query.node, parseNode, String);
  return {
    token,
    mode: mode ?? null,
    maxWaitMs: maxWaitMs ?? null,
    onTimeout: onTimeout ?? 'fail',
    node: node ?? null,
    failsFast: (maxWaitMs ?? onTimeout ?? node ?? null) === null,
  };
}

/**
 * Checks that the mode is possible within the caller's time limit.
 *
 * @throws ParameterFault if a linearizable read must not wait at all
 */
export function checkWait(mode: ConsistencyMode, maxWaitMs: number): void {
  if (mode === 'linearizable' && maxWaitMs === 0) {
    throw new ParameterFault('X-Confman-Max-Wait', 'a linearizable read has to wait for a quorum: give it more than 0s, at most 30s');
  }
}

function isAbsent(raw: RawConsistency): boolean {
  return (
    raw.minVersion === undefined &&
    raw.token === undefined &&
    raw.version === undefined &&
    raw.mode === undefined &&
    raw.maxWait === undefined &&
    raw.onTimeout === undefined &&
    raw.node === undefined
  );
}

function parseHeaderOrQuery<T>(
  header: string,
  fromHeader: string | undefined,
  parameter: string,
  fromQuery: string | undefined,
  parse: (text: string, name: string) => T,
  canonical: (value: T) => string,
): T | undefined {
  const headerValue = fromHeader === undefined ? undefined : parse(nonEmpty(fromHeader, header), header);
  const queryValue = fromQuery === undefined ? undefined : parse(nonEmpty(fromQuery, parameter), parameter);
  if (headerValue === undefined) return queryValue;
  if (queryValue !== undefined && canonical(headerValue) !== canonical(queryValue)) {
    throw new ParameterFault(
      parameter,
      `the header ${header} says ${quote(fromHeader)} and the query parameter ${parameter} says ${quote(fromQuery)}: send one of them, or the same in both`,
    );
  }
  return headerValue;
}

function nonEmpty(text: string, name: string): string {
  if (text === '') throw new ParameterFault(name, `${name} is empty: leave it out, or give it a value`);
  return text;
}

function mergeHeader(token: Token, name: string, text: string | undefined): Token {
  return text === undefined ? token : parseMinVersion(nonEmpty(text, name), name, token);
}

function parseMinVersion(text: string, name: string, earlier: Token = EMPTY_TOKEN): Token {
  try {
    const constraining = parseToken(text).filter((element) => element.index !== 0n);
    return constraining.length < 2 && earlier.length === 0 ? constraining : mergeTokens(earlier, constraining);
  } catch (error) {
    if (error instanceof TokenError) throw new ParameterFault(name, error.message, error);
    throw error;
  }
}

function parseMode(text: string, name: string): ConsistencyMode {
  return oneOf(text, name, CONSISTENCY_MODES);
}

function parseOnTimeout(text: string, name: string): OnTimeout {
  return oneOf(text, name, ON_TIMEOUT);
}

function oneOf<T extends string>(text: string, name: string, words: readonly T[]): T {
  const found = words.find((word) => word === text);
  if (found === undefined) {
    throw new ParameterFault(name, `${name} is ${quote(text)}: it must be ${words.slice(0, -1).join(', ')} or ${words.at(-1)}`);
  }
  return found;
}

const DURATION = /^(0|[1-9][0-9]{0,8})(ms|s)$/;

function parseMaxWait(text: string, name: string): number {
  const match = DURATION.exec(text);
  if (match === null) {
    throw new ParameterFault(name, `${name} is ${quote(text)}: it must be a whole number with the unit s or ms, for example 5s or 750ms`);
  }
  const ms = Number(match[1]) * (match[2] === 's' ? 1000 : 1);
  if (ms > MAX_WAIT_MS_MAX) throw new ParameterFault(name, `${name} is ${quote(text)}: it may be at most ${MAX_WAIT_MS_MAX / 1000}s`);
  return ms;
}

function parseNode(text: string, name: string): string {
  const error = nodeIdError(text);
  if (error !== null) throw new ParameterFault(name, `${name} is ${quote(text)}: ${error}`);
  return text;
}

function quote(text: string | undefined): string {
  const shown = text ?? '';
  return JSON.stringify(shown.length > 60 ? `${shown.slice(0, 60)}…` : shown);
}
