/** Bookmarks of all streams. They cost no query, and those of one position are encoded once. */
import type { Routing } from '../routing/routing.ts';
import type { Filter } from './audiences.ts';
import { bookmarkEvent } from './change-events.ts';
import type { NeededGroups } from '../lists/needed-groups.ts';
import { type Frames, framesOf } from './stream-event.ts';
import type { StreamPosition } from './stream-position.ts';

export const BOOKMARK_MS = 5_000;

interface Bookmark {
  readonly position: StreamPosition;
  readonly stale: boolean;
  readonly frames: Frames;
}

export class Bookmarks {
  /** Time at which the dispatcher began to read what it has not delivered in full; null if it is up to date. */
  backlogSinceMs: number | null = null;
  /** Time since which changes have waited for a move; null if none do. */
  blockedSinceMs: number | null = null;
  readonly #routing: Routing;
  /** Groups without a replica here whose replica was stale when it was last polled. */
  readonly #staleRemotes = new Set<string>();
  #lastBookmark: Bookmark | null = null;

  constructor(routing: Routing) {
    this.#routing = routing;
  }

  /** @param replica its member of `X-Confman-Replica` */
  recordPoll(group: string, replica: string): void {
    if (replica.includes(';stale=')) this.#staleRemotes.add(group);
    else this.#staleRemotes.delete(group);
  }

  /** @param hasJoined false for a stream that has just read to the end of the state itself */
  bookmarkAt(position: StreamPosition, { namespacePrefix, subtree }: Filter, needed: NeededGroups, hasJoined: boolean): Bookmark {
    const { engine, map, remote, waits } = this.#routing;
    const groups =
      namespacePrefix === null || subtree !== false ? map.groups.filter((group) => needed.needs(group)) : [map.groupOf(namespacePrefix)];
    const sinceMs = this.blockedSinceMs ?? (hasJoined ? this.backlogSinceMs : null);
    const isLate = sinceMs !== null && waits.monotonicMs() - sinceMs >= BOOKMARK_MS;
    const stale = isLate || groups.some((group) => (remote.isHere(group) ? engine.view(group).stale : this.#staleRemotes.has(group)));
    if (this.#lastBookmark?.position !== position || this.#lastBookmark.stale !== stale)
      this.#lastBookmark = { position, stale, frames: framesOf([bookmarkEvent(position, stale)]) };
    return this.#lastBookmark;
  }
}
