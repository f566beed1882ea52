/**
 * The changes of all groups as one stream, in log order within each group and without gaps. The stream is pulled: nothing is read until the
 * consumer has taken what came before, so a slow consumer costs one page of memory.
 *
 * The stream keeps one position per group, so it can resume from the token of any event. When a namespace moves, its changes in the old
 * group come before those in the new one.
 */
import type { LogPosition } from '../../../lib/contract/model.ts';
import { DEFAULT_GROUP, REGISTRY_GROUP, type Token, formatFullVersion, formatVersion } from '../../../lib/contract/token.ts';
import type { Query, ReadAnswer, Scope } from '../../state/types.ts';
import type { WatchCommand } from '../../state/watch-types.ts';
import type { Call } from '../call.ts';
import type { Services } from '../context.ts';
import { historyOf } from '../../consistency/token-check.ts';
import { MovedChanges } from './moved-changes.ts';
import type { StartPosition } from './moved-changes.ts';
import type { Alarm, StreamEvent } from './stream-event.ts';

const NOTHING: LogPosition = { term: 0, index: 0 };
/** Interval at which groups without a replica on this node are asked for changes. */
export const REMOTE_POLL_MS = 250;

export interface FeedQuery {
  readonly namespacePrefix: string | null;
  readonly subtree?: boolean | undefined;
  readonly keyPrefix: string;
  readonly values: boolean;
  readonly rowsMax: number;
  readonly bytesMax: number;
}

/** Next item of a feed. */
export type FeedItem =
  | { readonly kind: 'change'; readonly group: string; readonly command: WatchCommand }
  /** The group no longer has all changes that the stream has not read yet. */
  | { readonly kind: 'compacted'; readonly group: string; readonly oldest: LogPosition; readonly applied: LogPosition };

export class ChangeFeed {
  readonly #services: Services;
  readonly #query: FeedQuery;
  readonly #positions: Map<string, LogPosition>;
  readonly #moved: MovedChanges;
  /** Whether the positions are where the stream starts, by all moves up to then. */
  #hasBegun = false;
  readonly #isResumed: boolean;
  readonly #listening = new Map<string, () => void>();
  /** Index up to which a group has no more changes, if that is beyond the last change that was sent. Other groups may wait for it. */
  readonly #reached = new Map<string, number>();
  /** Retired groups whose changes have all been sent. */
  readonly #ended = new Set<string>();
  readonly #alarm: Alarm;
  readonly #call: Call;
  /** Whether another page can be read at once. */
  behind = false;
  #waits = false;
  /** Whether the current round has advanced any group. */
  #advanced = false;

  /** @param start positions from `startPositions` */
  constructor(services: Services, call: Call, query: FeedQuery, start: ReadonlyMap<string, StartPosition>, alarm: Alarm) {
    this.#services = services;
    this.#query = query;
    this.#positions = new Map(start);
    this.#isResumed = [...start.values()].some(({ askedFrom }) => askedFrom !== null);
    this.#alarm = alarm;
    this.#call = { ...call, consistency: { ...call.consistency, mode: 'eventual', token: [] } };
    this.#moved = new MovedChanges(services, this.#call, start);
    this.#listen();
  }

  /** Whether some group has no replica on this node, and has to be asked for changes at intervals. */
  get polls(): boolean {
    return this.#services.map.groups.some((group) => !this.#services.remote.isHere(group));
  }

  get positions(): ReadonlyMap<string, LogPosition> {
    return this.#positions;
  }

  /** Token to resume from, with histories. Undefined if the cluster has one group and nothing was read of it yet. */
  get token(): string | undefined {
    const { engine, map } = this.#services;
    if (map.epoch === 0) {
      const position = this.#positions.get(DEFAULT_GROUP) ?? NOTHING;
      return position.index === 0 ? undefined : formatFullVersion(historyOf(engine, DEFAULT_GROUP), DEFAULT_GROUP, position);
    }
    const elements = [...this.#lines()].map(([group, position]) => formatFullVersion(historyOf(engine, group), group, position));
    return elements.join(',');
  }

  /** Token to resume from without histories, for people to read. */
  get version(): string {
    const { map } = this.#services;
    if (map.epoch === 0) return formatVersion(DEFAULT_GROUP, this.#positions.get(DEFAULT_GROUP) ?? NOTHING);
    return [...this.#lines()].map(([group, position]) => formatVersion(group, position)).join(',');
  }

  *#lines(): Generator<readonly [string, LogPosition]> {
    const { groups, epoch } = this.#services.map;
    for (const group of [...groups, ...this.#ending()]) {
      const position = this.#positions.get(group);
      if (position !== undefined) yield [group, position];
    }
    yield [REGISTRY_GROUP, { term: 0, index: epoch }];
  }

  /** Retired groups whose changes may not all have been sent. */
  #ending(): readonly string[] {
    const open = this.#services.map.archived.filter(({ id }) => this.#positions.has(id) && !this.#ended.has(id));
    return open.map(({ id }) => id);
  }

  /** Whether `token` may be sent. Until the moves after a resumed stream's start are known, it could skip changes in the receiving group. */
  async hasToken(): Promise<boolean> {
    return this.#hasBegun || !this.#isResumed || this.#begin();
  }

  /** False while the registry here is behind. Its next change wakes the consumer. */
  async #begin(): Promise<boolean> {
    const start = await this.#moved.begin();
    for (const [group, position] of start ?? []) this.#positions.set(group, position);
    this.#hasBegun = start !== null;
    return this.#hasBegun;
  }

  /** Reads one page of every group. */
  async *next(scope: Scope): AsyncGenerator<FeedItem> {
    this.#listen();
    this.behind = false;
    this.#waits = false;
    this.#advanced = false;
    if (!this.#hasBegun && !(await this.#begin())) return;
    for (const group of [...this.#ending(), ...this.#services.map.groups]) yield* this.#page(group, scope);
    if (this.#waits && this.#advanced) this.behind = true;
  }

  async *#page(group: string, scope: Scope): AsyncGenerator<FeedItem> {
    // A group that the stream has not seen starts at index 0: all its changes are news.
    const from = this.#positions.get(group) ?? NOTHING;
    const query = { type: 'changes', afterIndex: from.index, scope, ...this.#query } as const;
    const answer = await this.#ask(group, query);
    // The group has just been retired: the next round reads the rest from its archive.
    if (answer === null) {
      this.behind = true;
      return;
    }
    const { data, applied, archived, ownershipIndex = 0 } = answer;
    const held = archived ? null : await this.#moved.unexplainedFrom(group, ownershipIndex);
    if (data.kind === 'compacted') {
      yield { kind: 'compacted', group, oldest: data.oldest, applied };
      return;
    }
    const isHeld = ({ index }: LogPosition): boolean => held !== null && index >= held;
    const isPast = ({ namespace }: { readonly namespace: string }, { position }: WatchCommand): boolean =>
      this.#moved.isPast(namespace, group, position.index);
    for (const command of data.commands) {
      if (isHeld(command.position) || this.#mustWait(group, command.position)) return;
      this.#advance(group, command.position);
      const changes = this.#services.map.epoch === 0 ? command.changes : command.changes.filter((change) => !isPast(change, command));
      if (changes.length > 0) yield { kind: 'change', group, command: changes === command.changes ? command : { ...command, changes } };
    }
    if (isHeld(data.upTo) || this.#mustWait(group, data.upTo)) return;
    if (data.upTo.index > from.index) this.#advance(group, data.upTo);
    if (data.more) this.behind = true;
    else if (archived) this.#ended.add(group);
  }

  async #ask(
    group: string,
    query: Query<'changes'>,
  ): Promise<(Pick<ReadAnswer<'changes'>, 'data' | 'applied' | 'ownershipIndex'> & { readonly archived: boolean }) | null> {
    const { engine, gate, reads, remote, map } = this.#services;
    const archived = map.archived.some(({ id }) => id === group);
    const [asked, question] = archived ? [DEFAULT_GROUP, { ...query, of: group }] : [group, query];
    try {
      const answer = remote.isHere(asked)
        ? await gate.pass(question, engine.read(asked, question), this.#call)
        : await reads.ofGroup(asked, question, this.#call);
      return { ...answer, archived };
    } catch (error) {
      map.refresh();
      if (!archived && map.archived.some(({ id }) => id === group)) return null;
      throw error;
    }
  }

  #advance(group: string, to: LogPosition): void {
    this.#positions.set(group, to);
    this.#advanced = true;
  }

  #indexOf(group: string): number {
    return Math.max(this.#positions.get(group)?.index ?? 0, this.#reached.get(group) ?? 0);
  }

  /**
   * Whether a group has to wait because another one has yet to send its last changes of a namespace that moved here. Everything before the
   * move has been sent then.
   */
  #mustWait(group: string, { index }: LogPosition): boolean {
    const { map } = this.#services;
    if (map.epoch === 0) return false;
    const at = this.#positions.get(group)?.index ?? 0;
    const open = [...map.groups, ...this.#ending()];
    const starts = map.registry.ledger
      .filter(({ to, toStartIndex }) => to === group && index >= toStartIndex && at < toStartIndex)
      .filter(({ from, fromFinalIndex }) => open.includes(from) && this.#indexOf(from) < fromFinalIndex)
      .map(({ toStartIndex }) => toStartIndex);
    if (starts.length === 0) return false;
    const reached = Math.min(...starts) - 1;
    // The group can still report that it has no changes before the move. The other group may be waiting for just that, if a range moved
    // there and back.
    if (reached > this.#indexOf(group)) {
      this.#reached.set(group, reached);
      this.#advanced = true;
    }
    this.#waits = true;
    return true;
  }

  /** Skips changes that a group no longer has, and continues from now. */
  skip(group: string, to: LogPosition): void {
    if (this.#services.map.archived.some(({ id }) => id === group)) this.#ended.add(group);
    else this.#positions.set(group, to);
  }

  #listen(): void {
    const { engine, map, remote } = this.#services;
    for (const group of map.groups) {
      if (this.#listening.has(group) || !remote.isHere(group)) continue;
      this.#listening.set(
        group,
        engine.onApplied(group, () => this.#alarm.wake()),
      );
    }
  }

  close(): void {
    for (const end of this.#listening.values()) end();
    this.#listening.clear();
  }
}

/**
 * Position at which a stream starts in each group. A group that the token names starts there. One that was created after the token starts
 * at its beginning, and any other starts now.
 *
 * @param now applied positions that the stream's first read saw
 */
export function startPositions(
  { map }: Pick<Services, 'map'>,
  since: Token,
  now: readonly { readonly group: string; readonly applied: LogPosition }[],
): ReadonlyMap<string, StartPosition> {
  const positions = new Map<string, StartPosition>();
  const epoch = since.reduce((max, { group, index }) => (group === REGISTRY_GROUP && index > max ? index : max), 0n);
  const everything = since.some(({ group, index }) => group === DEFAULT_GROUP && index === 0n);
  // A retired group has no position `now`: it gets no new changes.
  const ended = map.archived.map(({ id }) => ({ group: id, applied: null }));
  for (const { group, applied } of [...now, ...ended]) {
    const named = since.filter((element) => element.group === group);
    const [highest] = named.toSorted((a, b) => (a.index > b.index ? -1 : 1));
    const created = map.registry.groups.find(({ id }) => id === group)?.createdEpoch ?? 0;
    const isNew = since.length > 0 && BigInt(created) > epoch;
    if (highest !== undefined)
      positions.set(group, { term: Number(highest.term), index: Number(highest.index), askedFrom: Number(highest.index) });
    else if (everything || isNew) positions.set(group, { ...NOTHING, askedFrom: everything ? 0 : null });
    else if (applied !== null) positions.set(group, { ...applied, askedFrom: null });
  }
  return positions;
}

/** The event that tells a consumer of a gap: the changes after its position are no longer kept. */
export function compactedEvent(
  services: Services,
  feed: ChangeFeed,
  { group, oldest }: { readonly group: string; readonly oldest: LogPosition },
): StreamEvent {
  const { engine } = services;
  const token = [...feed.positions].map(([other, position]) =>
    formatFullVersion(historyOf(engine, other), other, other === group ? oldest : position),
  );
  return { event: 'compacted', data: { oldest: formatVersion(group, oldest), token: token.join(',') } };
}
