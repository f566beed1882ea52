/** Bookmarks of all streams. They cost no query, and those of one position are encoded once. */
import type { Routing } from '../routing/routing.ts';
import type { Filter } from './audiences.ts';
import { bookmarkEvent } from './change-events.ts';
import { type Frames, framesOf } from './stream-event.ts';
import type { StreamPosition } from './stream-position.ts';

export const BOOKMARK_MS = 5_000;

export class Bookmarks {
  /** Time at which the dispatcher began to read what it has not delivered in full; null if it is up to date. */
  backlogSinceMs: number | null = null;
  readonly #routing: Routing;
  /** Per group, a commit index that the replica has to apply, and since when it is known. */
  readonly #owed = new Map<string, { readonly index: number; readonly sinceMs: number }>();
  #last: { readonly position: StreamPosition; readonly stale: boolean; readonly frames: Frames } | null = null;

  constructor(routing: Routing) {
    this.#routing = routing;
  }

  /** @param hasJoined false for a stream that has just read to the end of the state itself */
  of(position: StreamPosition, { namespacePrefix, subtree }: Filter, hasJoined: boolean): Frames {
    const { map, waits } = this.#routing;
    const groups = namespacePrefix === null || subtree !== false ? map.groups : [map.place(namespacePrefix)];
    const isLate = hasJoined && this.backlogSinceMs !== null && waits.nowMs() - this.backlogSinceMs >= BOOKMARK_MS;
    const stale = groups.filter((group) => this.#isStale(group)).length > 0 || isLate;
    if (this.#last?.position !== position || this.#last.stale !== stale)
      this.#last = { position, stale, frames: framesOf(bookmarkEvent(position, stale)) };
    return this.#last.frames;
  }

  /** Whether the replica here has lost its leader, or has not applied what was committed a bookmark ago. */
  #isStale(group: string): boolean {
    const { engine, remote, waits } = this.#routing;
    if (!remote.isHere(group)) return false;
    const { stale, appliedIndex, commitIndex } = engine.view(group);
    const owed = this.#owed.get(group);
    if (owed !== undefined && appliedIndex < owed.index) return stale || waits.nowMs() - owed.sinceMs >= BOOKMARK_MS;
    if (commitIndex > appliedIndex) this.#owed.set(group, { index: commitIndex, sinceMs: waits.nowMs() });
    return stale;
  }
}
