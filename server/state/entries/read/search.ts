/**
 * Searches the entries of all namespaces in a scope, in the order of namespace and key.
 *
 * A match is a part of a key or value, without regard to case as JavaScript's `toLowerCase` defines it (ASCII and most other scripts, no
 * locale). Each call reads a bounded number of rows and bytes, returns what it found, perhaps nothing, and says in `next` where to
 * continue.
 */
import { asc, sql } from 'drizzle-orm';
import { type NameRange, inScope, namespaceRanges } from '../../access.ts';
import type { Connection } from '../../database.ts';
import { DirectSelect } from '../../direct-statements.ts';
import type { CandidateFinder } from '../../search-index/candidate-entries.ts';
import { entries } from '../schema.ts';
import type { QueryResult, EntryRow, Query } from '../../types.ts';
import type { EntryName } from '../../../../lib/contract/paths.ts';
import { type EntryScan, effectiveAsOf, keyRange, rangeUpTo } from './list.ts';
import type { ReadPoint } from '../../read/read-point.ts';
import { type RevisionHeader, type ValueReader, resultBytes, entryRow } from './revision-rows.ts';
import { enclosingScope } from '../../../../lib/contract/scope.ts';
import { isRestricted } from '../../../../lib/contract/restricted.ts';
import { isPurged } from '../../stored-value.ts';

/** Maximum number of entries and namespaces that one call reads. */
export const SEARCH_SCAN_ROWS = 2000;
/** Maximum bytes of values that one call reads, not counting the last value. */
export const SEARCH_SCAN_BYTES = 16 * 1024 * 1024;
/** The same limits for encrypted values. Such a search makes many calls in a row, and other reads wait for one of them. */
const DECRYPT_ROWS = 64;
const DECRYPT_BYTES = 256 * 1024;
const PAGE_ROWS = 200;

/** Returns the first name at or after `from` with a row in `entries`, live or not. */
export type NextNamespace = (from: string) => string | null;

export function prepareNextNamespace({ sqlite, db }: Connection): NextNamespace {
  const query = db
    .select({ namespace: entries.namespace })
    .from(entries)
    .where(sql`${entries.namespace} >= ${sql.placeholder('from')}`)
    .orderBy(asc(entries.namespace))
    .limit(1);
  const select = new DirectSelect(sqlite, query, ['namespace']);
  return (from) => select.get({ from })?.namespace ?? null;
}

export interface SearchTools {
  readonly scan: EntryScan;
  readonly valueOf: ValueReader;
  readonly nextNamespace: NextNamespace;
  /** Finds entries that may contain a text; returns null if the index cannot help. */
  readonly candidates: CandidateFinder;
  /** Whether values may be encrypted. The index has only the keys of those. */
  readonly hasEnvelopes: () => boolean;
}

/** One call: its matches, and the work that it may still do. */
class Search {
  readonly rows: EntryRow[] = [];
  isExpired = false;
  readonly scanned: { all: number; readonly upToRow: number[] } | undefined;
  /** Last entry that was read. */
  #cursor: EntryName | null;
  #rowsLeft = SEARCH_SCAN_ROWS;
  #bytesLeft = SEARCH_SCAN_BYTES;
  /** Bytes of the matches, including one that did not fit. */
  #resultBytes = 0;
  readonly #tools: SearchTools;
  readonly #query: Query<'search'>;
  readonly #point: ReadPoint;
  readonly #asOf: number | null;
  readonly #needle: string;

  constructor(tools: SearchTools, query: Query<'search'>, point: ReadPoint) {
    this.#tools = tools;
    this.#query = query;
    this.#point = point;
    this.#asOf = effectiveAsOf(query.asOf, point);
    this.#needle = query.search.toLowerCase();
    this.#cursor = query.after;
    if (query.inValue && query.search !== '' && tools.hasEnvelopes()) {
      const { groups = 1 } = query;
      this.scanned = { all: 0, upToRow: [] };
      // One more for the namespace in which it continues.
      this.#rowsLeft = Math.ceil(DECRYPT_ROWS / groups) + 1;
      this.#bytesLeft = DECRYPT_BYTES / groups;
    }
    // The state cannot be searched any more if the group has received or lost whole namespaces since.
    this.isExpired = this.#asOf !== null && point.ownership.hasChangedSince(this.#asOf);
  }

  /** Entry to continue from; null before the first entry was read. */
  get cursor(): EntryName | null {
    return this.#cursor;
  }

  /** Whether the page has no room for the next match. */
  get isFull(): boolean {
    return this.rows.length >= this.#query.rowsMax || this.#resultBytes > this.#query.bytesMax;
  }

  /** Searches the names in a range. False if it had to stop before the end. */
  scanRange(range: NameRange): boolean {
    const start = this.#cursor;
    let from = start !== null && start.namespace > range.from ? start.namespace : range.from;
    for (;;) {
      const namespace = this.#tools.nextNamespace(from);
      if (namespace === null || (range.to !== null && namespace >= range.to)) return true;
      // Skipped before the budget is checked, because a cursor must not name a namespace outside the scope.
      if (!inScope(this.#query.scope, namespace)) {
        from = `${namespace}\0`;
        continue;
      }
      // Without a key, the cursor is before all keys of this namespace.
      if (this.#rowsLeft-- <= 0) {
        if (this.#cursor?.namespace !== namespace) this.#cursor = { namespace, key: '' };
        return false;
      }
      if (!this.#point.ownership.owns(namespace)) {
        from = `${namespace}\0`;
        continue;
      }
      const after = start !== null && start.namespace === namespace ? start.key : null;
      if (!this.#scanNamespace(namespace, after)) return false;
      from = `${namespace}\0`;
    }
  }

  /** Searches only these entries. False if it had to stop before the end. */
  scanCandidates(candidates: readonly EntryName[]): boolean {
    this.#rowsLeft = Infinity;
    for (const { namespace, key } of candidates) {
      if (!this.#point.ownership.owns(namespace) || !inScope(this.#query.scope, namespace)) continue;
      const range = { from: key, to: `${key}\0` };
      const [header] = this.#tools.scan.page(namespace, range, this.#asOf, 1, this.#point);
      if (this.#tools.scan.isExpired(namespace, range, this.#asOf, this.#point)) this.isExpired = true;
      if (header !== undefined && !this.#examine(header)) return false;
    }
    return true;
  }

  /** Allows as much work again. */
  resetBudget(): void {
    this.#rowsLeft = SEARCH_SCAN_ROWS;
    this.#bytesLeft = SEARCH_SCAN_BYTES;
  }

  #scanNamespace(namespace: string, after: string | null): boolean {
    let cursor = after;
    for (;;) {
      const range = keyRange(this.#query.prefix, cursor);
      const rows = Math.min(PAGE_ROWS, this.#rowsLeft + 1);
      const headers = this.#tools.scan.page(namespace, range, this.#asOf, rows, this.#point);
      const last = headers[rows - 1];
      // Checking the rest of the namespace for each page would take quadratic time.
      if (this.#tools.scan.isExpired(namespace, last === undefined ? range : rangeUpTo(range, last.key), this.#asOf, this.#point))
        this.isExpired = true;
      for (const header of headers) {
        if (!this.#examine(header)) return false;
        cursor = header.key;
      }
      if (last === undefined) return true;
    }
  }

  /** Checks one entry. False if there is no room for it. */
  #examine(header: RevisionHeader): boolean {
    if (this.#rowsLeft <= 0 || this.#bytesLeft <= 0 || this.rows.length >= this.#query.rowsMax) return this.#stopBefore(header);
    this.#rowsLeft--;
    const { inKey, inValue, restrictions = [] } = this.#query;
    const hitInKey = inKey && header.key.toLowerCase().includes(this.#needle);
    const isHidden = (): boolean => isRestricted(restrictions, header.namespace, header.key);
    if (isPurged(header)) this.isExpired ||= hitInKey || inValue;
    // A restricted value is not decrypted, so that the progress does not depend on its length.
    else if (hitInKey || (inValue && (this.scanned === undefined || !isHidden()))) {
      const value = this.#tools.valueOf(header);
      this.#bytesLeft -= header.bytes ?? 0;
      if (hitInKey || (value.toLowerCase().includes(this.#needle) && !isHidden())) {
        this.#resultBytes += resultBytes(header, true);
        if (this.rows.length > 0 && this.isFull) return this.#stopBefore(header);
        this.rows.push(entryRow(header, value));
        this.scanned?.upToRow.push(this.scanned.all + 1);
      }
    }
    if (this.scanned !== undefined) this.scanned.all += 1;
    this.#cursor = { namespace: header.namespace, key: header.key };
    return true;
  }

  #stopBefore(header: RevisionHeader): false {
    if (this.#cursor?.namespace !== header.namespace) this.#cursor = { namespace: header.namespace, key: '' };
    return false;
  }
}

export function searchEntries(tools: SearchTools, query: Query<'search'>, point: ReadPoint): QueryResult<'search'> {
  const search = new Search(tools, query, point);
  const { after } = query;
  const ranges = namespaceRanges(query.namespacePrefix ?? '', enclosingScope(query.scope));
  const { scanned } = search;
  const mustDecrypt = scanned !== undefined;
  // The index covers restricted values too, so the page boundaries of an indexed search would depend on them.
  const mayUseIndex = !mustDecrypt && (query.restrictions ?? []).length === 0;
  const candidates = mayUseIndex ? tools.candidates.find(query, effectiveAsOf(query.asOf, point), ranges) : null;
  if (candidates !== null) {
    const more = !search.scanCandidates(candidates);
    return { rows: search.rows, more, next: more ? search.cursor : null, asOfGone: search.isExpired };
  }
  const extraScans = mustDecrypt ? 0 : tools.candidates.extraScans;
  // A scan that replaces the index fills the page as the index would. Any other ends with the first slice that has a match.
  const mustFill = mayUseIndex && query.search !== '' && tools.candidates.isBehind();
  const needsMore = (): boolean => (mustFill ? !search.isFull : search.rows.length === 0);
  for (const range of ranges) {
    if (after !== null && range.to !== null && range.to <= after.namespace) continue;
    let isComplete = search.scanRange(range);
    for (let scans = 0; !isComplete && needsMore() && scans < extraScans; scans += 1) {
      search.resetBudget();
      isComplete = search.scanRange(range);
    }
    if (!isComplete) return { rows: search.rows, more: true, next: search.cursor, asOfGone: search.isExpired, scanned };
  }
  return { rows: search.rows, more: false, next: null, asOfGone: search.isExpired, scanned };
}
