/** One stream of changes. It catches up from the state, gets its events from the dispatcher, and catches up again whenever it is released. */
import { setTimeout as sleep } from 'node:timers/promises';
import { assert } from '../../../lib/kernel/assert.ts';
import type { WatchCommand } from '../../state/watch-types.ts';
import type { Call } from '../call.ts';
import type { Services } from '../context.ts';
import { Access } from '../reauthorize.ts';
import { type Filter, matchesFilter } from './audiences.ts';
import { commandEvents, compactedEvent } from './change-events.ts';
import { ChangeFeed, type FeedRound, filterChanges } from './change-feed.ts';
import type { Delivery } from './delivery.ts';
import type { Member } from './dispatcher.ts';
import type { NeededGroups } from '../lists/needed-groups.ts';
import type { StartPosition } from './moved-changes.ts';
import { type EventSink, type Frames, type StreamEvent, framesOf } from './stream-event.ts';
import type { StreamPosition } from './stream-position.ts';

const PAGE = { rowsMax: 200, bytesMax: 256 * 1024 } as const;
/** Pause of a stream that waits for this node's registry, or for a replica that is behind. */
const RETRY_MS = 100;
/**
 * After this many stale bookmarks a watch ends, so that a balancer can choose another node for a client that does not leave by itself. Those
 * that do leave sooner. The chance applies at each further bookmark, so that a fleet does not reconnect at once.
 */
const STALE_END = { bookmarks: 8, chance: 1 / 3 } as const;

/**
 * The offers of an instance, which are ordered with the changes. They are fetched whenever the stream catches up, which `Subscription.wake`
 * causes. A rollback is sent at its position among the changes instead, so that no token includes it while the client keeps the candidate.
 */
export interface OrderedEvents {
  readonly mayHaveCandidate: boolean;
  /** Called when the stream sends a rollback. */
  withdrawn(): void;
  /** Called before changes are read. @returns the index of a group that the stream has to reach before `events` */
  read(position: StreamPosition): Promise<{ readonly group: string; readonly index: number } | null>;
  /** Called for each command that is read after that. */
  passed(command: WatchCommand): void;
  events(position: StreamPosition): Promise<readonly StreamEvent[]>;
}

export interface SubscriptionOptions {
  readonly filter: Omit<Filter, 'scope'>;
  readonly groups: NeededGroups;
  /** A watch gets bookmarks, and ends at a gap. The console continues after one. */
  readonly kind: 'watch' | 'console';
  /** Gets the token of what is sent. */
  readonly tracker?: { sent(token: string): void } | undefined;
  /** Whether the links have changed with which the stream began. It then fails with `StreamOutdated`, before it sends any more. */
  readonly isOutdated?: (() => boolean) | undefined;
}

export class StreamOutdated extends Error {
  override readonly name = 'StreamOutdated';
}

/**
 * Who sends a stream's changes, and how far the stream reads by itself:
 *
 *     opening      nobody, until `run`
 *     replaying    the stream, up to the end of every group. Then its offers, and a bookmark that tells a watch that it has caught up
 *     catching-up  the stream, up to the dispatcher's position. Then its offers
 *     joined       the dispatcher, until it releases the stream to `catching-up`
 *
 * Invariants:
 *
 * 1. Changes have one sender at a time. Otherwise they would be repeated or reordered.
 * 2. A stream replays once, and leaves that state only when its feed knows where it starts.
 * 3. A stream joins only with nothing left to read, and with no `wake` since it asked for its offers: the dispatcher would send neither.
 * 4. While a stream is joined, its feed stays at the position at which it joined. That position decides which changes it skips.
 */
export class Subscription implements Member {
  readonly feed: ChangeFeed;
  readonly #services: Services;
  readonly #call: Call;
  readonly #sink: EventSink;
  readonly #kind: SubscriptionOptions['kind'];
  readonly #tracker: SubscriptionOptions['tracker'];
  readonly #access: Access;
  readonly #isOutdated: SubscriptionOptions['isOutdated'];
  #filter: Filter;
  #state: 'opening' | 'replaying' | 'catching-up' | 'joined' = 'opening';
  /** The position of the feed when the stream joined last. */
  #joinedAt: StreamPosition | null = null;
  /** Whether the feed may have read changes that the dispatcher has yet to deliver. */
  #isAhead = false;
  /** Whether the offers may have changed since the stream asked for them. */
  #isWoken = false;
  /** Number of stale bookmarks in a row. */
  #staleBookmarks = 0;
  #offers: OrderedEvents | null = null;
  #resume: ((failure?: Error) => void) | null = null;

  constructor(services: Services, call: Call, start: ReadonlyMap<string, StartPosition>, sink: EventSink, options: SubscriptionOptions) {
    this.feed = new ChangeFeed(services, call, start, options.groups);
    this.#services = services;
    this.#call = call;
    this.#sink = sink;
    this.#kind = options.kind;
    this.#tracker = options.tracker;
    this.#isOutdated = options.isOutdated;
    this.#access = new Access(services, call.principal);
    const { namespacePrefix, subtree, keyPrefix, values } = options.filter;
    this.#filter = { namespacePrefix, subtree, keyPrefix, values, scope: call.via === undefined ? call.principal.scope : null };
    sink.onClose(() => {
      services.dispatcher.leave(this);
      this.#resume?.();
    });
  }

  /** Waits until the feed's token may be sent, or the stream has ended. */
  async untilToken(): Promise<void> {
    while (!this.#sink.isClosed && !(await this.feed.hasToken())) await sleep(RETRY_MS);
    const { dispatcher, map } = this.#services;
    if (map.groups.every((group) => this.feed.groups.needs(group))) return;
    await Promise.all([dispatcher.ensureStarted(), this.feed.begin()]);
    dispatcher.sharePositions(this.feed);
  }

  /** Sends an event if the caller still has access, and waits until the client can take more. */
  async send(event: StreamEvent): Promise<void> {
    if (event.event !== 'compacted') this.#requireCurrent();
    this.#authorize();
    this.#write(framesOf([event]));
    if (this.#sink.isBusy) await this.#sink.flushed();
  }

  /** Sends changes until the client leaves, loses access, or the history no longer reaches back. */
  async run(offers: OrderedEvents | null = null): Promise<void> {
    assert(this.#state === 'opening', 'stream: it runs only once');
    [this.#state, this.#offers] = ['replaying', offers];
    while (!this.#sink.isClosed) {
      const failure = await this.#follow(offers);
      if (failure !== undefined) throw failure;
    }
  }

  /** Has the stream query its `OrderedEvents` again. */
  wake(): void {
    this.#isWoken = true;
    this.#services.dispatcher.wake(this);
  }

  /** Catches up and joins. Resolves when the stream is released. */
  async #follow(offers: OrderedEvents | null): Promise<Error | undefined> {
    const { dispatcher } = this.#services;
    for (;;) {
      assert(this.#state !== 'joined', 'stream: it reads while the dispatcher sends to it');
      const isReplaying = this.#state === 'replaying';
      await dispatcher.ensureStarted();
      await dispatcher.unreadable.requireReadable(this.feed.groups);
      await this.#sink.flushed();
      this.#authorize();
      if (this.#sink.isClosed) return undefined;
      const [from, sharedPosition] = [this.feed.position, dispatcher.position];
      this.#isWoken = false;
      const required = (await offers?.read(sharedPosition === null ? from : from.merged(sharedPosition))) ?? null;
      await this.#readPages(offers, (group) =>
        isReplaying ? Infinity : Math.max(dispatcher.position?.indexIn(group) ?? 0, required?.group === group ? required.index : 0),
      );
      if (this.feed.behind) continue;
      const hasBegun = await this.feed.begin();
      dispatcher.sharePositions(this.feed);
      for (const event of hasBegun ? ((await offers?.events(this.feed.position)) ?? []) : []) await this.send(event);
      this.#requireCurrent();
      // Clients take the second bookmark as the sign that they have caught up.
      if (isReplaying && hasBegun && this.#kind === 'watch' && this.#authorize() !== 'ended')
        this.#write(dispatcher.bookmarks.bookmarkAt(this.feed.position, this.#filter, this.feed.groups, false).frames);
      if (hasBegun) this.#state = 'catching-up';
      // A wider scope or a new offer needs another round.
      if (this.#authorize() !== 'same' || this.#isWoken) continue;
      if (hasBegun && dispatcher.join(this, this.#sentFilter(), this.feed)) return this.#untilReleased();
      // Neither side has moved, so the stream waits for the registry or a replica.
      if (this.feed.position === from && dispatcher.position === sharedPosition) await sleep(RETRY_MS);
    }
  }

  #sentFilter(): Filter {
    return this.#offers?.mayHaveCandidate === true ? { ...this.#filter, rollbacks: true } : this.#filter;
  }

  #untilReleased(): Promise<Error | undefined> {
    assert(this.#state === 'catching-up', 'stream: it joins before its replay has ended');
    assert(!this.feed.behind, 'stream: it joins with changes left to read');
    assert(!this.#isWoken, 'stream: it joins with outdated offers');
    [this.#state, this.#joinedAt, this.#isAhead] = ['joined', this.feed.position, true];
    return new Promise((resolve) => {
      this.#resume = resolve;
    });
  }

  async #readPages(offers: OrderedEvents | null, target: FeedRound['target']): Promise<void> {
    const { dispatcher, engine, rules } = this.#services;
    const { feed } = this;
    const filter = this.#filter;
    const round: FeedRound = {
      query: { ...filter, ...PAGE, rollbacks: offers !== null },
      target,
      quietUntil: (group, afterIndex) => dispatcher.quietUntil(filter, group, afterIndex),
      turn: async () => dispatcher.turns.take(),
    };
    for await (const item of feed.next(round)) {
      if (item.kind === 'change') {
        offers?.passed(item.command);
        const sentFilter = this.#sentFilter();
        const command = filterChanges(item.command, (change) => change.op !== 'rollback' || matchesFilter(sentFilter, change));
        if (command?.changes.some(({ op }) => op === 'rollback') === true) offers?.withdrawn();
        for (const event of command === null ? [] : commandEvents(rules, item.group, command, feed.position)) await this.send(event);
      } else {
        await this.send(compactedEvent(engine, feed.position, item.group, item.oldest));
        if (this.#kind === 'watch') this.#sink.close();
        else feed.skip(item.group, item.applied);
      }
      if (this.#sink.isClosed) return;
    }
  }

  deliver(delivery: Delivery, position: StreamPosition): number | null {
    this.#assertJoined();
    if (this.#sink.isBusy || this.#authorize() !== 'same' || this.#isOutdated?.() === true) return null;
    this.#isAhead &&= !position.covers(this.feed.position);
    const ahead = this.#isAhead ? this.feed : null;
    const frames = delivery.framesFor(this.#call, ahead);
    if (frames === null) return null;
    if (delivery.withdraws(ahead)) this.#offers?.withdrawn();
    return this.#write(frames);
  }

  check(isBookmarkDue: boolean, position: StreamPosition): number | null {
    this.#assertJoined();
    const error = this.#services.dispatcher.unreadable.errorFor(this.feed.groups);
    if (error !== null) throw error;
    if (this.#authorize() !== 'same' || this.#isOutdated?.() === true) return null;
    if (!isBookmarkDue || this.#kind !== 'watch' || this.#sink.isBusy) return 0;
    this.#isAhead &&= !position.covers(this.feed.position);
    const reached = this.#isAhead ? this.feed.position.merged(position) : position;
    const { stale, frames } = this.#services.dispatcher.bookmarks.bookmarkAt(reached, this.#filter, this.feed.groups, true);
    this.#staleBookmarks = stale && this.#call.consistency.mode !== 'eventual' ? this.#staleBookmarks + 1 : 0;
    if (this.#staleBookmarks <= STALE_END.bookmarks || Math.random() > STALE_END.chance) return this.#write(frames);
    this.#sink.close();
    return null;
  }

  released(position: StreamPosition, failure?: Error): void {
    this.#state = 'catching-up';
    this.feed.advanceTo(position);
    this.#resume?.(failure);
  }

  /** The dispatcher ends only this stream if this throws. */
  #assertJoined(): void {
    assert(this.#state === 'joined', 'stream: the dispatcher sends to it while it reads by itself');
    assert(this.feed.position === this.#joinedAt, 'stream: its feed has moved while it was joined');
  }

  #requireCurrent(): void {
    if (this.#isOutdated?.() === true) throw new StreamOutdated();
  }

  /** Ends the stream if the caller has lost any permission, and follows its scope if that has grown. */
  #authorize(): 'same' | 'wider' | 'ended' {
    const caller = this.#sink.isClosed ? null : this.#access.current();
    if (caller === null) {
      this.#sink.close();
      return 'ended';
    }
    if (this.#call.via !== undefined) return 'same';
    const [{ scope }, before] = [caller, this.#filter.scope];
    if (scope === before || (scope?.length === before?.length && scope?.every((one, at) => one === before?.[at]) === true)) return 'same';
    this.#filter = { ...this.#filter, scope };
    return 'wider';
  }

  #write(frames: Frames): number {
    if (this.#sink.isClosed || frames.bytes.length === 0) return 0;
    if (frames.id !== undefined) this.#tracker?.sent(frames.id);
    this.#sink.write(frames);
    return frames.bytes.length;
  }
}
