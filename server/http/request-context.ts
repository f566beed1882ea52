/** Reads the parts of a request that every route needs: id, consistency, parameters. */
import { hash, randomUUID } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type * as z from 'zod';
import { IDEMPOTENCY_KEY_CHARS_MAX, REQUEST_ID_CHARS_MAX } from '../../lib/contract/schemas/common.ts';
import { RuleName } from '../../lib/contract/schemas/people.ts';
import { type Token, isGroupId } from '../../lib/contract/token.ts';
import { HEADERS } from '../../lib/contract/headers.ts';
import { keyError, namespaceError } from '../../lib/contract/names.ts';
import type { LogPosition } from '../../lib/contract/model.ts';
import type { Principal } from '../auth/principal.ts';
import { type ClockValue, parseClock } from '../clock/hlc.ts';
import { type ConsistencyRequest, ParameterFault, type RawConsistency, parseConsistency } from '../consistency/request.ts';
import { misspeltTokenHeader } from '../consistency/token-headers.ts';
import type { Call, WriteCall } from '../services/call.ts';
import { ServiceError } from '../services/errors.ts';
import type { ApiReply, ApiRequest } from './exchange.ts';
import { NO_QUERY, type RawQuery } from './query-string.ts';
import type { AnyRoute, ParameterName } from './route.ts';
import { CHANGE_KEY } from '../../lib/contract/change-key.ts';

/** The authenticated caller of a request. */
export interface Caller {
  readonly principal: Principal;
  /** State in which the caller's key was found; null if another node has authenticated it. */
  readonly applied: LogPosition | null;
  readonly relayed: boolean;
  /** Set once the leader could not be reached, so that the request is not forwarded again. */
  readonly staysHere?: true | undefined;
  /** Epoch of the rules on this node when the request arrived. */
  readonly rulesEpoch: number;
}

const CONSISTENCY_PARAMETERS = ['minVersion', 'consistency', 'maxWait', 'onTimeout', 'node'] as const;
const VISIBLE_ASCII = /^[\x21-\x7e]+$/;

/** The caller's own request id if it is valid, otherwise a new one. */
export function requestIdOf(request: IncomingMessage): string {
  const sentId = header(request, 'x-request-id') ?? header(request, 'x-correlation-id');
  return sentId !== undefined && sentId.length <= REQUEST_ID_CHARS_MAX && VISIBLE_ASCII.test(sentId) ? sentId : randomUUID();
}

/** Value of a header. Repeated ones are joined by commas. */
export function header(request: Pick<IncomingMessage, 'headers'>, name: string): string | undefined {
  const value = request.headers[name];
  return Array.isArray(value) ? value.join(', ') : value;
}

/** Value of a query parameter that may occur only once. */
function singleValue(query: RawQuery, name: string): string | undefined {
  const value = query[name];
  if (value === null) throw new ParameterFault(name, 'its percent-encoding is broken');
  if (typeof value === 'object') throw new ParameterFault(name, `it occurs ${value.length} times: send it once`);
  return value;
}

function consistencyHeaders({ headers }: IncomingMessage): RawConsistency {
  const misspelt = misspeltTokenHeader(headers);
  if (misspelt !== null) throw new ParameterFault(misspelt, `this header is not known: send a version token in ${HEADERS.minVersion}`);
  return {
    minVersion: headers['x-confman-min-version'] as string | undefined,
    token: headers['x-confman-token'] as string | undefined,
    version: headers['x-confman-version'] as string | undefined,
    mode: headers['x-confman-consistency'] as string | undefined,
    maxWait: headers['x-confman-max-wait'] as string | undefined,
    onTimeout: headers['x-confman-on-timeout'] as string | undefined,
    node: headers['x-confman-node'] as string | undefined,
  };
}

const NO_CONSISTENCY: RawConsistency = {
  minVersion: undefined,
  mode: undefined,
  maxWait: undefined,
  onTimeout: undefined,
  node: undefined,
};

/** The version token alone, for a protocol that has its own parameters for the rest. */
export function tokenOf(request: IncomingMessage): Token {
  const { minVersion, token, version } = consistencyHeaders(request);
  return parseConsistency({ ...NO_CONSISTENCY, minVersion, token, version }, NO_CONSISTENCY).token;
}

export function consistencyOf(request: IncomingMessage, query: RawQuery): ConsistencyRequest {
  return parseConsistency(consistencyHeaders(request), {
    minVersion: singleValue(query, 'minVersion'),
    mode: singleValue(query, 'consistency'),
    maxWait: singleValue(query, 'maxWait'),
    onTimeout: singleValue(query, 'onTimeout'),
    node: singleValue(query, 'node'),
  });
}

export function restrictedOf(request: IncomingMessage): 'omit' | undefined {
  const value = request.headers['x-confman-restricted'];
  if (value === undefined || value === 'omit') return value;
  throw new ParameterFault('X-Confman-Restricted', 'it must be omit');
}

type QueryDeclaration = { readonly query?: z.ZodType | undefined } & Pick<AnyRoute, 'queryLists'>;

/** The route's own query parameters, checked by its schema. Unknown ones are refused. */
export function queryOf(route: QueryDeclaration, query: RawQuery): unknown {
  if (query !== NO_QUERY) return checkedQuery(route, query);
  let data = emptyQueryResults.get(route);
  if (data === undefined) {
    data = checkedQuery(route, query);
    emptyQueryResults.set(route, data);
  }
  return data;
}

/** Results of each route's schema for an empty query, which are always the same. */
const emptyQueryResults = new WeakMap<QueryDeclaration, unknown>();

function checkedQuery(route: QueryDeclaration, query: RawQuery): unknown {
  // The object has no prototype, so that no parameter's name has a special meaning.
  const routeParams = Object.create(null) as Record<string, string | readonly string[]>;
  for (const name of Object.keys(query)) {
    if ((CONSISTENCY_PARAMETERS as readonly string[]).includes(name)) continue;
    const rawValue = query[name];
    const isList = route.queryLists?.includes(name) === true && rawValue !== null && rawValue !== undefined;
    const value = isList ? [rawValue].flat() : singleValue(query, name);
    if (value !== undefined) routeParams[name] = value;
  }
  if (route.query === undefined) {
    const [unknown] = Object.keys(routeParams);
    if (unknown !== undefined) throw new ParameterFault(unknown, 'this query parameter is not known here');
    return routeParams;
  }
  const parsed = route.query.safeParse(routeParams);
  if (parsed.success) return parsed.data;
  const errors = parsed.error.issues.flatMap((issue) =>
    issue.code === 'unrecognized_keys'
      ? issue.keys.map((key) => ({ parameter: key, detail: 'this query parameter is not known here' }))
      : [{ parameter: issue.path.join('.'), detail: issue.message }],
  );
  throw new ServiceError('invalid-parameter', `${errors[0]?.parameter}: ${errors[0]?.detail}`, { errors });
}

const PARAMETER_VALIDATORS: Readonly<Record<ParameterName, (value: string) => string | null>> = {
  namespace: namespaceError,
  key: keyError,
  prefix: namespaceError,
  group: (value) => (isGroupId(value) ? null : 'a group is a lower-case letter, then at most 31 of a-z, 0-9 and "-"'),
  name: (value) => RuleName.safeParse(value).error?.issues[0]?.message ?? null,
  number: (value) => (/^[1-9]\d{0,14}$/.test(value) ? null : 'the number of a change request is a whole number from 1'),
  id: (value) => (/^[\x21-\x7e]{1,128}$/.test(value) ? null : 'an id has 1 to 128 visible ASCII characters'),
};

/** @throws ServiceError `invalid-name` with the rule that a parameter breaks */
export function checkParams(names: readonly ParameterName[], params: Readonly<Record<string, string | undefined>>): void {
  for (const name of names) {
    const error = PARAMETER_VALIDATORS[name](params[name] ?? '');
    if (error !== null) throw new ServiceError('invalid-name', error, { errors: [{ parameter: name, detail: error }] });
  }
}

/** Reason of every abort. The default one captures a stack trace, which is a tenth of the cost of a waiting read. */
const CLOSED_REASON = new DOMException('the response is closed', 'AbortError');

/** Returns a function for a signal that aborts if the client leaves before it has its response. The signal is made on first use. */
export function disconnectSignal(reply: Pick<ApiReply, 'raw'>): () => AbortSignal {
  let controller: AbortController | null = null;
  return () => {
    if (controller === null) {
      const created = new AbortController();
      controller = created;
      const { raw } = reply;
      if (raw.destroyed) created.abort();
      else raw.once('close', () => created.abort(CLOSED_REASON));
    }
    return controller.signal;
  };
}

/** The call as a write: with its idempotency key, that key's scope, and the hash of the body's bytes. */
export function toWriteCall(
  call: Call,
  route: AnyRoute,
  params: Readonly<Record<string, string>>,
  request: ApiRequest,
  bodyBytes: Buffer | null,
): WriteCall {
  const idempotencyKey = header(request.raw, 'idempotency-key') ?? null;
  if (idempotencyKey !== null && (idempotencyKey.length > IDEMPOTENCY_KEY_CHARS_MAX || !/^[\x20-\x7e]+$/.test(idempotencyKey))) {
    throw new ParameterFault('Idempotency-Key', `it has 1 to ${IDEMPOTENCY_KEY_CHARS_MAX} printable ASCII characters`);
  }
  const changeKey = header(request.raw, 'x-confman-change-key');
  if (changeKey !== undefined && !CHANGE_KEY.test(changeKey))
    throw new ParameterFault('X-Confman-Change-Key', 'it has 1 to 128 visible ASCII characters, such as a random UUID');
  const forward = header(request.raw, 'x-confman-forward');
  if (forward !== undefined && forward !== 'never' && forward !== 'always')
    throw new ParameterFault('X-Confman-Forward', 'it must be never or always');
  const resource = resourceOf(route, params);
  const bodyHash = hash('sha256', bodyBytes ?? '', 'hex');
  const { principal, requestId, consistency, disconnectSignal: gone, isAbandoned, relayed, lagHandling } = call;
  const { confirm } = request.query as RawQuery;
  const confirmed = typeof confirm === 'string' ? confirm : null;
  const write = {
    idempotencyKey,
    changeKey,
    resource,
    bodyHash,
    forward: forward ?? 'always',
    clock: clockOf(request),
    confirmed,
  } as const;
  return { principal, requestId, consistency, disconnectSignal: gone, isAbandoned, relayed, lagHandling, write };
}

/** Method and path of a request with its parameters in one spelling. */
function resourceOf(route: AnyRoute, params: Readonly<Record<string, string>>): string {
  let pieces = pathPieces.get(route);
  if (pieces === undefined) {
    pieces = `${route.method} ${route.path}`.split(/:([a-z]+)/);
    pathPieces.set(route, pieces);
  }
  let resource = pieces[0] ?? '';
  for (let at = 1; at < pieces.length; at += 2) resource += encodeURIComponent(params[pieces[at] ?? ''] ?? '') + (pieces[at + 1] ?? '');
  return resource;
}

/** Path of each route, split into the text between its parameters and their names, in turn. */
const pathPieces = new WeakMap<AnyRoute, readonly string[]>();

/** Clock value that the caller sends back from an earlier response. */
function clockOf(request: ApiRequest): ClockValue | null {
  const text = header(request.raw, 'x-confman-clock');
  if (text === undefined) return null;
  const value = parseClock(text);
  if (value === null)
    throw new ParameterFault(
      'X-Confman-Clock',
      'send back what an answer gave: {13 digits}-{4 hexadecimal digits}-{node}, such as 1794268800000-0001-n1',
    );
  return { ms: value.ms, counter: value.counter };
}
