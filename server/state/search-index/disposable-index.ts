/**
 * The search index of a state. No result depends on it: after any failure it is removed, queries run without it, and it is rebuilt later.
 * If indexing hits corruption of the state itself, the next query that hits it reports it.
 *
 * Its file exists only from the first `advance` until `remove`, because an index that is not updated would keep deleted values.
 */
import { removeDatabase } from '../database-files.ts';
import { type Connection, connectIndex } from '../database.ts';
import type { EventFilter } from './event-filter.ts';
import { SearchIndex, type IndexProgress } from './search-index.ts';

/** Number of calls of `advance` for which an index that failed is left alone. While nothing else happens, one comes every second. */
const RETRY_AFTER_CALLS = 600;
/** Texts that one call of `pause` checks. */
const PAUSE_ROWS = 2000;
const NO_PROGRESS: IndexProgress = { isMore: false, newest: 0 };

export class DisposableIndex {
  readonly #state: Connection;
  readonly #path: string;
  /** Null while there is no index. */
  #index: SearchIndex | null = null;
  /** Number of calls of `advance` before the index is rebuilt. */
  #callsUntilRetry = 0;

  constructor(state: Connection, path: string) {
    this.#state = state;
    this.#path = path;
  }

  /** Id up to which revisions are in the index. */
  get seenRevision(): number {
    return this.#index?.seenRevision ?? 0;
  }

  /** Id up to which events are in the index. */
  get seenEvent(): number {
    return this.#index?.seenEvent ?? -1;
  }

  /** As in `SearchIndex`. Creates the index if there is none. */
  advance(rows: number, shouldStop: () => boolean): IndexProgress {
    if (this.#index === null) {
      this.#callsUntilRetry -= 1;
      if (this.#callsUntilRetry <= 0) this.#create();
    }
    return this.#tryWithIndex((index) => index.advance(rows, shouldStop)) ?? NO_PROGRESS;
  }

  /** Called instead of `advance` while disk space is low. Deleting texts needs space at first, so an index with stale ones is removed. */
  pause(): void {
    if (this.#tryWithIndex((index) => index.findsStaleText(PAUSE_ROWS)) === true) this.#discard();
  }

  /** As in `SearchIndex`; also null if there is no index now. */
  revisionsWith(needle: string, limit: number): readonly number[] | null {
    return this.#tryWithIndex((index) => index.revisionsWith(needle, limit));
  }

  /** As in `SearchIndex`; also null if there is no index now. */
  eventsWith(filter: EventFilter, from: number, below: number, rows: number): readonly number[] | null {
    return this.#tryWithIndex((index) => index.eventsWith(filter, from, below, rows));
  }

  remove(): void {
    const index = this.#index;
    if (index === null) return;
    this.#index = null;
    try {
      index.close();
      removeDatabase(this.#path);
    } catch {
      // What cannot be removed now is removed when the index is rebuilt, or at the next start.
    }
  }

  #create(): void {
    try {
      removeDatabase(this.#path);
      this.#index = new SearchIndex(this.#state, connectIndex(this.#path));
    } catch {
      this.#discard();
    }
  }

  #tryWithIndex<T>(work: (index: SearchIndex) => T): T | null {
    if (this.#index === null) return null;
    try {
      return work(this.#index);
    } catch {
      this.#discard();
      return null;
    }
  }

  #discard(): void {
    this.#callsUntilRetry = RETRY_AFTER_CALLS;
    this.remove();
  }
}
