/** Unfinished purges, and the statements of purges for the writer and for readers. */
import { and, eq, gt, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { integer, sqliteTable, text } from 'drizzle-orm/sqlite-core';
import { changeRequests, requestChanges } from '../change-requests/schema.ts';
import type { TableDeclaration } from '../tables/declaration.ts';
import { prepareBy } from '../lookups.ts';

const p = sql.placeholder;

/** `target` is a `PurgeTarget` and `groups` a list of ids, both as JSON. */
const purges = sqliteTable('purges', {
  id: integer('id').primaryKey(),
  target: text('target').notNull(),
  groups: text('group_ids').notNull(),
});

export const PURGES_TABLE: TableDeclaration = {
  table: purges,
  since: 5,
  key: [purges.id],
  move: { stays: 'describes the cluster, and is in `default` only' },
  retention: 'until every group has erased the values',
};

export function preparePurgeStore(db: BetterSQLite3Database) {
  const { id, namespace, number, key, op, hash } = requestChanges;
  return {
    unfinished: db.select().from(purges).where(gt(purges.id, 0)).orderBy(purges.id).prepare(),
    begin: db
      .insert(purges)
      .values({ id: p('id'), target: p('target'), groups: p('groups') })
      .prepare(),
    finish: prepareBy(db.delete(purges), purges.id, 'id'),
    /** Puts of a key in all iterations of all change requests. Purged ones have no hash. */
    proposed: db
      .select({ id, number, hash, isOpen: sql<number | null>`${changeRequests.state} IN ('draft', 'open')` })
      .from(requestChanges)
      .leftJoin(changeRequests, and(eq(changeRequests.namespace, namespace), eq(changeRequests.number, number)))
      .where(and(eq(namespace, p('namespace')), eq(key, p('key')), eq(op, 'put')))
      .prepare(),
  };
}
