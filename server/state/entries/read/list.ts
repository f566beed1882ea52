/**
 * Reads entries of one namespace in the order of their keys, now or as of an earlier index.
 *
 * Keys are ordered by their UTF-8 bytes, which is the order of code points. A prefix is a range, never LIKE.
 *
 * With `asOf`, an entry that has not changed since is its newest revision, and any other is the newest revision at or below `asOf`. The
 * pages of one list therefore fit together while writes go on. If a revision that is needed has expired or was purged, that is `asOfGone`.
 */
import { type SQL, and, asc, eq, sql } from 'drizzle-orm';
import { prefixEnd } from '../../access.ts';
import type { Connection } from '../../database.ts';
import { DirectSelect, namesOf } from '../../direct-statements.ts';
import { entries, namespaces, revisions } from '../schema.ts';
import type { QueryResult, EntryRow, Query } from '../../types.ts';
import { ABOVE_ALL_TEXT, type KeyRange } from '../../read/bounds.ts';
import type { ReadPoint } from '../../read/read-point.ts';
import { pageAmong, prepareWrittenSince } from './written-since.ts';
import { type RevisionHeader, type ValueReader, resultBytes, entryRow, revisionFields } from './revision-rows.ts';
import { isPurged } from '../../stored-value.ts';
import { prepareBy } from '../../lookups.ts';

const p = sql.placeholder;

/**
 * First index at which this group's states contain a row as it is: that of its position, or 0 if it came from another group. States from
 * before the group owned the namespace cannot be queried.
 */
export const entryIndex = sql`iif(${entries.origin} IS NULL, ${entries.positionIndex}, 0)`;

/** Fields for reading the present state. Fields that `entries` has are read there, and not after the value in `revisions`. */
export const liveFields = { ...revisionFields, origin: entries.origin };

/** Keys that start with `prefix` and come after `after`. The first string above `after` is `after` with U+0000. */
export function keyRange(prefix: string, after: string | null): KeyRange {
  const next = after === null ? prefix : `${after}\0`;
  const from = Buffer.compare(Buffer.from(next), Buffer.from(prefix)) > 0 ? next : prefix;
  return { from, to: prefixEnd(prefix) ?? ABOVE_ALL_TEXT };
}

/** The range from its start up to and including `key`. */
export function rangeUpTo(range: KeyRange, key: string): KeyRange {
  return { from: range.from, to: `${key}\0` };
}

/** Id of the newest retained revision at or below `asOf`, for a row of `entries`. */
export const revisionIdAsOf = sql`(SELECT r.id FROM revisions r WHERE r.namespace = ${entries.namespace} AND r.key = ${entries.key}
  AND iif(r.origin IS NULL, r.position_index, 0) <= ${p('asOf')} ORDER BY r.revision DESC LIMIT 1)`;

/** Condition for entries of a namespace whose keys are in `[from, to)`. */
export function inRange(): SQL | undefined {
  return and(eq(entries.namespace, p('namespace')), sql`${entries.key} >= ${p('from')}`, sql`${entries.key} < ${p('to')}`);
}

/** Condition for entries that the deletion of their namespace does not cover (`Deletions.floorOf`). */
const isAboveFloor = sql`coalesce(${entries.lastChange}, 0) >= ${p('floor')}`;
/** Condition for keys that were written after the deletion of their namespace. */
const isAmong = sql`${entries.key} IN (SELECT value FROM json_each(${p('among')}))`;

function prepareLiveList(sqlite: Connection['sqlite'], db: Connection['db'], condition: SQL | undefined) {
  return new DirectSelect(
    sqlite,
    db
      .select(liveFields)
      .from(entries)
      .innerJoin(revisions, eq(revisions.id, entries.revisionId))
      .where(and(sql`${entries.deleted} = 0`, inRange(), condition))
      .orderBy(asc(entries.key))
      .limit(p('rows')),
    namesOf(liveFields),
  );
}

function prepareListAsOf(sqlite: Connection['sqlite'], db: Connection['db'], condition: SQL | undefined) {
  return new DirectSelect(
    sqlite,
    db
      .select(revisionFields)
      .from(entries)
      .innerJoin(
        revisions,
        sql`${revisions.id} = CASE WHEN ${entryIndex} <= ${p('asOf')} THEN ${entries.revisionId} ELSE ${revisionIdAsOf} END`,
      )
      .where(and(inRange(), sql`(${entries.deleted} = 0 OR ${entryIndex} > ${p('asOf')})`, sql`${revisions.deleted} = 0`, condition))
      .orderBy(asc(entries.key))
      .limit(p('rows')),
    namesOf(revisionFields),
  );
}

function prepareStatements({ sqlite, db }: Connection) {
  return {
    live: prepareLiveList(sqlite, db, undefined),
    liveAbove: prepareLiveList(sqlite, db, isAboveFloor),
    liveAmong: prepareLiveList(sqlite, db, isAmong),
    asOf: prepareListAsOf(sqlite, db, undefined),
    asOfAbove: prepareListAsOf(sqlite, db, sql`(${entryIndex} > ${p('asOf')} OR ${isAboveFloor})`),
    asOfAmong: prepareListAsOf(sqlite, db, isAmong),
    expired: db
      .select({ id: entries.id })
      .from(entries)
      .where(and(inRange(), sql`${entryIndex} > ${p('asOf')}`, sql`${entries.oldestRevision} > 1`, sql`${revisionIdAsOf} IS NULL`))
      .limit(1)
      .prepare(),
    exists: prepareBy(db.select({ id: namespaces.id }).from(namespaces), namespaces.namespace, 'namespace'),
  };
}

/** Functions that lists and search share. They read entries of a range without values, now or as of an index. */
export interface EntryScan {
  /** At most `rows` entries of the range, in the order of their keys. */
  page(namespace: string, range: KeyRange, asOf: number | null, rows: number, point: ReadPoint): readonly RevisionHeader[];
  /** Whether a revision has expired that the range would need as of `asOf`. */
  isExpired(namespace: string, range: KeyRange, asOf: number | null, point: ReadPoint): boolean;
  exists(namespace: string): boolean;
}

export function prepareEntryScan(connection: Connection): EntryScan {
  const statements = prepareStatements(connection);
  const writtenSince = prepareWrittenSince(connection);
  return {
    page(namespace, range, asOf, rows, { deletions, auditFloorIndex }) {
      const bounds = { namespace, from: range.from, to: range.to, rows };
      const floor = deletions.floorOf(namespace, asOf);
      if (floor > 0) {
        // There is only one unfinished deletion and no new namespace, so nothing was written since.
        if (deletions.of(namespace).length === 1 && !this.exists(namespace)) return [];
        const last = deletions.of(namespace).find(({ change }) => change === floor);
        // The keys are found by their audit events, so none since the deletion may have expired.
        const keys = last === undefined || auditFloorIndex > last.positionIndex ? null : writtenSince(last);
        if (keys === null)
          return asOf === null ? statements.liveAbove.all({ ...bounds, floor }) : statements.asOfAbove.all({ ...bounds, asOf, floor });
        return pageAmong(keys, range.from, rows, (among) =>
          asOf === null ? statements.liveAmong.all({ ...bounds, among }) : statements.asOfAmong.all({ ...bounds, asOf, among }),
        );
      }
      return asOf === null ? statements.live.all(bounds) : statements.asOf.all({ ...bounds, asOf });
    },
    isExpired(namespace, range, asOf, point) {
      if (asOf === null) return false;
      if (asOf < point.ownership.of(namespace).since) return true;
      if (asOf >= point.historyFloorIndex) return false;
      return statements.expired.get({ namespace, from: range.from, to: range.to, asOf }) !== undefined;
    },
    exists: (namespace) => statements.exists.get({ namespace }) !== undefined,
  };
}

/** `asOf` if it makes a difference; null if the present state gives the same result. */
export function effectiveAsOf(asOf: number | null, point: ReadPoint): number | null {
  return asOf === null || asOf >= point.applied.index ? null : asOf;
}

export function listEntries(scan: EntryScan, valueOf: ValueReader, query: Query<'entries'>, point: ReadPoint): QueryResult<'entries'> {
  const { namespace, values, rowsMax, bytesMax } = query;
  const asOf = effectiveAsOf(query.asOf, point);
  const range = keyRange(query.prefix, query.after);
  const headers = scan.page(namespace, range, asOf, rowsMax + 1, point);

  const rows: EntryRow[] = [];
  let bytes = 0;
  for (const header of headers.slice(0, rowsMax)) {
    bytes += resultBytes(header, values);
    if (rows.length > 0 && bytes > bytesMax) break;
    if (values && isPurged(header)) return { rows: [], more: false, asOfGone: true, namespaceExists: scan.exists(namespace) };
    rows.push(entryRow(header, values ? valueOf(header) : undefined));
  }
  const more = rows.length < headers.length;
  const last = rows.at(-1);
  const covered = more && last !== undefined ? rangeUpTo(range, last.key) : range;
  return { rows, more, asOfGone: scan.isExpired(namespace, covered, asOf, point), namespaceExists: scan.exists(namespace) };
}
