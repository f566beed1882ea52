/**
 * Reads the changes of all groups from the state as one sequence, in log order within each group and without gaps, a page at a time. When a
 * namespace moves, its changes in the old group come before those in the new one.
 *
 * The dispatcher has one feed for the whole node. A stream uses its own only to catch up.
 */
import type { LogPosition } from '../../../lib/contract/model.ts';
import { DEFAULT_GROUP, REGISTRY_GROUP, type Token } from '../../../lib/contract/token.ts';
import type { Query, StateReadResult } from '../../state/types.ts';
import type { WatchCommand } from '../../state/watch-types.ts';
import type { Call } from '../call.ts';
import type { GroupFacts } from '../errors.ts';
import type { Routing } from '../routing/routing.ts';
import type { NeededGroups } from '../lists/needed-groups.ts';
import { MovedChanges, type StartPosition } from './moved-changes.ts';
import { LOG_START, StreamPosition } from './stream-position.ts';

/** An index beyond every log. */
const AFTER_ALL = 2 ** 40;

export type FeedQuery = Omit<Query<'changes'>, 'type' | 'of' | 'afterIndex'>;

/** What one call of `ChangeFeed.next` reads. */
export interface FeedRound {
  readonly query: FeedQuery;
  /** Index that a group has to reach. A group that is there already is not read. */
  target(group: string): number;
  /** A position up to which a group is known to have no change for the query after an index; null if there is none. */
  quietUntil?(group: string, afterIndex: number): LogPosition | null;
  /** Awaited before the first read. */
  turn?(): Promise<void>;
  /** Whether the changes of a group count as expired, because the feed has no position in it. */
  isUnknown?(group: string): boolean;
  /** Gets `GroupFacts.replica` of each page that another node has read. */
  onRemote?(group: string, replica: string): void;
  /** Gets the error of a group's read, after which the round continues with the next group. By default it is thrown. */
  readonly onFailure?: ((group: string, error: unknown) => void) | undefined;
}

/** Next item of a feed. */
export type FeedItem =
  | { readonly kind: 'change'; readonly group: string; readonly command: WatchCommand }
  /** The group no longer has all changes that the stream has not read yet. `isBlocked`: `applied` includes a move that the registry here lacks. */
  | {
      readonly kind: 'compacted';
      readonly group: string;
      readonly oldest: LogPosition;
      readonly applied: LogPosition;
      readonly isBlocked: boolean;
    };

type Page = Pick<StateReadResult<'changes'>, 'data' | 'applied' | 'ownershipIndex' | 'guard'> &
  Pick<GroupFacts, 'replica'> & { readonly archived: boolean };

/** Reads a page of a group's changes, wherever they are. Null if the group has just been retired: the next read finds its archive. */
export async function readPage(services: Routing, call: Call, group: string, query: Query<'changes'>): Promise<Page | null> {
  const { engine, gate, reads, remote, map } = services;
  const archived = map.archived.some(({ id }) => id === group);
  const [sourceGroup, sourceQuery] = archived ? [DEFAULT_GROUP, { ...query, of: group }] : [group, query];
  try {
    const { data, applied, ownershipIndex, guard, replica }: Omit<Page, 'archived'> = remote.isHere(sourceGroup)
      ? await gate.pass(sourceQuery, engine.read(sourceGroup, sourceQuery), call)
      : await reads.readGroup(sourceGroup, sourceQuery, call);
    return { data, applied, ownershipIndex, guard, replica, archived };
  } catch (error) {
    map.refresh();
    if (!archived && map.archived.some(({ id }) => id === group)) return null;
    throw error;
  }
}

/** The call for reads that accept any state of a replica. */
export function eventualCall(call: Call): Call {
  const { principal, requestId, disconnectSignal, relayed, restricted, via } = call;
  const { maxWaitMs, onTimeout, node } = call.consistency;
  // Streams keep this object, and one made by spreading is larger.
  return {
    principal,
    requestId,
    disconnectSignal,
    relayed,
    restricted,
    via,
    consistency: { mode: 'eventual', token: [], maxWaitMs, onTimeout, node },
  };
}

export class ChangeFeed {
  readonly #services: Routing;
  readonly #call: Call;
  readonly #movedChanges: MovedChanges;
  readonly groups: NeededGroups;
  #position: StreamPosition;
  /** Whether the position is where the stream starts, by all moves up to then. */
  #hasBegun = false;
  readonly #isResumed: boolean;
  /** Whether another page can be read at once. */
  behind = false;
  #isWaiting = false;
  /** Whether the current round has advanced any group. */
  #hasAdvanced = false;
  /** Groups whose last page stopped at a move. */
  #blockedGroups: Set<string> | null = null;

  /** @param start positions from `startPositions` */
  constructor(services: Routing, call: Call, start: ReadonlyMap<string, StartPosition>, groups: NeededGroups) {
    this.#services = services;
    this.groups = groups;
    this.#position = this.#startingAt(start);
    this.#isResumed = [...start.values()].some(({ requestedFrom }) => requestedFrom !== null);
    this.#call = eventualCall(call);
    this.#movedChanges = new MovedChanges(services, this.#call, start, groups);
  }

  #startingAt(start: ReadonlyMap<string, LogPosition>): StreamPosition {
    const ended = this.#services.map.archived.map(({ id }) => id).filter((id) => !start.has(id));
    return new StreamPosition(this.#services, start, new Set(ended));
  }

  /** Position after the last item. */
  get position(): StreamPosition {
    return this.#position;
  }

  /** Whether changes wait for a move: for the registry here to know it, or for the last changes of the group that has given the range. */
  get isBlocked(): boolean {
    return (
      !this.#hasBegun ||
      [...(this.#blockedGroups ?? [])].some((group) => this.groups.needs(group) && this.#services.map.groups.includes(group))
    );
  }

  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  /** Whether the token may be sent. Until the moves after a resumed stream's start are known, it could skip changes in the receiving group. */
  async hasToken(): Promise<boolean> {
    return !this.#isResumed || this.begin();
  }

  /** Decides where the feed starts. False while the registry here is behind. */
  async begin(onFailure?: FeedRound['onFailure']): Promise<boolean> {
    if (this.#hasBegun) return true;
    const start = await this.#movedChanges.begin(onFailure);
    if (start !== null) this.#position = this.#startingAt(start);
    this.#hasBegun = start !== null;
    return this.#hasBegun;
  }

  /** Reads one page of every group that has not reached its target. */
  async *next(round: FeedRound): AsyncGenerator<FeedItem> {
    // A group that waits needs the others to read on, even if they have reached their targets.
    const shouldReadAll = this.#isWaiting;
    this.behind = false;
    this.#isWaiting = false;
    this.#hasAdvanced = false;
    if (!(await this.begin(round.onFailure))) return;
    const { ending } = this.#position;
    let hasTurn = false;
    for (const group of [...ending, ...this.#services.map.groups]) {
      const target = shouldReadAll || ending.includes(group) ? Infinity : round.target(group);
      if (this.#position.indexIn(group) >= target || !this.#shouldRead(group)) continue;
      if (!hasTurn && round.turn !== undefined) await round.turn();
      hasTurn = true;
      const quiet = round.quietUntil?.(group, this.#position.indexIn(group)) ?? null;
      if (quiet !== null && this.#waitIndex(group, quiet) === null) this.#advance(group, quiet);
      try {
        if (this.#position.indexIn(group) < target) yield* this.#readPage(group, round, target);
      } catch (error) {
        if (round.onFailure === undefined || ending.includes(group)) throw error;
        round.onFailure(group, error);
      }
    }
    if (this.#isWaiting && (this.#hasAdvanced || !shouldReadAll)) this.behind = true;
  }

  /** The archive of a retired group is in `default`, so it can always be read. */
  #shouldRead(group: string): boolean {
    return this.groups.needs(group) || this.#services.map.isRetired(group);
  }

  async *#readPage(group: string, round: FeedRound, target: number): AsyncGenerator<FeedItem> {
    const afterIndex = this.#position.indexIn(group);
    const page = await readPage(this.#services, this.#call, group, { type: 'changes', afterIndex, ...round.query });
    if (page === null) {
      this.behind = true;
      return;
    }
    const { data, applied, archived, replica, ownershipIndex = 0 } = page;
    if (replica !== undefined) round.onRemote?.(group, replica);
    const blockedFrom = archived ? null : await this.#movedChanges.unexplainedFrom(group, ownershipIndex);
    if (blockedFrom === null) this.#blockedGroups?.delete(group);
    else (this.#blockedGroups ??= new Set()).add(group);
    if (data.kind === 'compacted' || round.isUnknown?.(group) === true) {
      yield {
        kind: 'compacted',
        group,
        oldest: data.kind === 'compacted' ? data.oldest : applied,
        applied,
        isBlocked: blockedFrom !== null,
      };
      return;
    }
    const isBlocked = ({ index }: LogPosition): boolean => blockedFrom !== null && index >= blockedFrom;
    for (const found of data.commands) {
      if (isBlocked(found.position)) return;
      if (this.#waitIndex(group, found.position) !== null) return this.#advanceToMove(group, found.position, page);
      const command = this.unseenPart(group, found);
      this.#advance(group, found.position);
      if (command !== null) yield { kind: 'change', group, command };
    }
    if (isBlocked(data.upTo)) return;
    if (this.#waitIndex(group, data.upTo) !== null) return this.#advanceToMove(group, data.upTo, page);
    if (data.upTo.index > this.#position.indexIn(group)) this.#advance(group, data.upTo);
    if (data.more) this.behind ||= data.upTo.index < target;
    else if (archived) this.#position = this.#position.withGroupEnded(group);
  }

  /** The part of a command that comes after this feed's position; null if there is none. */
  unseenPart(group: string, command: WatchCommand): WatchCommand | null {
    const { index } = command.position;
    if (index <= this.#position.indexIn(group)) return null;
    if (this.#services.map.epoch === 0) return command;
    return filterChanges(command, ({ namespace }) => !this.#movedChanges.isPast(namespace, group, index));
  }

  #advance(group: string, to: LogPosition): void {
    this.#position = this.#position.withGroupAt(group, to);
    this.#hasAdvanced = true;
  }

  /**
   * The index before `next` at which a group has to wait, because another one has yet to send its last changes of a namespace that moved
   * here. Null if there is none.
   */
  #waitIndex(group: string, next: LogPosition): number | null {
    const { map } = this.#services;
    if (map.epoch === 0) return null;
    const position = this.#position;
    const starts = map.registry.ledger
      .filter(({ to, toStartIndex }) => to === group && next.index >= toStartIndex && position.indexIn(group) < toStartIndex)
      .filter(({ from, fromFinalIndex }) => map.knows(from) && this.#shouldRead(from) && position.indexIn(from) < fromFinalIndex)
      .map(({ toStartIndex }) => toStartIndex);
    return starts.length === 0 ? null : Math.min(...starts) - 1;
  }

  /**
   * Advances a group that has no change before `next` up to the move that it waits at. If a range moved there and back, the other group
   * waits for just that. The token has to show it as well: a stream that resumes would otherwise repeat what followed the first move.
   */
  async #advanceToMove(group: string, next: LogPosition, { archived }: Page): Promise<void> {
    const { engine, reads, remote } = this.#services;
    const [at, index] = [this.#position.groups.get(group) ?? LOG_START, this.#waitIndex(group, next) ?? 0];
    this.#isWaiting = true;
    (this.#blockedGroups ??= new Set()).add(group);
    if (index <= at.index) return;
    // The term is not validated in a retired group, nor below the oldest one that is kept.
    let { term } = next;
    if (!archived && at.term !== term) {
      // An empty range, of which only the position at its end is wanted.
      const query = { type: 'touched', afterIndex: AFTER_ALL, toIndex: index, rowsMax: 0 } as const;
      const read = remote.isHere(group) ? engine.read(group, query) : await reads.readGroup(group, query, this.#call);
      // Another replica has answered, which is behind the first one. The next round tries again.
      if (read.applied.index < index) return;
      term = read.data?.position.term ?? term;
    }
    this.#advance(group, { term, index });
  }

  /** Skips changes that a group no longer has, and continues from now. */
  skip(group: string, to: LogPosition): void {
    const isRetired = this.#services.map.archived.some(({ id }) => id === group);
    this.#position = isRetired ? this.#position.withGroupEnded(group) : this.#position.withGroupAt(group, to);
  }

  /** Takes the positions of the groups that this feed does not follow. @param other has passed no move that the registry here lacks */
  adopt(other: StreamPosition): void {
    if (!this.#hasBegun) return;
    for (const [group, at] of other.groups)
      if (at.index > this.#position.indexIn(group) && !this.#shouldRead(group)) this.#position = this.#position.withGroupAt(group, at);
  }

  /** Continues after a position up to which the stream got its changes from the dispatcher. */
  advanceTo(position: StreamPosition): void {
    this.#position = this.#position.merged(position);
  }
}

/** The command with those of its changes that fit: the same object if all do, and null if none does. */
export function filterChanges(command: WatchCommand, matches: (change: WatchCommand['changes'][number]) => boolean): WatchCommand | null {
  const changes = command.changes.filter(matches);
  if (changes.length === 0) return null;
  return changes.length === command.changes.length ? command : { ...command, changes };
}

/**
 * Position at which a stream starts in each group. A group that the token names starts there. One that was created after the token starts
 * at its beginning, and any other starts now.
 *
 * @param currentStates applied positions that the stream's first read saw
 */
export function startPositions(
  { map }: Pick<Routing, 'map'>,
  since: Token,
  currentStates: readonly { readonly group: string; readonly applied: LogPosition }[],
): ReadonlyMap<string, StartPosition> {
  const positions = new Map<string, StartPosition>();
  const epoch = since.reduce((max, { group, index }) => (group === REGISTRY_GROUP && index > max ? index : max), 0n);
  const isFromStart = since.some(({ group, index }) => group === DEFAULT_GROUP && index === 0n);
  // A retired group has no current position: it gets no new changes.
  const ended = map.archived.map(({ id }) => ({ group: id, applied: null }));
  for (const { group, applied } of [...currentStates, ...ended]) {
    const named = since.filter((element) => element.group === group);
    const [highest] = named.toSorted((a, b) => (a.index > b.index ? -1 : 1));
    const createdEpoch = map.registry.groups.find(({ id }) => id === group)?.createdEpoch ?? 0;
    const isNew = since.length > 0 && BigInt(createdEpoch) > epoch;
    if (highest !== undefined)
      positions.set(group, { term: Number(highest.term), index: Number(highest.index), requestedFrom: Number(highest.index) });
    else if (isFromStart || isNew) positions.set(group, { ...LOG_START, requestedFrom: isFromStart ? 0 : null });
    else if (applied !== null) positions.set(group, { term: applied.term, index: applied.index, requestedFrom: null });
  }
  return positions;
}
