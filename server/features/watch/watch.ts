/**
 * Streams changes to consumers: one event per applied command, in log order and without gaps. The stream is pulled: nothing is read until
 * the consumer has taken what came before, so a slow consumer costs one page of memory.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { WatchEvent } from '../../../lib/contract/schemas/audit.ts';
import { DEFAULT_GROUP, TokenError, formatVersion, parseToken } from '../../../lib/contract/token.ts';
import type { Token } from '../../../lib/contract/token.ts';
import type { Authenticator } from '../../auth/authenticate.ts';
import { keyMissing, missingKeyIds } from '../../encryption/keyring.ts';
import type { WatchChange as WatchChangeRow, WatchCommand } from '../../state/watch-types.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ChangeFeed, REMOTE_POLL_MS, compactedEvent, startPositions } from '../../services/streams/change-feed.ts';
import { ServiceError } from '../../services/errors.ts';
import type { ReadFacts } from '../../services/errors.ts';
import { factsOf, fanOut } from '../../services/lists/fan-out.ts';
import { requireNamespace, requireRight } from '../../services/guards.ts';
import type { StartPosition } from '../../services/streams/moved-changes.ts';
import { Alarm } from '../../services/streams/stream-event.ts';
import type { StreamEvent } from '../../services/streams/stream-event.ts';
import type { Connected } from '../rollouts/decide.ts';
import { Offers } from '../rollouts/offers.ts';
import type { RolloutServices } from '../rollouts/runtime.ts';

const BOOKMARK_MS = 5_000;
const PAGE_ROWS = 200;
const PAGE_BYTES = 256 * 1024;

export interface WatchInput {
  readonly namespace: string | null;
  /** Whether namespaces below `namespace` count as well. */
  readonly subtree: boolean;
  readonly prefix: string;
  readonly values: boolean;
  /** Set if the watcher takes part in rollouts. */
  readonly instance?: Connected | undefined;
  /** Position to resume from, and the parameter that named it; null to start now. */
  readonly since: { readonly text: string; readonly parameter: string } | null;
}

export interface StreamContext {
  readonly authenticator: Authenticator;
  /** Aborts when the client is gone or the node stops. */
  readonly signal: AbortSignal;
}

/** Parses the position that a stream resumes from. Empty if none was named. */
export function sinceToken(since: WatchInput['since']): Token {
  if (since === null) return [];
  try {
    return parseToken(since.text);
  } catch (error) {
    if (!(error instanceof TokenError)) throw error;
    const detail = `${since.parameter}: ${error.message}`;
    throw new ServiceError(
      'invalid-version-token',
      detail,
      { errors: [{ parameter: since.parameter, detail: error.message, element: error.element + 1, offset: error.offset }] },
      { cause: error },
    );
  }
}

/** Start of a stream: its positions, and the states that they were decided from. */
export interface StreamStart extends ReadFacts {
  readonly positions: ReadonlyMap<string, StartPosition>;
}

/** Waits for the states that a stream starts from. A start in the future or of another history fails as a read of that version would. */
export async function streamStart(services: Services, call: Call, since: Token): Promise<StreamStart> {
  const { consistency } = call;
  const mode = since.length > 0 && consistency.mode !== 'linearizable' ? 'read-your-writes' : consistency.mode;
  const waiting: Call = { ...call, consistency: { ...consistency, mode, token: [...consistency.token, ...since] } };
  const parts = await fanOut(services, waiting, () => ({ type: 'keyById', id: call.principal.keyId }), { settled: false });
  return { ...factsOf(parts), positions: startPositions(services, since, parts) };
}

function requireKeys({ engine }: Services): void {
  const [missing] = missingKeyIds(engine.read(DEFAULT_GROUP, { type: 'encryption' }).data, engine.keyring.ids());
  if (missing !== undefined) throw keyMissing(missing);
}

/** Starts a watch. All errors of the request are thrown before the first event. */
export async function startWatch(
  services: RolloutServices,
  call: Call,
  input: WatchInput,
  stream: StreamContext,
): Promise<ReadResult<AsyncIterable<StreamEvent>>> {
  if (input.namespace === null) requireRight(call.principal, 'read');
  else requireNamespace(call.principal, 'read', input.namespace);
  const { positions, ...facts } = await streamStart(services, call, sinceToken(input.since));
  if (input.values) requireKeys(services);
  return { ...facts, data: changeEvents(services, call, input, stream, positions) };
}

/** Changes after a position, until the client leaves, loses access, or the history no longer reaches back. */
async function* changeEvents(
  services: RolloutServices,
  call: Call,
  input: Pick<WatchInput, 'namespace' | 'subtree' | 'prefix' | 'values' | 'instance'>,
  { authenticator, signal }: StreamContext,
  start: ReadonlyMap<string, StartPosition>,
): AsyncGenerator<StreamEvent> {
  const { sources } = services;
  const alarm = new Alarm();
  const query = {
    namespacePrefix: input.namespace,
    subtree: input.subtree,
    keyPrefix: input.prefix,
    values: input.values,
    rowsMax: PAGE_ROWS,
    bytesMax: PAGE_BYTES,
  };
  const feed = new ChangeFeed(services, call, query, start, alarm);
  const bookmark = (stale = false): StreamEvent => ({
    event: 'bookmark',
    id: feed.token,
    data: { version: feed.version, ...(stale ? { stale } : {}) },
  });
  const isStale = staleCheck(services, input);
  const offers =
    input.instance === undefined || input.namespace === null ? null : new Offers(services, feed, input.namespace, input.instance);
  // The second bookmark is due as soon as the stream has caught up.
  let saidAtMs = -Infinity;
  try {
    while (!(await feed.hasToken())) {
      await alarm.sleep(REMOTE_POLL_MS, signal);
      if (signal.aborted) return;
    }
    yield bookmark();
    while (!signal.aborted) {
      if (offers !== null) await offers.read();
      const caller = authenticator.refresh(call.principal);
      if (caller === null) return;
      for await (const item of feed.next(caller.scope)) {
        if (item.kind === 'compacted') {
          yield compactedEvent(services, feed, item);
          return;
        }
        offers?.passed(item.command);
        yield { event: 'change', id: feed.token, data: toWatchEvent(item.group, item.command) };
      }
      if (feed.behind) {
        await nextTurn();
        continue;
      }
      if (offers !== null) yield* await offers.events(call);
      const idleMs = sources.tickMs() - saidAtMs;
      if (idleMs >= BOOKMARK_MS) {
        yield bookmark(isStale());
        saidAtMs = sources.tickMs();
      }
      const sleepMs = Math.max(1, BOOKMARK_MS - (sources.tickMs() - saidAtMs));
      await alarm.sleep(feed.polls ? Math.min(sleepMs, REMOTE_POLL_MS) : sleepMs, signal);
    }
  } catch (error) {
    if (!(error instanceof ServiceError) || error.code !== 'reveal-required') throw error;
    // Clients of every version respond to this by listing again, which tells them the reason.
    yield { event: 'compacted', data: { oldest: feed.version, token: feed.token ?? feed.version, restricted: true } };
  } finally {
    feed.close();
    offers?.close();
  }
}

/** Returns a check whether a replica behind a watch has lost its leader, or has not applied what was committed at the previous check. */
function staleCheck({ engine, map, remote }: Services, { namespace, subtree }: Pick<WatchInput, 'namespace' | 'subtree'>): () => boolean {
  let committed = new Map<string, number>();
  return () => {
    const groups = namespace === null || subtree ? map.groups : [map.place(namespace)];
    const views = groups.filter((group) => remote.isHere(group)).map((group) => engine.view(group));
    const isStale = views.some(({ group, stale, appliedIndex }) => stale || appliedIndex < (committed.get(group) ?? 0));
    committed = new Map(views.map(({ group, commitIndex }) => [group, commitIndex]));
    return isStale;
  };
}

export function toWatchEvent(group: string, { position, changes, actor, message, hlc }: WatchCommand): WatchEvent {
  return { version: formatVersion(group, position), changes: changes.map(toWatchChange), actor, message, hlc };
}

function toWatchChange({ value, count, ...change }: WatchChangeRow): WatchEvent['changes'][number] {
  return { ...change, ...(value === undefined ? {} : { value }), ...(count === undefined ? {} : { count }) };
}
