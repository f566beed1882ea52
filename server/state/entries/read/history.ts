/** Reads the retained revisions of one key. */
import { and, desc, eq, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { entries, revisions } from '../schema.ts';
import type { QueryResult, Query, RevisionRow } from '../../types.ts';
import type { PendingDeletions } from './pending-deletions.ts';
import type { ReadPoint } from '../../read/read-point.ts';
import { type RevisionHeader, type ValueReader, resultBytes, revisionFields, revisionRow } from './revision-rows.ts';
import { isPurged } from '../../stored-value.ts';

const p = sql.placeholder;

/** Maximum bytes in a page of history, not counting the last row. */
export const HISTORY_BYTES_MAX = 16 * 1024 * 1024;

/** Greater than every revision. */
const NO_REVISION = Number.MAX_SAFE_INTEGER;

export interface HistoryReader {
  readonly revision: (query: Query<'revision'>, point: ReadPoint) => QueryResult<'revision'>;
  readonly history: (query: Query<'history'>, point: ReadPoint) => QueryResult<'history'>;
  /** Reads a retained revision without its value. */
  readonly header: (namespace: string, key: string, revision: number) => RevisionHeader | null;
}

export function prepareHistory(db: BetterSQLite3Database, valueOf: ValueReader, pendingDeletions: PendingDeletions): HistoryReader {
  const matchesKey = and(eq(revisions.namespace, p('namespace')), eq(revisions.key, p('key')));
  const selectOne = db
    .select(revisionFields)
    .from(revisions)
    .where(and(matchesKey, eq(revisions.revision, p('revision'))))
    .prepare();
  const selectPage = db
    .select(revisionFields)
    .from(revisions)
    .where(and(matchesKey, sql`${revisions.revision} < ${p('before')}`))
    .orderBy(desc(revisions.revision))
    .limit(p('rows'))
    .prepare();
  const selectOldest = db
    .select({ revision: entries.oldestRevision })
    .from(entries)
    .where(and(eq(entries.namespace, p('namespace')), eq(entries.key, p('key'))))
    .prepare();

  const withValue = (header: RevisionHeader): RevisionRow =>
    revisionRow(header, header.deleted === 1 || isPurged(header) ? null : valueOf(header));
  const header = (namespace: string, key: string, revision: number): RevisionHeader | null =>
    selectOne.get({ namespace, key, revision }) ?? null;

  return {
    header,
    revision: ({ namespace, key, revision }, point) => {
      const deletion = pendingDeletions.newestOf(namespace, key, point);
      const found = deletion?.revision === revision ? deletion : header(namespace, key, revision);
      return found === null ? null : withValue(found);
    },
    history: ({ namespace, key, beforeRevision, rowsMax }, point) => {
      const before = beforeRevision ?? NO_REVISION;
      const written = selectPage.all({ namespace, key, before, rows: rowsMax + 1 });
      const deletion = pendingDeletions.newestOf(namespace, key, point);
      const headers = deletion !== null && deletion.revision < before ? [deletion, ...written].slice(0, rowsMax + 1) : written;
      const rows: RevisionRow[] = [];
      let bytes = 0;
      for (const found of headers.slice(0, rowsMax)) {
        bytes += resultBytes(found, true);
        if (rows.length > 0 && bytes > HISTORY_BYTES_MAX) break;
        rows.push(withValue(found));
      }
      return { rows, more: rows.length < headers.length, oldestKept: selectOldest.get({ namespace, key })?.revision ?? null };
    },
  };
}
