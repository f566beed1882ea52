/**
 * Full-text indexes that find texts and events without reading every row. They are in a file of their own beside the state, and the thread
 * for long reads updates them in batches. Writes do not wait for them, and they may be behind or be deleted. A search therefore also reads
 * the rows that the index has not seen, and checks every row that it names.
 */
import { crc32c } from '@node-rs/crc32';
import type { Database, Statement } from 'better-sqlite3';
import type { Connection } from '../database.ts';
import type { EventFilter } from './event-filter.ts';
import type { audit } from '../schema.ts';

/** Length of the pieces in which a long text is indexed. They overlap by the longest text that can be searched for. */
const PIECE_LENGTH = 32 * 1024;
const OVERLAP_LENGTH = 512;
const PIECES_MAX = 512;
/** Maximum number of trigrams in one query, of three characters each. More would hardly make it narrower. */
const TRIGRAMS_MAX = 12;
/** Minimum number of texts that one batch of a sweep checks. */
const SWEEP_MIN = 100;

const CREATE = `
  CREATE TABLE IF NOT EXISTS seen (id INTEGER PRIMARY KEY CHECK (id = 1), revision INTEGER NOT NULL, event INTEGER NOT NULL) STRICT;
  INSERT OR IGNORE INTO seen VALUES (1, 0, -1);
  CREATE VIRTUAL TABLE IF NOT EXISTS texts
    USING fts5(text, content='', contentless_delete=1, detail=none, tokenize='trigram case_sensitive 1');
  CREATE VIRTUAL TABLE IF NOT EXISTS events USING fts5(words, content='', contentless_delete=1, detail=none, tokenize='ascii');
  -- By default FTS5 rewrites a level once a tenth of its rows is deleted, which costs each overwrite ten rows.
  INSERT INTO texts (texts, rank) VALUES ('deletemerge', 50);
`;

interface UnseenRevision {
  readonly id: number;
  readonly key: string;
  /** Id of the previous revision; null if it has expired. */
  readonly before: number | null;
  /** Value of the revision; empty if it is encrypted; null for a deletion, and if there is a newer revision. */
  readonly value: string | null;
}

type UnseenEvent = Pick<typeof audit.$inferSelect, 'id' | 'action' | 'actor' | 'actorId' | 'namespace' | 'key'>;

export interface IndexProgress {
  /** Whether there may be more to index at once. */
  readonly isMore: boolean;
  /** Id of the newest revision in the state, which rises by one with each change of an entry. */
  readonly newest: number;
}

/** Bounds for a range of rowids. The driver binds a number as REAL, and FTS5 scans the whole table unless a bound is an INTEGER. */
function rowidRange(from: number, below: number): readonly [bigint, bigint] {
  return [BigInt(from), BigInt(Math.min(below, Number.MAX_SAFE_INTEGER))];
}

function foldCase(text: string): string {
  return text.toLowerCase().replaceAll('\0', ' ');
}

function word(kind: 'n' | 'k' | 'a' | 'x', text: string): string {
  return `${kind}${crc32c(text).toString(36)}`;
}

function wordsOf({ action, actor, actorId, namespace, key }: UnseenEvent): string {
  const words = [word('x', action), word('a', actor)];
  if (actorId !== null && actorId !== actor) words.push(word('a', actorId));
  if (key !== null) words.push(word('k', key));
  for (let path = namespace ?? ''; path !== ''; path = path.slice(0, Math.max(0, path.lastIndexOf('/')))) words.push(word('n', path));
  return words.join(' ');
}

/** Query for all trigrams of the needle; null if it is too short to have any. */
function trigramQueryOf(needle: string): string | null {
  const characters = Array.from(foldCase(needle));
  if (characters.length < 3) return null;
  const last = characters.length - 3;
  const count = Math.min(last + 1, TRIGRAMS_MAX);
  const starts = Array.from({ length: count }, (_, at) => (count === 1 ? 0 : Math.round((at * last) / (count - 1))));
  const trigrams = new Set(starts.map((start) => characters.slice(start, start + 3).join('')));
  return [...trigrams].map((trigram) => `"${trigram.replaceAll('"', '""')}"`).join(' AND ');
}

export class SearchIndex {
  readonly #index: Database;
  readonly #unseenRevisions: Statement;
  readonly #unseenEvents: Statement;
  readonly #putText: Statement;
  readonly #dropText: Statement;
  readonly #putEvent: Statement;
  readonly #dropEvents: Statement;
  readonly #searchTexts: Statement;
  readonly #searchEvents: Statement;
  readonly #saveProgress: Statement;
  readonly #selectNewestRevision: Statement;
  readonly #oldestEvent: Statement;
  readonly #selectIndexedBelow: Statement;
  readonly #selectMissing: Statement;
  readonly #stateVersion: Statement;
  /** Revision below which the running sweep continues; 0 between two sweeps. */
  #sweepBelow = 0;
  /** SQLite's count of the state's changes when the last sweep began. */
  #sweptVersion: unknown = null;
  /** Id below which the index has no events. */
  #forgottenBelow = 0;
  /** Id up to which revisions are in the index. */
  seenRevision: number;
  /** Id up to which events are in the index. */
  seenEvent: number;

  /** @param index connection to the index, which may be empty. `close` closes it */
  constructor(state: Connection, index: Database) {
    index.exec(CREATE);
    this.#index = index;
    const { revision, event } = index.prepare('SELECT revision, event FROM seen').get() as { revision: number; event: number };
    this.seenRevision = revision;
    this.seenEvent = event;
    this.#unseenRevisions = state.sqlite.prepare(`
      SELECT r.id, r.key, b.id AS before, iif(e.revision_id = r.id AND r.deleted = 0, coalesce(r.value, ''), NULL) AS value
      FROM revisions r LEFT JOIN entries e ON e.namespace = r.namespace AND e.key = r.key
      LEFT JOIN revisions b ON b.namespace = r.namespace AND b.key = r.key AND b.revision = r.revision - 1
      WHERE r.id > ? ORDER BY r.id LIMIT ?`);
    this.#unseenEvents = state.sqlite.prepare(
      'SELECT id, action, actor, actor_id AS actorId, namespace, key FROM audit WHERE id > ? ORDER BY id LIMIT ?',
    );
    this.#selectNewestRevision = state.sqlite.prepare('SELECT max(id) FROM revisions').pluck();
    this.#oldestEvent = state.sqlite.prepare('SELECT min(id) FROM audit').pluck();
    this.#selectMissing = state.sqlite.prepare('SELECT value FROM json_each(?) WHERE value NOT IN (SELECT id FROM revisions)').pluck();
    this.#stateVersion = state.sqlite.prepare('PRAGMA data_version').pluck();
    this.#selectIndexedBelow = index
      .prepare(`SELECT id / ${PIECES_MAX} FROM texts_docsize WHERE id < ? AND id % ${PIECES_MAX} = 0 ORDER BY id DESC LIMIT ?`)
      .pluck();
    this.#putText = index.prepare('INSERT INTO texts (rowid, text) VALUES (?, ?)');
    this.#dropText = index.prepare('DELETE FROM texts WHERE rowid >= ? AND rowid < ?');
    this.#putEvent = index.prepare('INSERT INTO events (rowid, words) VALUES (?, ?)');
    this.#dropEvents = index.prepare('DELETE FROM events WHERE rowid IN (SELECT id FROM events_docsize WHERE id < ? LIMIT ?)');
    this.#searchTexts = index.prepare('SELECT rowid FROM texts WHERE texts MATCH ? LIMIT ?').pluck();
    this.#searchEvents = index
      .prepare('SELECT rowid FROM events WHERE events MATCH ? AND rowid >= ? AND rowid < ? ORDER BY rowid DESC LIMIT ?')
      .pluck();
    this.#saveProgress = index.prepare('UPDATE seen SET revision = ?, event = ?');
  }

  /**
   * Indexes the next rows of the state, and removes those that the state no longer has.
   *
   * @param rows most rows of each kind
   * @param shouldStop called after each row; true ends the batch
   */
  advance(rows: number, shouldStop: () => boolean): IndexProgress {
    const [event, revision, isMore] = this.#index.transaction(() => {
      const seenEvent = this.#indexEvents(rows, shouldStop);
      const seenRevision = this.#indexRevisions(rows, shouldStop);
      const isNew = seenEvent !== this.seenEvent || seenRevision !== this.seenRevision;
      if (isNew) this.#saveProgress.run(seenRevision, seenEvent);
      // Checking twice as many texts as were added keeps up with any rate of writes.
      const hasSwept = this.#sweep(seenRevision, SWEEP_MIN + 2 * Math.min(rows, seenRevision - this.seenRevision));
      const hasForgotten = this.#dropExpiredEvents(rows);
      return [seenEvent, seenRevision, isNew || hasSwept || hasForgotten] as const;
    })();
    this.seenEvent = event;
    this.seenRevision = revision;
    return { isMore, newest: (this.#selectNewestRevision.get() as number | null) ?? 0 };
  }

  /** @returns id up to which events are in the index then */
  #indexEvents(rows: number, shouldStop: () => boolean): number {
    let lastId = this.seenEvent;
    for (const one of this.#unseenEvents.iterate(lastId, rows) as IterableIterator<UnseenEvent>) {
      this.#putEvent.run(one.id, wordsOf(one));
      lastId = one.id;
      if (shouldStop()) break;
    }
    return lastId;
  }

  /** @returns id up to which revisions are in the index then */
  #indexRevisions(rows: number, shouldStop: () => boolean): number {
    let lastId = this.seenRevision;
    const superseded: number[] = [];
    for (const one of this.#unseenRevisions.iterate(lastId, rows) as IterableIterator<UnseenRevision>) {
      this.#indexRevision(one);
      if (one.before !== null) superseded.push(one.before);
      lastId = one.id;
      if (shouldStop()) break;
    }
    // A deletion makes FTS5 write its pending rows as a segment, so deletions between the inserts would cost a segment each.
    this.#drop(superseded);
    return lastId;
  }

  /**
   * Removes the texts of revisions that left the state before the index saw a successor: they expired, were purged, or moved to another
   * group. A sweep goes from the newest text to the oldest, and another begins once the state has changed.
   *
   * @returns whether any was removed
   */
  #sweep(seenRevision: number, rows: number): boolean {
    const missing = this.#nextMissing(seenRevision, rows);
    this.#drop(missing);
    return missing.length > 0;
  }

  /** Continues the sweep without writing. @returns whether it has found a text that the state no longer has */
  findsStaleText(rows: number): boolean {
    return this.#nextMissing(this.seenRevision, rows).length > 0;
  }

  #nextMissing(seenRevision: number, rows: number): readonly number[] {
    if (this.#sweepBelow === 0) {
      const version: unknown = this.#stateVersion.get();
      if (version === this.#sweptVersion) return [];
      [this.#sweptVersion, this.#sweepBelow] = [version, seenRevision + 1];
    }
    const ids = this.#selectIndexedBelow.all(this.#sweepBelow * PIECES_MAX, rows) as readonly number[];
    this.#sweepBelow = ids[rows - 1] ?? 0;
    return this.#selectMissing.all(JSON.stringify(ids)) as readonly number[];
  }

  #drop(revisions: readonly number[]): void {
    for (const id of revisions) this.#dropText.run(...rowidRange(id * PIECES_MAX, (id + 1) * PIECES_MAX));
  }

  /** Removes events that the state no longer has. @returns whether there may be more of them */
  #dropExpiredEvents(rows: number): boolean {
    const oldest = (this.#oldestEvent.get() as number | null) ?? this.seenEvent + 1;
    if (oldest <= this.#forgottenBelow) return false;
    if (this.#dropEvents.run(oldest, rows).changes > 0) return true;
    this.#forgottenBelow = oldest;
    return false;
  }

  #indexRevision({ id, key, value }: UnseenRevision): void {
    if (value === null) return;
    const text = foldCase(`${key}\n${value}`);
    for (let at = 0, piece = 0; piece === 0 || at + OVERLAP_LENGTH < text.length; at += PIECE_LENGTH, piece += 1)
      this.#putText.run(id * PIECES_MAX + piece, text.slice(at, at + PIECE_LENGTH + OVERLAP_LENGTH));
  }

  /**
   * Revisions that may have the needle in their key or value, in no order. Some may not have it, or may no longer be the newest of their
   * key.
   *
   * @returns null if the needle is too short, or if there are more than `limit`
   */
  revisionsWith(needle: string, limit: number): readonly number[] | null {
    const query = trigramQueryOf(needle);
    if (query === null) return null;
    const rows = this.#searchTexts.all(query, limit + 1) as readonly number[];
    return rows.length > limit ? null : [...new Set(rows.map((row) => Math.floor(row / PIECES_MAX)))];
  }

  /** Ids of events in `[from, below)` that may match, newest first; null if the index knows none of the filter's fields. */
  eventsWith(filter: EventFilter, from: number, below: number, rows: number): readonly number[] | null {
    const { namespace, key, actor, actorAliases = [], action } = filter;
    const words: string[] = [];
    if (namespace !== null) words.push(word('n', namespace));
    if (key !== null) words.push(word('k', key));
    if (actor !== null) words.push(`(${[actor, ...actorAliases].map((one) => word('a', one)).join(' OR ')})`);
    if (action !== null) words.push(word('x', action));
    return words.length === 0 ? null : (this.#searchEvents.all(words.join(' AND '), ...rowidRange(from, below), rows) as readonly number[]);
  }

  close(): void {
    this.#index.close();
  }
}
