/** Watches for changes without end, over broken connections and failing nodes. Each change arrives exactly once. */
import { HISTORY_PROBLEMS } from '../contract/problem-types.ts';
import { type Token, TokenError, formatToken, mergeTokens, parseToken } from '../contract/token.ts';
import { LONG_OUTAGE, pauseBefore } from './transport/backoff.ts';
import { type Deadline, pauseWithin } from './transport/deadline.ts';
import { ConfmanError, isConfmanError, staleReplicaError } from './errors.ts';
import { parseReplicas, staleNodeOf } from './transport/meta.ts';
import { acceptsStale, query } from './transport/request.ts';
import { type ServerEvent, readEvents } from './transport/sse.ts';
import { NEW_STREAM, type StreamState, afterCurrentHeartbeat, afterStaleHeartbeat, avoids } from './transport/failover/stale-stream.ts';
import { type NamespaceFilter, subtreeParameter } from './subtree.ts';
import type { WatchBookmark, WatchCompacted, WatchEvent } from '../contract/schemas/audit.ts';
import type { Exchange } from './transport/exchange.ts';
import type { FetchAnswer } from './transport/fetch.ts';
import type { ReadOptions } from './types.ts';
import type { RolloutEvent } from '../contract/schemas/rollouts.ts';

export interface WatchOptions extends NamespaceFilter, Pick<ReadOptions, 'consistency' | 'minVersion' | 'maxWaitMs' | 'restricted'> {
  /** Only keys that start with this text. */
  readonly prefix?: string | undefined;
  /** Token after which the watch resumes. By default it begins with the present state. */
  readonly since?: string | undefined;
  /** Whether changes include the values. */
  readonly values?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

interface LiveOptions extends WatchOptions {
  /** Headers with which the watcher takes part in rollouts, and follows links. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** The consumer through whose link a source is watched. */
  readonly via?: string | undefined;
}

/** The sources of a consumer, and a version that has them. */
export interface Links {
  readonly inherits: readonly string[];
  readonly token: string;
}

export type WatchItem =
  /** All changes of one command. */
  | { readonly type: 'change'; readonly token: string; readonly change: WatchEvent }
  /** Every change up to `token` has been yielded. */
  | { readonly type: 'bookmark'; readonly token: string }
  /**
   * The last item: the changes after the resume point are not available. List the entries again, and watch from there. `retention`: the
   * changes are too old and no longer retained. `history-changed`: the cluster was restored or replaced, and the resume point belongs to
   * another history. `restricted`: a change has a value that the caller may not reveal.
   */
  | { readonly type: 'compacted'; readonly reason: 'retention' | 'history-changed' | 'restricted'; readonly message: string };

/** Items for a consumer that has to know how current it is. */
export type LiveItem =
  | WatchItem
  /** The stream has caught up with its node. `stale`: that node may lack changes. */
  | { readonly type: 'heartbeat'; readonly token: string; readonly stale: boolean }
  | { readonly type: 'rollout'; readonly token: string; readonly rollout: RolloutEvent }
  /** The last item: the links have changed, or a source cannot be resumed without its history. List the layer again. */
  | ({ readonly type: 'relinked' } & Links)
  | { readonly type: 'disconnected'; readonly error: ConfmanError };

/**
 * Yields changes in the order of the log. Ends after `compacted`, by `break`, by the caller's signal, or when the client is closed.
 *
 * @throws ConfmanError if the watch is refused (rights, names) or aborted, but never because a node is down
 */
export async function* watch(exchange: Exchange, options: WatchOptions): AsyncGenerator<WatchItem, void, undefined> {
  try {
    for await (const item of watchWithRetries(exchange, options, false))
      if (item.type === 'change' || item.type === 'bookmark' || item.type === 'compacted') yield item;
  } catch (error) {
    if (!exchange.channel.closed.aborted) throw error;
  }
}

/** Like `watch` with values. It yields heartbeats in place of bookmarks, and reports lost connections. */
export function watchLive(exchange: Exchange, options: LiveOptions): AsyncGenerator<LiveItem, void, undefined> {
  return watchWithRetries(exchange, { ...options, values: true }, true);
}

/** What a watch keeps from one connection to the next. */
interface WatchState {
  readonly position: Position;
  readonly lifetime: Deadline;
  failover: StreamState;
  /** The stale nodes that it has met since it was current. */
  readonly staleNodes: Set<string>;
  /** False for a plain watch, which also gets the bookmarks that advance it. */
  readonly isLive: boolean;
  isReconnect: boolean;
  hasReportedStale: boolean;
}

async function* watchWithRetries(exchange: Exchange, options: LiveOptions, isLive: boolean): AsyncGenerator<LiveItem, void, undefined> {
  const { channel, environment } = exchange;
  const position = new Position(options.since);
  const lifetime = channel.deadline(Number.POSITIVE_INFINITY, options.signal);
  const state: WatchState = {
    position,
    lifetime,
    isLive,
    failover: NEW_STREAM,
    staleNodes: new Set(),
    isReconnect: false,
    hasReportedStale: false,
  };
  let failures = 0;
  try {
    for (; ; state.isReconnect = true) {
      const startedMs = environment.now();
      try {
        for await (const item of watchOnce(exchange, options, state)) {
          failures = item.type === 'rollout' || (item.type === 'heartbeat' && item.stale) ? failures : 0;
          yield item;
        }
        return;
      } catch (error) {
        const end = historyChangedItem(error);
        if (end !== null) {
          yield end;
          return;
        }
        if (!isRetryable(error)) throw error;
        // A stream that has left for the first endpoint is no failure.
        if (error.endpoint !== null && channel.endpoints.shouldReturn(error.endpoint) && failures++ === 0) continue;
        yield { type: 'disconnected', error };
        // An attempt that has taken long was a pause of its own.
        const repetition =
          environment.now() - startedMs > exchange.retry.pauseMsMax ? Math.min(failures, LONG_OUTAGE.repetitions) : failures;
        const delayMs = pauseBefore(repetition, exchange.retry, error.retryAfterMs, () => environment.random());
        exchange.notify({
          type: 'retry',
          endpoint: error.endpoint ?? '',
          attempt: ++failures,
          delayMs,
          code: error.code,
          message: error.message,
        });
        await pauseWithin(exchange.environment, delayMs, lifetime);
      }
    }
  } finally {
    lifetime.close();
  }
}

function isRetryable(error: unknown): error is ConfmanError {
  return error instanceof ConfmanError && error.retryable;
}

function historyChangedItem(error: unknown): WatchItem | null {
  const refused = error instanceof ConfmanError && (HISTORY_PROBLEMS as ReadonlySet<string>).has(error.code);
  if (!refused && !(error instanceof TokenError && error.kind === 'conflict')) return null;
  return { type: 'compacted', reason: 'history-changed', message: error.message };
}

/**
 * Reads one connection to its end, which is normal only after `compacted`. @throws ConfmanError `unreachable` if the stream ends without an
 * error; otherwise the error that ended it
 */
async function* watchOnce(exchange: Exchange, options: LiveOptions, state: WatchState): AsyncGenerator<LiveItem, void, undefined> {
  const [{ channel }, { position, lifetime, isLive }] = [exchange, state];
  const { answer: response, close, endpoint } = await openWatch(exchange, options, state);
  // This token is the start of the watch. Without it, changes would be lost if the connection broke before the first event.
  const start = response.headers.get('x-confman-token');
  if (position.isEmpty() && start !== null) position.advance(start);
  let events = 0;
  try {
    for await (const event of untilFailback(
      exchange,
      endpoint,
      readEvents(response, exchange.timeouts.streamIdleMs, exchange.environment),
    )) {
      events++;
      if (event.event === 'bookmark') {
        const { version, stale = false } = parseData(event) as WatchBookmark;
        const token = event.id ?? version;
        if (!isLive && position.advance(token)) yield { type: 'bookmark', token: position.text() };
        // The first bookmark precedes the changes that the consumer has missed, so it proves nothing.
        if (events === 1) continue;
        position.advance(token);
        yield { type: 'heartbeat', token: position.text(), stale };
        onHeartbeat(exchange, options, state, endpoint, stale ? response : null);
        continue;
      }
      if (event.event === 'rollout') {
        // No later stream or list may start before this state, in which an earlier candidate may have been withdrawn.
        if (event.id !== null && position.advance(event.id)) exchange.session.observe(event.id);
        yield { type: 'rollout', token: position.text(), rollout: parseData(event) as RolloutEvent };
        continue;
      }
      const links = linksOf(event);
      if (links !== null) return yield { type: 'relinked', ...links };
      const item = toItem(event, position, exchange);
      if (item === null) continue;
      yield item;
      if (item.type === 'compacted') return;
    }
  } catch (error) {
    if (lifetime.signal.aborted) throw lifetime.error(error);
    if (error instanceof TokenError) throw error;
    if (isConfmanError(error, 'no-leader')) channel.recordStream(endpoint, 'stale');
    else channel.recordFailure(endpoint, 'down', true);
    if (error instanceof ConfmanError) throw error;
    throw new ConfmanError('unreachable', 'the stream broke', { retryable: true, endpoint, cause: error });
  } finally {
    close();
  }
  if (lifetime.signal.aborted) throw lifetime.error(lifetime.signal.reason);
  // A node begins with a bookmark, so this may be a gateway's own response.
  if (events === 0) channel.recordFailure(endpoint, 'down', true);
  throw new ConfmanError('unreachable', 'the stream ended', { retryable: true, endpoint });
}

/** @param stale the response of the stream, if the heartbeat is stale @throws ConfmanError `no-leader` if the stream has to leave its node */
function onHeartbeat(exchange: Exchange, options: LiveOptions, state: WatchState, endpoint: string, stale: FetchAnswer | null): void {
  const { channel, environment } = exchange;
  if (stale === null) {
    if (state.failover.name !== 'current') channel.recordStream(endpoint, 'recovered');
    state.hasReportedStale = false;
    state.failover = afterCurrentHeartbeat(channel.endpoints.count);
    return state.staleNodes.clear();
  }
  const replicas = parseReplicas(stale.headers.get('x-confman-replica') ?? '');
  const node = replicas[0]?.node ?? endpoint;
  const beat = { url: endpoint, node, wasMarked: staleNodeOf(replicas) !== undefined, hasMetOthers: state.staleNodes.add(node).size > 1 };
  if (!acceptsStale(options)) state.failover = afterStaleHeartbeat(state.failover, beat, channel.endpoints.count, environment.random());
  if ('left' in state.failover) throw staleReplicaError();
  if (state.hasReportedStale || !(acceptsStale(options) || state.failover.name === 'stranded')) return;
  state.hasReportedStale = true;
  exchange.notifyStale(node);
}

async function openWatch(
  exchange: Exchange,
  options: LiveOptions,
  { position, lifetime, isReconnect, failover, staleNodes }: WatchState,
): ReturnType<Exchange['stream']> {
  const resume = position.resumeText();
  const since = resume === null ? options.since : undefined;
  const headers = { accept: 'text/event-stream', ...options.headers, ...(resume === null ? {} : { 'last-event-id': resume }) };
  const { namespace, prefix, values, via, consistency, minVersion, maxWaitMs } = options;
  // A resume point is a demand of its own.
  const session = resume === null && since === undefined && exchange.session.required.length > 0;
  const readOptions = { session, consistency, restricted: options.restricted, minVersion, maxWaitMs };
  const subtree = subtreeParameter(options);
  const path = `/api/v1/watch${query({ namespace, subtree, prefix, values, since, via })}`;
  const request = { kind: 'read', method: 'GET', path, headers, options: readOptions } as const;
  return exchange.stream(request, lifetime, isReconnect ? 'wait' : 'hedge', {
    left: 'left' in failover ? failover.left : [],
    avoids: (node) => avoids(failover, node, staleNodes.add(node).size > 1),
  });
}

/** Ends a stream that has caught up once the client's first endpoint has recovered. */
async function* untilFailback(exchange: Exchange, endpoint: string, events: AsyncIterable<ServerEvent>): AsyncGenerator<ServerEvent> {
  let bookmarks = 0;
  for await (const event of events) {
    yield event;
    if (event.event !== 'bookmark' || ++bookmarks <= 2) continue;
    exchange.channel.checkFailback();
    if (exchange.channel.endpoints.shouldReturn(endpoint)) return;
  }
}

function linksOf(event: ServerEvent): Links | null {
  if (event.event !== 'compacted') return null;
  const { inherits, token } = parseData(event) as WatchCompacted;
  return inherits === undefined ? null : { inherits, token };
}

function toItem(event: ServerEvent, position: Position, exchange: Exchange): WatchItem | null {
  switch (event.event) {
    case 'change': {
      const token = event.id ?? '';
      if (!position.advance(token)) return null;
      exchange.session.observe(token);
      return { type: 'change', token, change: parseData(event) as WatchEvent };
    }
    case 'compacted': {
      const { oldest, restricted } = parseData(event) as WatchCompacted;
      if (restricted === true)
        return { type: 'compacted', reason: 'restricted', message: 'a changed value is restricted, and needs the reveal permission' };
      return { type: 'compacted', reason: 'retention', message: `the changes before ${oldest} are no longer kept` };
    }
    default:
      // Later versions may send other events, which are ignored.
      return null;
  }
}

function parseData(event: ServerEvent): unknown {
  try {
    return JSON.parse(event.data);
  } catch (cause) {
    throw new ConfmanError('invalid-answer', `the data of a ${event.event} event is not JSON`, { cause });
  }
}

/** Position of a watch. It has one version for each group. */
class Position {
  #token: Token;
  /** Whether the watch has gone beyond the caller's `since`. */
  #hasMoved = false;

  constructor(since: string | undefined) {
    this.#token = since === undefined ? [] : parseSince(since);
  }

  /** Whether there is no resume point yet. */
  isEmpty(): boolean {
    return this.#token.length === 0;
  }

  text(): string {
    return formatToken(this.#token);
  }

  /** Token after which the next connection resumes; null as long as the caller's `since` is current. */
  resumeText(): string | null {
    return this.#hasMoved ? this.text() : null;
  }

  /**
   * Moves the position to that of an event.
   *
   * @returns whether the event is new; an event at or before the position has been seen already
   * @throws TokenError `conflict` if the event cannot follow the ones before it
   */
  advance(text: string): boolean {
    const seen = parseToken(text);
    const groups = new Map(seen.map(({ group, history }) => [group, history]));
    // After a restore the log continues in a new lineage, and the old one gets no more events.
    const retainedToken = this.#token.filter(({ group, history }) => !groups.has(group) || groups.get(group) === history);
    const next = mergeTokens(retainedToken, seen);
    if (formatToken(next) === this.text()) return false;
    this.#token = next;
    this.#hasMoved = true;
    return true;
  }
}

function parseSince(since: string): Token {
  try {
    return mergeTokens(parseToken(since));
  } catch (cause) {
    if (!(cause instanceof TokenError)) throw cause;
    throw new ConfmanError('invalid-options', `since: ${cause.message}`, { cause });
  }
}
