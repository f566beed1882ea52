/**
 * Reads each applied change once for the whole node, and hands it to the streams that it concerns. A stream joins when it has caught up, and
 * from then on shares the dispatcher's position, so it costs nothing until a change or its bookmark is due. Whatever the dispatcher cannot
 * do at once for a stream, the stream does itself: it is released at a known position, reads the state, and joins again.
 *
 * One loop does all that sends to a stream or releases it. Between its steps, every member has got everything up to `position`. A group that cannot
 * be read is left out, and only the streams that follow it end.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { LogPosition } from '../../../lib/contract/model.ts';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { ReplicaUnavailableError } from '../../engine/types.ts';
import type { WatchCommand } from '../../state/watch-types.ts';
import type { Routing } from '../routing/routing.ts';
import { abandonedError } from '../abandoned-node.ts';
import { stoppingError } from '../routing/read-errors.ts';
import { requireFreshEnough } from '../routing/staleness.ts';
import { StaleNotices } from './stale-notices.ts';
import { type Audience, Audiences, type Filter } from './audiences.ts';
import { BOOKMARK_MS, Bookmarks } from './bookmarks.ts';
import { ChangeFeed, type FeedQuery, type FeedRound, readPage, startPositions } from './change-feed.ts';
import { Delivery, type Dispatched } from './delivery.ts';
import { allGroupsBut } from '../lists/needed-groups.ts';
import { RecentChanges } from './recent-changes.ts';
import { Alarm, type Frames } from './stream-event.ts';
import type { StreamPosition } from './stream-position.ts';
import { Turns } from './turns.ts';
import { NODE_CALL, UnreadableGroups, errorOf } from './unreadable-groups.ts';

/** Interval at which groups without a replica on this node are polled for changes. */
const REMOTE_POLL_MS = 250;
/** Bookmarks that become due within this time are sent together. */
const TICK_MS = 100;
/** Maximum time until the engine reports an index that was read from the state. */
const PUBLISH_MS = 1_000;
/** Work between two iterations of the event loop, about a millisecond: a write to one stream counts 1, and 1 more per `WORK_BYTES`. */
const [SLICE_WORK, WORK_BYTES] = [64, 8 * 1024];
const EVERYTHING: FeedQuery = {
  namespacePrefix: null,
  keyPrefix: '',
  scope: null,
  values: false,
  rollbacks: true,
  rowsMax: 1_000,
  bytesMax: 256 * 1024,
};

/** A stream that has joined. Each method gets the position up to which it has got everything. */
export interface Member {
  /** @returns the number of bytes that were sent; null to be released instead */
  deliver(delivery: Delivery, position: StreamPosition): number | null;
  /** Checks the caller's access and groups, and sends a bookmark if one is due. @returns null to be released */
  check(isBookmarkDue: boolean, position: StreamPosition): number | null;
  /** The stream gets nothing more until it joins again. @param failure why the stream has to end */
  released(position: StreamPosition, failure?: Error): void;
}

/** A step of the dispatcher, for those who only need to be woken. */
export interface Round {
  readonly before: StreamPosition;
  readonly after: StreamPosition;
  readonly commands: readonly WatchCommand[];
  /** Whether changes may have been missed: the dispatcher has just started, has skipped expired changes, has lost a group, or has failed. */
  readonly hasGap: boolean;
  readonly haveRulesChanged: boolean;
  /** Time since which a replica of this node has been stale. Set once per bookmark interval. */
  readonly staleSinceMs?: number | undefined;
}

export class Dispatcher {
  readonly turns: Turns;
  readonly bookmarks: Bookmarks;
  readonly unreadable: UnreadableGroups;
  readonly #routing: Routing;
  readonly #stopping: AbortSignal;
  readonly #alarm = new Alarm();
  readonly #audiences = new Audiences<Member>();
  /** In the order in which their bookmarks are due. */
  readonly #members = new Map<Member, { readonly audience: Audience<Member>; dueMs: number }>();
  readonly #wokenMembers = new Set<Member>();
  readonly #listeners = new Set<(round: Round) => void>();
  #startup: Promise<void> | null = null;
  #state: { position: StreamPosition; recent: RecentChanges } | null = null;
  #feed: ChangeFeed | null = null;
  #lastUsedMs = 0;
  readonly #staleNotices = new StaleNotices();
  #rulesEpoch = 0;
  #work = 0;

  constructor(routing: Routing, stopping: AbortSignal) {
    this.#routing = routing;
    this.#stopping = stopping;
    this.turns = new Turns(() => routing.waits.monotonicMs());
    this.bookmarks = new Bookmarks(routing);
    this.unreadable = new UnreadableGroups(routing, () => this.#alarm.wake());
  }

  /** Position at which a stream can join; null while the dispatcher does not run. */
  get position(): StreamPosition | null {
    return this.#state?.position ?? null;
  }

  /**
   * Starts the dispatcher unless it runs. It misses no change after that, and stops a while after its last member and listener have left.
   *
   * @throws ServiceError if `default` cannot be read, or the node has stopped serving
   */
  async ensureStarted(): Promise<void> {
    if (this.#stopping.aborted) throw abandonedError(this.#routing.engine) ?? stoppingError();
    this.#lastUsedMs = this.#routing.waits.monotonicMs();
    this.#startup ??= this.#start().catch((error: unknown) => {
      this.#startup = null;
      throw error;
    });
    await this.#startup;
  }

  /** Gives a stream the positions of the groups that it does not follow. */
  sharePositions(feed: ChangeFeed): void {
    // Until the dispatcher's feed has begun, it may be past a move that brings the stream's namespace into such a group.
    if (this.#state !== null && this.#feed?.hasBegun === true) feed.adopt(this.#state.position);
  }

  /** Makes a stream a member, unless it is behind or follows a group that is left out. It may be ahead. */
  join(member: Member, filter: Filter, feed: ChangeFeed): boolean {
    this.sharePositions(feed);
    if (this.#state === null || !feed.position.covers(this.#state.position) || this.unreadable.errorFor(feed.groups) !== null) return false;
    this.#members.set(member, { audience: this.#audiences.add(filter, member), dueMs: this.#routing.waits.monotonicMs() + BOOKMARK_MS });
    // The first member needs a timer for its bookmark.
    if (this.#members.size === 1) this.#alarm.wake();
    return true;
  }

  /** Removes a stream that has ended. */
  leave(member: Member): void {
    const membership = this.#members.get(member);
    if (membership !== undefined) this.#audiences.delete(membership.audience, member);
    this.#members.delete(member);
    this.#wokenMembers.delete(member);
  }

  /** Releases a member after the present step. */
  wake(member: Member): void {
    if (!this.#members.has(member)) return;
    this.#wokenMembers.add(member);
    this.#alarm.wake();
  }

  /** Calls `listener` after every step, once the members have its changes, until the returned function is called. */
  listen(listener: (round: Round) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** As `FeedRound.quietUntil`. */
  quietUntil(filter: Filter, group: string, afterIndex: number): LogPosition | null {
    const position = this.#state?.position.groups.get(group);
    if (position === undefined || position.index <= afterIndex) return null;
    // The dispatcher may have started after a move, and left out changes from before it.
    if (this.#routing.map.registry.ledger.some(({ from, fromFinalIndex }) => from === group && fromFinalIndex > afterIndex)) return null;
    return this.#state?.recent.isQuiet(filter, group, afterIndex) === true ? position : null;
  }

  async #start(): Promise<void> {
    const states = await this.unreadable.start();
    const feed = new ChangeFeed(this.#routing, NODE_CALL, startPositions(this.#routing, [], states), allGroupsBut(this.unreadable));
    await feed.begin((group, error) => this.unreadable.add(group, error));
    this.#feed = feed;
    this.#rulesEpoch = this.#routing.rules.epoch();
    void this.#run(feed, this.#restartAt(feed.position));
  }

  #restartAt(position: StreamPosition): { position: StreamPosition; recent: RecentChanges } {
    this.#state = { position, recent: new RecentChanges(position) };
    this.#notify({ before: position, after: position, commands: [], hasGap: true, haveRulesChanged: false });
    return this.#state;
  }

  #notify(round: Round): void {
    for (const listener of this.#listeners) listener(round);
  }

  async #run(feed: ChangeFeed, start: { position: StreamPosition; recent: RecentChanges }): Promise<void> {
    const { engine, map, remote, waits } = this.#routing;
    const unsubscribes = new Map<string, () => void>();
    /** Groups in which the feed has no position, because they could not be read at its start. */
    const unknownGroups = new Set(this.unreadable.groups);
    let checkedOutages = '';
    let state = start;
    let pollAtMs = 0;
    let failure: Error | undefined;
    try {
      while (!this.#stopping.aborted && this.#isInUse()) {
        // A replica that is out of service applies nothing, so no read would notice it.
        const view = engine.view(DEFAULT_GROUP);
        if (view.condition !== 'ok') throw new ReplicaUnavailableError(view.condition);
        // Other groups may still get changes, while withdrawals of access no longer arrive.
        requireFreshEnough(view, this.#routing.staleMsMax);
        this.bookmarks.backlogSinceMs ??= waits.monotonicMs();
        map.refresh();
        const localGroups = map.groups.filter((group) => remote.isHere(group));
        for (const group of localGroups)
          if (!unsubscribes.has(group))
            unsubscribes.set(
              group,
              engine.onApplied(group, () => this.#alarm.wake()),
            );
        const shouldPoll = feed.behind || waits.monotonicMs() >= pollAtMs;
        const target = (group: string): number =>
          localGroups.includes(group) ? engine.view(group).appliedIndex : shouldPoll ? Infinity : 0;
        this.unreadable.update();
        const { items, hasGap } = await this.#read(feed, target, unknownGroups);
        if (shouldPoll) pollAtMs = waits.monotonicMs() + REMOTE_POLL_MS;
        // A member starts to follow an unreadable group when that fails, or when its namespace moves there.
        const outages = this.unreadable.groups.length === 0 ? '' : `${this.unreadable.changes} ${map.epoch}`;
        if (outages !== '' && outages !== checkedOutages) await this.#checkGroups(state.position);
        checkedOutages = outages;
        if (hasGap) {
          const { position } = state;
          state = this.#restartAt(feed.position);
          await this.#visitMembers([...this.#members.keys()], position, () => null);
        } else await this.#step(state, items, feed.position, localGroups);
        if (!feed.behind) this.bookmarks.backlogSinceMs = null;
        const wakeAtMs = Math.min(this.#nextTickMs(), localGroups.length < map.groups.length || outages !== '' ? pollAtMs : Infinity);
        if (feed.behind) await nextTurn();
        else await this.#alarm.sleep(Math.max(1, wakeAtMs - waits.monotonicMs()), this.#stopping);
      }
    } catch (error) {
      failure = errorOf(error);
    }
    for (const end of unsubscribes.values()) end();
    [this.#state, this.#startup, this.bookmarks.backlogSinceMs, this.bookmarks.blockedSinceMs] = [null, null, null, null];
    // A failure can leave members at different positions, so it ends their streams. Clients resume from their last events.
    const { position } = state;
    for (const member of this.#members.keys()) this.#release(member, position, failure);
    this.#notify({ before: position, after: position, commands: [], hasGap: true, haveRulesChanged: false });
  }

  async #read(
    feed: ChangeFeed,
    target: FeedRound['target'],
    unknownGroups: Set<string>,
  ): Promise<{ readonly items: readonly Dispatched[]; readonly hasGap: boolean }> {
    const round: FeedRound = {
      query: EVERYTHING,
      target,
      isUnknown: (group) => unknownGroups.has(group),
      onRemote: (...polled) => this.bookmarks.recordPoll(...polled),
      onFailure: (group, error) => {
        this.unreadable.add(group, error);
        if (!feed.hasBegun) unknownGroups.add(group);
      },
    };
    const items: Dispatched[] = [];
    let hasGap = false;
    for await (const item of feed.next(round)) {
      if (item.kind === 'change') items.push({ group: item.group, command: item.command, after: feed.position });
      else if (!item.isBlocked) {
        feed.skip(item.group, item.applied);
        unknownGroups.delete(item.group);
        hasGap = true;
      }
    }
    this.bookmarks.blockedSinceMs = feed.isBlocked ? (this.bookmarks.blockedSinceMs ?? this.#routing.waits.monotonicMs()) : null;
    if (feed.hasBegun) for (const [group, { index }] of feed.position.groups) this.#routing.placements.markExplained(group, index);
    return { items, hasGap };
  }

  /** Ends the streams that follow an unreadable group. Listeners read again, which fails for those that need it. */
  async #checkGroups(position: StreamPosition): Promise<void> {
    await this.#visitMembers(this.#members.keys(), position, (member) => member.check(false, position));
    this.#notify({ before: position, after: position, commands: [], hasGap: true, haveRulesChanged: false });
  }

  #isInUse(): boolean {
    const nowMs = this.#routing.waits.monotonicMs();
    if (this.#members.size > 0 || this.#listeners.size > 0) this.#lastUsedMs = nowMs;
    return nowMs - this.#lastUsedMs < BOOKMARK_MS;
  }

  #nextTickMs(): number {
    const [first] = this.#members.values();
    return first === undefined ? this.#routing.waits.monotonicMs() + BOOKMARK_MS : Math.ceil(first.dueMs / TICK_MS) * TICK_MS;
  }

  async #step(
    state: { position: StreamPosition; readonly recent: RecentChanges },
    items: readonly Dispatched[],
    end: StreamPosition,
    localGroups: readonly string[],
  ): Promise<void> {
    const { engine, rules, waits } = this.#routing;
    const before = state.position;
    // Caches of keys and rules go by the index that the engine reports, which can be a moment behind the state.
    for (const group of localGroups) {
      const { index = 0 } = end.groups.get(group) ?? {};
      if (engine.view(group).appliedIndex < index) await engine.waitApplied(group, index, { timeoutMs: PUBLISH_MS });
    }
    const haveRulesChanged = rules.epoch() !== this.#rulesEpoch;
    this.#rulesEpoch = rules.epoch();
    if (haveRulesChanged) await this.#visitMembers(this.#members.keys(), before, (member) => member.check(false, before));
    for (let rest = items; rest.length > 0;) {
      const batch = rest.slice(0, await this.#readValues(rest));
      rest = rest.slice(batch.length);
      await this.#deliver(state, batch);
    }
    state.position = end;
    const isStale = localGroups.some((group) => engine.view(group).stale);
    const staleSinceMs = this.#staleNotices.next(isStale, waits.monotonicMs());
    this.#notify({ before, after: end, commands: items.map(({ command }) => command), hasGap: false, haveRulesChanged, staleSinceMs });
    if (this.#wokenMembers.size > 0) await this.#visitMembers([...this.#wokenMembers], end, () => null);
    const due: Member[] = [];
    // Bookmarks wait for their tick. Otherwise each write would send those that have become due, just when its client wants to read.
    const tickStartMs = Math.floor(waits.monotonicMs() / TICK_MS) * TICK_MS;
    for (const [member, membership] of this.#members) {
      if (membership.dueMs > tickStartMs) break;
      due.push(member);
      membership.dueMs = tickStartMs + BOOKMARK_MS;
      this.#members.delete(member);
      this.#members.set(member, membership);
    }
    if (due.length > 0) await this.#visitMembers(due, end, (member) => member.check(true, end));
  }

  /**
   * Reads the values that members want: one page per group, up to the first group that has more. Items are in the order of their groups.
   *
   * @returns how many of the items can be delivered with them
   */
  async #readValues(items: readonly Dispatched[]): Promise<number> {
    const needingValues = items.filter(({ command }) => [...this.#audiences.matching(command.changes)].some(({ filter }) => filter.values));
    for (const group of new Set(needingValues.map((item) => item.group))) {
      const missing = needingValues.filter((item) => item.group === group);
      if (missing[0] === undefined) continue;
      const scope = [...new Set(missing.flatMap(({ command }) => command.changes.map(({ namespace }) => namespace)))];
      const query = { ...EVERYTHING, type: 'changes', afterIndex: missing[0].command.position.index - 1, scope, values: true } as const;
      // Only the streams that want a value which cannot be read are affected. They find the reason when they read it themselves.
      const page = await readPage(this.#routing, NODE_CALL, group, query).catch(() => null);
      if (page?.data.kind !== 'ok') continue;
      const found = new Map(page.data.commands.map((command) => [command.position.index, command]));
      for (const item of missing) {
        const command = found.get(item.command.position.index);
        if (command?.changes.length === item.command.changes.length) item.values = { command, rulesEpoch: page.guard ?? 0 };
      }
      const { more, upTo } = page.data;
      const beyond = more ? missing.find(({ command }) => command.position.index > upTo.index) : undefined;
      if (beyond !== undefined) return Math.max(1, items.indexOf(beyond));
    }
    return items.length;
  }

  /** Sends a batch with one write per stream. Streams that join meanwhile do so after it. */
  async #deliver(state: { position: StreamPosition; readonly recent: RecentChanges }, batch: readonly Dispatched[]): Promise<void> {
    const before = state.position;
    const byAudience = new Map<Audience<Member>, { readonly items: Dispatched[]; readonly members: readonly Member[] }>();
    for (const item of batch) {
      state.position = item.after;
      state.recent.record(item.group, item.command);
      for (const audience of this.#audiences.matching(item.command.changes)) {
        const share = byAudience.get(audience) ?? { items: [], members: [...audience.members] };
        byAudience.set(audience, share);
        share.items.push(item);
      }
    }
    const encoded = new Map<WatchCommand, Frames>();
    for (const [{ filter }, { items, members }] of byAudience) {
      const delivery = new Delivery(this.#routing, filter, items, encoded);
      await this.#visitMembers(members, before, (member) => member.deliver(delivery, before));
    }
    for (const item of batch) delete item.values;
  }

  /** Visits members in slices, so that requests are served in between, and releases those for which `visit` returns null or throws. */
  async #visitMembers(members: Iterable<Member>, position: StreamPosition, visit: (member: Member) => number | null): Promise<void> {
    for (const member of members) {
      if (!this.#members.has(member)) continue;
      let bytes: number | null = null;
      try {
        bytes = visit(member);
        if (bytes === null) this.#release(member, position);
      } catch (error) {
        this.#release(member, position, errorOf(error));
      }
      this.#work += 1 + (bytes ?? 0) / WORK_BYTES;
      if (this.#work < SLICE_WORK) continue;
      this.#work = 0;
      await nextTurn();
    }
  }

  #release(member: Member, position: StreamPosition, failure?: Error): void {
    this.leave(member);
    member.released(position, failure);
  }
}
