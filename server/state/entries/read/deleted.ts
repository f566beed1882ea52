/**
 * Reads the deleted keys of a namespace in their order, now or as of an earlier index. They can be restored, also in a deleted namespace.
 *
 * Deleted keys have no index of their own, because people ask for them only now and then. Each call reads a bounded number of keys, live
 * ones included, and says in `next` where to continue.
 */
import { and, asc, eq, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { entries, revisions } from '../schema.ts';
import type { QueryResult, Query } from '../../types.ts';
import { type EntryScan, effectiveAsOf, entryIndex, inRange, keyRange, liveFields, revisionIdAsOf } from './list.ts';
import type { PendingDeletions } from './pending-deletions.ts';
import type { ReadPoint } from '../../read/read-point.ts';
import { type RevisionHeader, revisionFields, revisionRow } from './revision-rows.ts';

const p = sql.placeholder;

/** Maximum number of keys that one call reads. */
export const DELETED_SCAN_ROWS = 10_000;

function prepareStatements(db: BetterSQLite3Database) {
  return {
    /** Last key that a call reads. */
    scanEnd: db
      .select({ key: entries.key })
      .from(entries)
      .where(inRange())
      .orderBy(asc(entries.key))
      .limit(1)
      .offset(DELETED_SCAN_ROWS - 1)
      .prepare(),
    now: db
      .select(liveFields)
      .from(entries)
      .innerJoin(revisions, eq(revisions.id, entries.revisionId))
      .where(and(inRange(), sql`${entries.deleted} = 1`))
      .orderBy(asc(entries.key))
      .limit(p('rows'))
      .prepare(),
    asOf: db
      .select(revisionFields)
      .from(entries)
      .innerJoin(
        revisions,
        sql`${revisions.id} = CASE WHEN ${entryIndex} <= ${p('asOf')} THEN ${entries.revisionId} ELSE ${revisionIdAsOf} END`,
      )
      .where(and(inRange(), sql`(${entries.deleted} = 1 OR ${entryIndex} > ${p('asOf')})`, sql`${revisions.deleted} = 1`))
      .orderBy(asc(entries.key))
      .limit(p('rows'))
      .prepare(),
  };
}

/** Merges both lists in the order that SQLite has for keys. */
function mergeByKey(written: readonly RevisionHeader[], pending: readonly RevisionHeader[]): readonly RevisionHeader[] {
  if (pending.length === 0) return written;
  return [...written, ...pending].toSorted((a, b) => Buffer.compare(Buffer.from(a.key), Buffer.from(b.key)));
}

export function prepareDeleted(
  db: BetterSQLite3Database,
  scan: EntryScan,
  pendingDeletions: PendingDeletions,
): (query: Query<'deleted'>, point: ReadPoint) => QueryResult<'deleted'> {
  const statements = prepareStatements(db);
  return (query, point) => {
    const { namespace, rowsMax } = query;
    const asOf = effectiveAsOf(query.asOf, point);
    const fullRange = keyRange(query.prefix, query.after);
    const end = statements.scanEnd.get({ namespace, from: fullRange.from, to: fullRange.to });
    const range = end === undefined ? fullRange : { from: fullRange.from, to: `${end.key}\0` };
    const bounds = { namespace, from: range.from, to: range.to, rows: rowsMax + 1 };
    const written = asOf === null ? statements.now.all(bounds) : statements.asOf.all({ ...bounds, asOf });
    const headers = mergeByKey(written, pendingDeletions.page(namespace, range, asOf, bounds.rows, point)).slice(0, bounds.rows);

    const page = headers.slice(0, rowsMax);
    const last = page.at(-1);
    const pageEnd = headers.length > rowsMax && last !== undefined ? last.key : null;
    const covered = pageEnd === null ? range : { from: range.from, to: `${pageEnd}\0` };
    return {
      rows: page.map((header) => revisionRow(header, null)),
      next: pageEnd ?? end?.key ?? null,
      asOfGone: scan.isExpired(namespace, covered, asOf, point),
      namespaceExists: scan.exists(namespace),
    };
  };
}
