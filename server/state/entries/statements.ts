/** Statements for entries, revisions and namespaces. */
import { and, eq, sql } from 'drizzle-orm';
import type { Connection } from '../database.ts';
import { DirectChange, DirectSelect, columnsOf } from '../direct-statements.ts';
import { entries, namespaces, revisions } from './schema.ts';
import { onKey, p, revisionRow, value } from '../apply/placeholders.ts';
import { prepareBy } from '../lookups.ts';

export function entryStatements({ sqlite, db }: Connection) {
  return {
    head: () => new DirectSelect(sqlite, db.select().from(entries).where(onKey), columnsOf(entries)),
    insertHead: () =>
      new DirectChange(
        sqlite,
        db.insert(entries).values({
          namespace: p('namespace'),
          key: p('key'),
          revision: p('revision'),
          oldestRevision: p('revision'),
          revisionId: p('revisionId'),
          type: p('type'),
          deleted: p('deleted'),
          createdAtMs: p('createdAtMs'),
          positionTerm: p('term'),
          positionIndex: p('index'),
          createdChange: p('change'),
          lastChange: p('change'),
        }),
      ),
    updateHead: () =>
      new DirectChange(
        sqlite,
        db
          .update(entries)
          .set({
            revision: value('revision'),
            revisionId: value('revisionId'),
            type: value('type'),
            createdAtMs: value('createdAtMs'),
            positionTerm: value('term'),
            positionIndex: value('index'),
            origin: null,
            createdChange: value('createdChange'),
            lastChange: value('change'),
          })
          .where(eq(entries.id, p('id'))),
      ),
    /** Separate from `updateHead`, because assigning `deleted` rewrites a page of `entries_live` even if the value stays. */
    markHead: () =>
      new DirectChange(
        sqlite,
        db
          .update(entries)
          .set({ deleted: value('deleted') })
          .where(eq(entries.id, p('id'))),
      ),
    insertRevision: () => new DirectChange(sqlite, db.insert(revisions).values(revisionRow)),
    revision: () =>
      db
        .select()
        .from(revisions)
        .where(and(eq(revisions.namespace, p('namespace')), eq(revisions.key, p('key')), eq(revisions.revision, p('revision'))))
        .prepare(),
    revisionById: () =>
      db
        .select({ timeMs: revisions.timeMs, author: revisions.author, message: revisions.message })
        .from(revisions)
        .where(eq(revisions.id, p('id')))
        .prepare(),
  };
}

export function namespaceStatements({ sqlite, db }: Connection) {
  return {
    namespace: () => prepareBy(db.select().from(namespaces), namespaces.namespace, 'namespace'),
    insertNamespace: () =>
      db
        .insert(namespaces)
        .values({
          namespace: p('namespace'),
          description: p('description'),
          owner: p('owner'),
          createdAtMs: p('timeMs'),
          updatedAtMs: p('timeMs'),
          positionTerm: p('term'),
          positionIndex: p('index'),
          entries: 0,
        })
        .prepare(),
    updateNamespace: () =>
      db
        .update(namespaces)
        .set({
          description: value('description'),
          owner: value('owner'),
          updatedAtMs: value('timeMs'),
          positionTerm: value('term'),
          positionIndex: value('index'),
          origin: null,
        })
        .where(eq(namespaces.id, p('id')))
        .prepare(),
    countEntries: () =>
      new DirectChange(
        sqlite,
        db
          .update(namespaces)
          .set({ entries: sql`${namespaces.entries} + ${p('delta')}` })
          .where(eq(namespaces.namespace, p('namespace'))),
      ),
    /** Changes the number of a namespace's entries, with the number and time of their last change. */
    changeEntries: () =>
      new DirectChange(
        sqlite,
        db
          .update(namespaces)
          .set({ entries: sql`${namespaces.entries} + ${p('delta')}`, lastChange: value('change'), changedMs: value('changedMs') })
          .where(eq(namespaces.namespace, p('namespace'))),
      ),
    deleteNamespace: () => prepareBy(db.delete(namespaces), namespaces.id, 'id'),
  };
}
