/** Bookmarks of all streams. They cost no query, and those of one position are encoded once. */
import type { LogPosition } from '../../../lib/contract/model.ts';
import type { GroupView } from '../../engine/types.ts';
import type { Routing } from '../routing/routing.ts';
import type { Filter } from './audiences.ts';
import { bookmarkEvent } from './change-events.ts';
import type { NeededGroups } from '../lists/needed-groups.ts';
import { type Frames, framesOf } from './stream-event.ts';
import type { StreamPosition } from './stream-position.ts';

export const BOOKMARK_MS = 5_000;

export class Bookmarks {
  /** Time at which the dispatcher began to read what it has not delivered in full; null if it is up to date. */
  backlogSinceMs: number | null = null;
  /** Time since which changes have waited for a move; null if none do. */
  blockedSinceMs: number | null = null;
  readonly #routing: Routing;
  /** Per group, a commit index that the replica has to apply, and since when it is known. */
  readonly #unappliedCommits = new Map<string, { readonly index: number; readonly sinceMs: number }>();
  /** Per group without a replica here, the replica that was polled last. */
  readonly #remoteViews = new Map<string, Pick<GroupView, 'stale' | 'appliedIndex' | 'commitIndex'>>();
  #lastBookmark: { readonly position: StreamPosition; readonly stale: boolean; readonly frames: Frames } | null = null;

  constructor(routing: Routing) {
    this.#routing = routing;
  }

  /** @param replica its member of `X-Confman-Replica`, which has a lag unless it is stale */
  recordPoll(group: string, replica: string, { index }: LogPosition): void {
    const [, lag] = /;lag=(\d+)/.exec(replica) ?? [];
    this.#remoteViews.set(group, { stale: lag === undefined, appliedIndex: index, commitIndex: index + Number(lag ?? 0) });
  }

  /** @param hasJoined false for a stream that has just read to the end of the state itself */
  framesAt(position: StreamPosition, { namespacePrefix, subtree }: Filter, needed: NeededGroups, hasJoined: boolean): Frames {
    const { map, waits } = this.#routing;
    const groups =
      namespacePrefix === null || subtree !== false ? map.groups.filter((group) => needed.needs(group)) : [map.groupOf(namespacePrefix)];
    const sinceMs = this.blockedSinceMs ?? (hasJoined ? this.backlogSinceMs : null);
    const isLate = sinceMs !== null && waits.monotonicMs() - sinceMs >= BOOKMARK_MS;
    const stale = groups.filter((group) => this.#isStale(group)).length > 0 || isLate;
    if (this.#lastBookmark?.position !== position || this.#lastBookmark.stale !== stale)
      this.#lastBookmark = { position, stale, frames: framesOf(bookmarkEvent(position, stale)) };
    return this.#lastBookmark.frames;
  }

  /** Whether the replica that is read has lost its leader, or has not applied what was committed a bookmark ago. */
  #isStale(group: string): boolean {
    const { engine, remote, waits } = this.#routing;
    const view = remote.isHere(group) ? engine.view(group) : this.#remoteViews.get(group);
    if (view === undefined) return false;
    const { stale, appliedIndex, commitIndex } = view;
    const unapplied = this.#unappliedCommits.get(group);
    if (unapplied !== undefined && appliedIndex < unapplied.index) return stale || waits.monotonicMs() - unapplied.sinceMs >= BOOKMARK_MS;
    if (commitIndex > appliedIndex) this.#unappliedCommits.set(group, { index: commitIndex, sinceMs: waits.monotonicMs() });
    return stale;
  }
}
