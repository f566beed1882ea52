/**
 * Orders the changes of a namespace that moves between groups: changes in the giving group come before those in the receiving one. If the
 * registry on this node does not know of a move yet, the receiving group does.
 */
import type { LogPosition } from '../../../lib/contract/model.ts';
import type { Call } from '../call.ts';
import type { Routing } from '../routing/routing.ts';
import type { NeededGroups } from '../lists/needed-groups.ts';

/** Position at which a stream starts in a group. */
export interface StartPosition extends LogPosition {
  /**
   * First index whose changes the consumer has asked for. Null if it has named no version of this group; if a namespace has left the group,
   * the consumer then wants only later changes.
   */
  readonly requestedFrom: number | null;
}

export class MovedChanges {
  readonly #services: Routing;
  readonly #call: Call;
  readonly #groups: NeededGroups;
  #start: ReadonlyMap<string, StartPosition>;
  /** Per group, the latest change of its moves that the registry here is known to reflect. */
  #explainedIndexes: Map<string, number> | null = null;

  /** @param call call for reads that accept any state of a replica */
  constructor(services: Routing, call: Call, start: ReadonlyMap<string, StartPosition>, groups: NeededGroups) {
    this.#groups = groups;
    this.#services = services;
    this.#call = call;
    this.#start = start;
  }

  /**
   * Decides where the stream starts in each group, so that no group starts behind a move whose earlier changes are still to be sent.
   *
   * @param onFailure gets the error of a group that cannot be read, which then has no start. By default it is thrown
   * @returns null while the registry here does not know every move that the groups have made by then
   */
  async begin(onFailure?: (group: string, error: unknown) => void): Promise<ReadonlyMap<string, LogPosition> | null> {
    const { engine, map, reads, remote } = this.#services;
    for (const group of map.groups) {
      const start = this.#start.get(group)?.index ?? 0;
      if (map.epoch === 0 || start === 0) continue;
      try {
        const query = { type: 'move', move: '' } as const;
        const { ownershipIndex = 0 } = remote.isHere(group) ? engine.read(group, query) : await reads.readGroup(group, query, this.#call);
        const from = await this.unexplainedFrom(group, ownershipIndex);
        if (from !== null && from <= start) return null;
      } catch (error) {
        if (onFailure === undefined) throw error;
        onFailure(group, error);
        this.#start = new Map([...this.#start].filter(([one]) => one !== group));
      }
    }
    while (this.#startEarlier());
    return this.#start;
  }

  /**
   * Lets one group start before a range arrived there, if the consumer has asked for changes from before the move. False if all groups
   * start early enough.
   */
  #startEarlier(): boolean {
    for (const { from, to, range, fromFinalIndex, toStartIndex } of this.#services.map.registry.ledger) {
      const [before, after] = [this.#start.get(from), this.#start.get(to)];
      const requestedFrom = toStartIndex - 1;
      if ((before?.requestedFrom ?? Infinity) >= fromFinalIndex || (after?.requestedFrom ?? Infinity) <= requestedFrom) continue;
      if (!this.#groups.concerns(range)) continue;
      const isEarly = after !== undefined && after.index <= requestedFrom;
      this.#start = new Map(this.#start).set(to, { ...(isEarly ? after : this.#positionAt(to, requestedFrom)), requestedFrom });
      return true;
    }
    return false;
  }

  /** Position at an index, or the start of the log if no replica on this node knows the term. */
  #positionAt(group: string, index: number): LogPosition {
    const { engine, remote } = this.#services;
    const term = remote.isHere(group) ? engine.termAt(group, index) : 'below-floor';
    return typeof term === 'number' ? { term, index } : { term: 0, index: 0 };
  }

  /**
   * First index at which a group kept a range that this node's registry does not route to it yet; null if there is none.
   *
   * @param ownershipIndex index at which the group's moves last changed, in the state that the changes were read from
   */
  async unexplainedFrom(group: string, ownershipIndex: number): Promise<number | null> {
    if (ownershipIndex <= (this.#explainedIndexes?.get(group) ?? 0)) return null;
    const { engine, map, reads, remote } = this.#services;
    const query = { type: 'moves' } as const;
    const { data, ownershipIndex: at = 0 } = remote.isHere(group)
      ? engine.read(group, query)
      : await reads.readGroup(group, query, this.#call);
    // Another replica has answered, which is behind the first one.
    if (at < ownershipIndex) return 0;
    const unknownMoveIndexes = (): readonly number[] =>
      data.filter(({ state, move }) => state === 'owned' && !map.isMoveDone(move)).map(({ index }) => index);
    if (unknownMoveIndexes().length > 0) map.refresh();
    const [...indexes] = unknownMoveIndexes();
    if (indexes.length > 0) return Math.min(...indexes);
    (this.#explainedIndexes ??= new Map()).set(group, at);
    return null;
  }

  /** Whether a change is older than what the stream starts from, because its namespace had moved to another group by then. */
  isPast(namespace: string, group: string, index: number): boolean {
    const rows = this.#services.map.movesOutOf(group, namespace);
    return rows.some(
      ({ to, fromFinalIndex, toStartIndex }) =>
        index <= fromFinalIndex && ((this.#start.get(to)?.index ?? 0) >= toStartIndex || this.isPast(namespace, to, toStartIndex)),
    );
  }
}
