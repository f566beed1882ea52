/**
 * The search index of a state. No result depends on it: after any failure it is removed, queries run without it, and it is rebuilt later.
 * If indexing hits corruption of the state itself, the next query that hits it reports it.
 */
import { readFileSync } from 'node:fs';
import { crc32c } from '@node-rs/crc32';
import { removeDatabase } from '../database-files.ts';
import { type Connection, connectIndex } from '../database.ts';
import { type EventFilter, SearchIndex, type IndexProgress } from './search-index.ts';

/** Number of calls of `advance` for which an index that failed is left alone. While nothing else happens, one comes every second. */
const RETRY_AFTER_CALLS = 600;
/** Texts that one call of `pause` checks. */
const PAUSE_ROWS = 2000;
const NO_PROGRESS: IndexProgress = { isMore: false, newest: 0 };

/** Number that differs after each reboot; 0 if the system has no boot id. */
function readBootId(): number {
  try {
    return crc32c(readFileSync('/proc/sys/kernel/random/boot_id')) >> 1;
  } catch {
    return 0;
  }
}

/**
 * Opens the index at `path`, or creates one.
 *
 * Its file is not synced, because syncs would delay those of the log. A killed process loses nothing by that. After a reboot the file may
 * contain anything, so the index is rebuilt. Only systems without a boot id sync the file.
 */
function openIndex(state: Connection, path: string): SearchIndex {
  const bootId = readBootId();
  const synchronous = bootId === 0 ? 'NORMAL' : 'OFF';
  try {
    const { sqlite, mark } = connectIndex(path, synchronous);
    // Files of 0.4.0 and older never shrink.
    if (mark === bootId && sqlite.pragma('auto_vacuum', { simple: true }) === 1) return new SearchIndex(state, sqlite);
    sqlite.close();
  } catch {
    // The file is damaged.
  }
  removeDatabase(path);
  const { sqlite } = connectIndex(path, synchronous);
  sqlite.pragma(`user_version = ${bootId}`);
  return new SearchIndex(state, sqlite);
}

export class DisposableIndex {
  readonly #state: Connection;
  readonly #path: string;
  /** Null after a failure. */
  #index: SearchIndex | null = null;
  /** Number of calls of `advance` before the index is rebuilt. */
  #callsUntilRetry = 0;

  /** @param path path of the index, which is created if there is none */
  constructor(state: Connection, path: string) {
    this.#state = state;
    this.#path = path;
    this.#open();
  }

  /** Id up to which revisions are in the index. */
  get seenRevision(): number {
    return this.#index?.seenRevision ?? 0;
  }

  /** Id up to which events are in the index. */
  get seenEvent(): number {
    return this.#index?.seenEvent ?? -1;
  }

  /** As in `SearchIndex`. */
  advance(rows: number, shouldStop: () => boolean): IndexProgress {
    if (this.#index === null) {
      this.#callsUntilRetry -= 1;
      if (this.#callsUntilRetry <= 0) this.#open();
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

  close(): void {
    const index = this.#index;
    this.#index = null;
    index?.close();
  }

  #open(): void {
    try {
      this.#index = openIndex(this.#state, this.#path);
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
    try {
      this.close();
      removeDatabase(this.#path);
    } catch {
      // What cannot be removed now is removed when the index is rebuilt.
    }
  }
}
