/** Statements for the retention of revisions, audit events and idempotency records. */
import { and, asc, desc, eq, gt, lt, lte, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { audit, idempotency } from '../schema.ts';
import { entries, namespaces, revisions } from '../entries/schema.ts';
import { onKey, p, value } from './placeholders.ts';

function revisionStatements(db: BetterSQLite3Database) {
  const olderRevisions = sql`${entries.revision} - ${entries.oldestRevision}`;
  const head = {
    id: entries.id,
    namespace: entries.namespace,
    key: entries.key,
    revision: entries.revision,
    oldestRevision: entries.oldestRevision,
  };
  const longest = [sql`${olderRevisions} DESC`, sql`${entries.id} DESC`] as const;
  return {
    /** Finds keys with more than `keep` revisions by an index. For `keep` >= 16. */
    longHistories: () =>
      db
        .select(head)
        .from(entries)
        .where(sql`revision - oldest_revision >= 16 AND revision - oldest_revision >= ${p('keep')}`)
        .orderBy(...longest)
        .limit(p('rows'))
        .prepare(),
    /** Finds keys with more than `keep` revisions by a scan. For small settings only. */
    longHistoriesScan: () =>
      db
        .select(head)
        .from(entries)
        .where(sql`${olderRevisions} >= ${p('keep')}`)
        .orderBy(...longest)
        .limit(p('rows'))
        .prepare(),
    revisionsAfter: () =>
      db
        .select({
          id: revisions.id,
          namespace: revisions.namespace,
          key: revisions.key,
          revision: revisions.revision,
          positionIndex: revisions.positionIndex,
          origin: revisions.origin,
          timeMs: revisions.timeMs,
        })
        .from(revisions)
        .where(gt(revisions.id, p('id')))
        .orderBy(asc(revisions.id))
        .limit(p('rows'))
        .prepare(),
    revisionsUpTo: () =>
      db
        .select({ id: revisions.id, namespace: revisions.namespace, timeMs: revisions.timeMs })
        .from(revisions)
        .where(lte(revisions.id, p('id')))
        .orderBy(desc(revisions.id))
        .limit(p('rows'))
        .prepare(),
    /** Sets the time of a namespace's last change, unless a later one is known. */
    dateNamespace: () =>
      db
        .update(namespaces)
        .set({ changedMs: value('changedMs') })
        .where(and(eq(namespaces.namespace, p('namespace')), sql`coalesce(${namespaces.changedMs}, 0) < ${p('changedMs')}`))
        .prepare(),
    dropRevisionsBelow: () =>
      db
        .delete(revisions)
        .where(and(eq(revisions.namespace, p('namespace')), eq(revisions.key, p('key')), lt(revisions.revision, p('revision'))))
        .prepare(),
    raiseOldest: () =>
      db
        .update(entries)
        .set({ oldestRevision: sql`max(${entries.oldestRevision}, ${p('revision')})` })
        .where(onKey)
        .prepare(),
  };
}

function eventStatements(db: BetterSQLite3Database) {
  return {
    auditBefore: () =>
      db
        .select({ id: audit.id })
        .from(audit)
        .where(lt(audit.hlc, p('hlc')))
        .orderBy(asc(audit.hlc), asc(audit.id))
        .limit(p('rows'))
        .prepare(),
    dropAuditTo: () =>
      db
        .delete(audit)
        .where(sql`${audit.id} <= ${p('id')}`)
        .prepare(),
    newestRecorded: () =>
      db
        .select({ id: sql<number>`coalesce(max(${idempotency.id}), 0)` })
        .from(idempotency)
        .prepare(),
    recordedBefore: () =>
      db
        .select({ id: idempotency.id, stampMs: idempotency.stampMs })
        .from(idempotency)
        .where(sql`${idempotency.id} <= ${p('id')}`)
        .orderBy(asc(idempotency.id))
        .limit(p('rows'))
        .prepare(),
    dropRecordedTo: () =>
      db
        .delete(idempotency)
        .where(sql`${idempotency.id} <= ${p('id')}`)
        .prepare(),
  };
}

export function retentionStatements(db: BetterSQLite3Database) {
  return { ...revisionStatements(db), ...eventStatements(db) };
}
