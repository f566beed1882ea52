/** The table of namespaces that were created at command level 14 or later, or were empty at the rise to it. */
import { integer, sqliteTable, text, uniqueIndex } from 'drizzle-orm/sqlite-core';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { eq } from 'drizzle-orm';
import { namespaces } from '../entries/schema.ts';
import { REPAIRS_LEVEL } from '../../../lib/contract/command-levels.ts';
import { prepareBy } from '../lookups.ts';
import type { TableDeclaration } from '../tables/declaration.ts';

export const newNamespaces = sqliteTable(
  'new_namespaces',
  {
    id: integer('id').primaryKey(),
    namespace: text('namespace').notNull(),
    /** Null until it has had an entry. */
    firstEntryMs: integer('first_entry_ms'),
    /** 1 once it has had a working instance. */
    hadInstance: integer('had_instance').$type<0 | 1>().notNull(),
  },
  (t) => [uniqueIndex('new_namespaces_by_name').on(t.namespace)],
);

export const NEW_NAMESPACES_TABLE: TableDeclaration = {
  table: newNamespaces,
  since: REPAIRS_LEVEL,
  key: [newNamespaces.namespace],
  move: 'with-namespace',
  retention: 'one row per name, which starts over when the namespace is created again',
};

export function prepareNewNamespaces(db: BetterSQLite3Database) {
  return {
    named: prepareBy(db.select().from(newNamespaces), newNamespaces.namespace, 'namespace'),
    existing: prepareBy(db.select({ id: namespaces.id }).from(namespaces), namespaces.namespace, 'namespace'),
    empty: db
      .select({ namespace: namespaces.namespace })
      .from(namespaces)
      .where(eq(namespaces.entries, 0))
      .orderBy(namespaces.namespace)
      .prepare(),
  };
}
