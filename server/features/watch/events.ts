/** The console's event stream: cluster status, changes, audit events, moves, readers and change requests. */
import { DEFAULT_GROUP, type Token } from '../../../lib/contract/token.ts';
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import type { AuditEvent } from '../../../lib/contract/model.ts';
import type { Topic } from '../../../lib/contract/schemas/queries.ts';
import type { Principal } from '../../auth/principal.ts';
import type { QueryResult, Query, StateReadResult, Scope } from '../../state/types.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import { requestEvents, summariesEvents } from '../change-requests/events.ts';
import type { Services } from '../../services/context.ts';
import { allGroupsBut } from '../../services/lists/needed-groups.ts';
import { covers } from '../../../lib/contract/scope.ts';
import { Access } from '../../services/reauthorize.ts';
import { bookmarkEvent } from '../../services/streams/change-events.ts';
import { eventualCall } from '../../services/streams/change-feed.ts';
import type { Round } from '../../services/streams/dispatcher.ts';
import type { StreamPosition } from '../../services/streams/stream-position.ts';
import { Subscription } from '../../services/streams/subscription.ts';
import { requireRight } from '../../services/guards.ts';
import { withAccounts } from '../audit/actors.ts';
import { MovesFollower, PROGRESS_MS } from '../shards/move-events.ts';
import type { StartPosition } from '../../services/streams/moved-changes.ts';
import { AccessFollower } from './access-events.ts';
import { PoliciesFollower } from './policy-events.ts';
import { READERS_MS, ReadersFollower } from './reader-events.ts';
import type { Subscribers } from '../../services/streams/subscribers.ts';
import type { StatusFeed } from '../../services/streams/status-feed.ts';
import { Alarm, type EventSink, type EventStream, type StreamEvent, framesOf } from '../../services/streams/stream-event.ts';
import { type WatchInput, sinceToken, streamStart } from './watch.ts';
import { COMMAND_EVENTS_MAX } from '../../../lib/contract/batch-limits.ts';

const IDLE_MS = 5_000;
const PAGE_ROWS = 100;
const AUDIT_PAGES_MAX = Math.ceil((2 * COMMAND_EVENTS_MAX) / PAGE_ROWS);
const TOUCHED_ROWS_MAX = 1_000;

export interface EventsInput {
  readonly topics: ReadonlySet<Topic>;
  readonly since: WatchInput['since'];
}

export interface EventsContext {
  readonly readers: Subscribers;
  readonly statuses: StatusFeed;
}

export async function startEvents(
  services: Services,
  call: Call,
  input: EventsInput,
  context: EventsContext,
): Promise<ReadResult<EventStream>> {
  requireRight(call.principal, 'read');
  const { dispatcher, map } = services;
  // The status is needed most while a group is down, so such a stream starts without that group.
  const isTolerant = input.topics.has('cluster') && map.groups.length > 1;
  if (isTolerant) await dispatcher.ensureStarted();
  const missingGroups = new Set(isTolerant ? dispatcher.unreadable.groups : []);
  const withoutMissingGroups = (token: Token): Token => token.filter(({ group }) => !missingGroups.has(group));
  const caller = { ...call, consistency: { ...call.consistency, token: withoutMissingGroups(call.consistency.token) } };
  const access = input.topics.has('audit') && input.topics.has('requests') ? new AccessFollower(services) : null;
  const { positions, ...facts } = await streamStart(
    services,
    caller,
    withoutMissingGroups(sinceToken(input.since)),
    allGroupsBut(missingGroups),
  );
  // Whoever opens the console is likely to search.
  void services.engine.prepareSearch();
  return { ...facts, data: async (sink) => new ConsoleStream(services, call, input, context, sink).run(positions, missingGroups, access) };
}

function compactedEvent({ version, token }: StreamPosition): StreamEvent {
  return { event: 'compacted', data: { oldest: version, token } };
}

const CHANGES_FILTER = { namespacePrefix: null, keyPrefix: '', values: false };

class ConsoleStream {
  readonly #services: Services;
  readonly #call: Call;
  readonly #input: EventsInput;
  readonly #context: EventsContext;
  readonly #sink: EventSink;
  readonly #access: Access;
  readonly #alarm = new Alarm();
  readonly #closeController = new AbortController();
  /** The latest status, until it is sent. */
  #status: ClusterStatus | null = null;

  constructor(services: Services, call: Call, input: EventsInput, context: EventsContext, sink: EventSink) {
    this.#services = services;
    this.#call = call;
    this.#input = input;
    this.#context = context;
    this.#sink = sink;
    this.#access = new Access(services, call.principal);
    sink.onClose(() => this.#closeController.abort());
  }

  /** @param missingGroups groups that the stream goes without. It sends a bookmark only if there are none */
  async run(start: ReadonlyMap<string, StartPosition>, missingGroups: ReadonlySet<string>, access: AccessFollower | null): Promise<void> {
    const { topics } = this.#input;
    if (topics.has('cluster')) {
      const unsubscribe = this.#context.statuses.subscribe((status) => {
        this.#status = status;
        this.#alarm.wake();
      });
      this.#sink.onClose(unsubscribe);
    }
    const options = { filter: CHANGES_FILTER, groups: allGroupsBut(missingGroups), kind: 'console' } as const;
    const changes = new Subscription(this.#services, this.#call, start, this.#sink, options);
    const hasToken = !topics.has('changes') || (await changes.feed.hasToken());
    const { position } = changes.feed;
    if (missingGroups.size > 0) await this.#send([compactedEvent(position)]);
    else if (hasToken) await this.#send([bookmarkEvent(position)]);
    await Promise.all([this.#sendOtherTopics(start, missingGroups, access), topics.has('changes') ? changes.run() : null]);
  }

  /** The position from which a new stream gets more groups than this one; null while none of them is back. */
  #restartPosition(missingGroups: ReadonlySet<string>): StreamPosition | null {
    const { dispatcher, map } = this.#services;
    const { position, unreadable } = dispatcher;
    const isBack = (group: string): boolean => !unreadable.has(group) && (position?.groups.has(group) === true || map.isRetired(group));
    return [...missingGroups].some(isBack) ? position : null;
  }

  /** Sends everything but the changes. The dispatcher wakes this loop only for what the caller may see. */
  async #sendOtherTopics(
    start: ReadonlyMap<string, StartPosition>,
    missingGroups: ReadonlySet<string>,
    access: AccessFollower | null,
  ): Promise<void> {
    const [services, call, { topics }] = [this.#services, this.#call, this.#input];
    const { dispatcher, map } = services;
    const audit = topics.has('audit') || topics.has('requests') ? new AuditFollower(services, call, start, missingGroups) : null;
    const moves = topics.has('moves') ? new MovesFollower(services, call) : null;
    const readers = topics.has('readers') ? new ReadersFollower(services, this.#context.readers, call, this.#alarm) : null;
    const seen = { scope: call.principal.scope, epoch: map.epoch, isAuditDue: true };
    const unlisten = dispatcher.listen((round) => {
      const isDue = round.haveRulesChanged || (audit !== null && mayHaveAudit(services, round, seen.scope));
      seen.isAuditDue ||= isDue;
      if (isDue || (moves !== null && map.epoch !== seen.epoch) || this.#restartPosition(missingGroups) !== null) this.#alarm.wake();
    });
    this.#sink.onClose(unlisten);
    for (let caller = this.#callerOrClose(); caller !== null; caller = this.#callerOrClose()) {
      // The status must not wait for a group that is unreachable.
      dispatcher.ensureStarted().catch(() => undefined);
      const restart = this.#restartPosition(missingGroups);
      if (restart !== null) {
        await this.#send([compactedEvent(restart), bookmarkEvent(restart)]);
        return this.#sink.close();
      }
      const { isAuditDue } = seen;
      Object.assign(seen, { scope: caller.scope, epoch: map.epoch, isAuditDue: dispatcher.position === null });
      await this.#sendStatus();
      if (access !== null && isAuditDue) await this.#send(await access.next({ ...eventualCall(call), principal: caller }, missingGroups));
      if (audit !== null && isAuditDue) await this.#send(await audit.next(caller, topics));
      if (moves !== null) await this.#send(await moves.next(caller));
      if (readers !== null) await this.#send(readers.next());
      await this.#alarm.sleep(
        moves?.needsPolling === true ? PROGRESS_MS : readers === null ? IDLE_MS : READERS_MS,
        this.#closeController.signal,
      );
    }
  }

  /** Ends the stream if the caller has lost any permission. @returns null if the stream has ended */
  #callerOrClose(): Principal | null {
    const caller = this.#sink.isClosed ? null : this.#access.current();
    if (caller === null) this.#sink.close();
    return caller;
  }

  async #sendStatus(): Promise<void> {
    const data = this.#status;
    this.#status = null;
    if (data !== null) await this.#send([{ event: 'cluster', data }]);
  }

  async #send(events: readonly StreamEvent[]): Promise<void> {
    for (const event of events) {
      if (this.#callerOrClose() === null) return;
      this.#sink.write(framesOf([event]));
      await this.#sink.flushed();
    }
  }
}

/** Namespaces with audit events in a round; null if they are unknown. All consoles share the read. */
const auditedNamespaces = new WeakMap<Round, readonly string[] | null>();

function mayHaveAudit({ engine, remote }: Services, round: Round, scope: Scope): boolean {
  const { before, after, hasGap } = round;
  if (hasGap || before === after) return hasGap;
  if (scope === null) return true;
  if (!auditedNamespaces.has(round)) {
    const lists = [...after.groups].map(([group, { index }]) => {
      const afterIndex = before.indexIn(group);
      if (index <= afterIndex) return [];
      // The list leaves out reads of restricted values, which are no plain writes.
      if (!remote.isHere(group) || engine.view(group).commonIndex > afterIndex) return null;
      const { data } = engine.read(group, { type: 'touched', afterIndex, toIndex: index, rowsMax: TOUCHED_ROWS_MAX });
      return data?.rows.flatMap(({ namespace }) => namespace ?? []) ?? null;
    });
    auditedNamespaces.set(round, lists.includes(null) ? null : [...new Set(lists.flatMap((list) => list ?? []))]);
  }
  return auditedNamespaces.get(round)?.some((namespace) => covers(scope, namespace)) ?? true;
}

type AuditCursor = NonNullable<QueryResult<'audit'>['next']>;

/** Follows the audit events of all groups. */
class AuditFollower {
  readonly #services: Services;
  readonly #call: Call;
  /** Index up to which each group's events have been sent. */
  readonly #sentIndexes: Map<string, number>;
  readonly #missingGroups: ReadonlySet<string>;
  readonly #policies: PoliciesFollower;
  /** Whether a group had more new events than are sent at once, and the client has not been told yet. */
  #hasSkipped = false;

  constructor(services: Services, call: Call, start: ReadonlyMap<string, StartPosition>, missingGroups: ReadonlySet<string>) {
    this.#missingGroups = missingGroups;
    this.#policies = new PoliciesFollower(services);
    this.#services = services;
    this.#call = eventualCall(call);
    this.#sentIndexes = new Map([...start].map(([group, { index }]) => [group, index]));
  }

  /** New events in the order in which they happened, as far as the groups are known. */
  async next(principal: Principal, topics: ReadonlySet<Topic>): Promise<readonly StreamEvent[]> {
    const { map } = this.#services;
    const newEvents: AuditEvent[] = [];
    const retiredGroups = map.archived.filter(({ id }) => this.#sentIndexes.has(id)).map(({ id }) => id);
    for (const group of [...retiredGroups, ...map.groups])
      if (!this.#missingGroups.has(group)) newEvents.push(...(await this.#newEventsOf(group, principal)));
    if (map.epoch > 0) newEvents.sort((a, b) => (a.hlc === b.hlc ? 0 : a.hlc < b.hlc ? -1 : 1));
    const auditEvents = topics.has('audit') ? await withAccounts(this.#services.engine, newEvents) : [];
    const hasBothTopics = topics.has('audit') && topics.has('requests');
    const policies = hasBothTopics ? this.#policies.next(principal.scope) : [];
    const isSummarized = hasBothTopics && this.#missingGroups.size === 0;
    const summaries = isSummarized ? await summariesEvents(this.#services, { ...this.#call, principal }, newEvents) : [];
    const requests = topics.has('requests') ? requestEvents(this.#services, principal, newEvents, isSummarized) : [];
    const { position } = this.#services.dispatcher;
    const gap = this.#hasSkipped && position !== null ? [compactedEvent(position)] : [];
    this.#hasSkipped &&= position === null;
    return [...gap, ...policies, ...auditEvents.map((data) => ({ event: 'audit', data })), ...requests, ...summaries];
  }

  /** New events of one group. Queries return the newest first; this reverses them. */
  async #newEventsOf(group: string, principal: Principal): Promise<readonly AuditEvent[]> {
    const { engine, reads, remote, map } = this.#services;
    // `default` has the events that a retired group had not sent yet.
    const isRetired = map.archived.some(({ id }) => id === group);
    const sourceGroup = isRetired ? DEFAULT_GROUP : group;
    const sentIndex = this.#sentIndexes.get(group) ?? 0;
    if (!isRetired && remote.isHere(group) && engine.view(group).appliedIndex <= sentIndex) return [];
    const newEvents: AuditEvent[] = [];
    let before: AuditCursor | null = null;
    let newestIndex = sentIndex;
    for (let page = 0; page < AUDIT_PAGES_MAX; page += 1) {
      const query: Query<'audit'> = { ...AUDIT_QUERY, scope: principal.scope, before, ...(isRetired ? { of: group } : {}) };
      const result: StateReadResult<'audit'> = await reads.readGroup(sourceGroup, query, this.#call);
      if (page === 0) newestIndex = result.applied.index;
      const rows = result.data.rows.filter((row) => row.index > sentIndex);
      for (const { index: _index, ordinal: _ordinal, ...event } of rows) newEvents.push(event);
      before = result.data.next;
      if (before === null || before.index <= sentIndex || rows.length < result.data.rows.length) break;
      this.#hasSkipped ||= page === AUDIT_PAGES_MAX - 1;
    }
    if (isRetired) this.#sentIndexes.delete(group);
    else this.#sentIndexes.set(group, Math.max(sentIndex, newestIndex));
    return newEvents.toReversed();
  }
}

const AUDIT_QUERY = {
  type: 'audit',
  namespace: null,
  key: null,
  actor: null,
  action: null,
  search: null,
  fromMs: null,
  toMs: null,
  asOf: null,
  rowsMax: PAGE_ROWS,
} as const;
