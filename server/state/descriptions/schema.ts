/** Descriptions of keys. They are apart from revisions, so that changing one wakes no watcher and changes no version. */
import { type SQL, sql } from 'drizzle-orm';
import { type SQLiteTable, integer, sqliteTable, text, uniqueIndex } from 'drizzle-orm/sqlite-core';
import type { TableDeclaration } from '../tables/declaration.ts';

export const descriptions = sqliteTable(
  'descriptions',
  {
    id: integer('id').primaryKey(),
    namespace: text('namespace').notNull(),
    key: text('key').notNull(),
    /** Empty if the description was removed. */
    description: text('description').notNull(),
  },
  (t) => [uniqueIndex('descriptions_by_key').on(t.namespace, t.key)],
);

export const DESCRIPTIONS_TABLE: TableDeclaration = {
  table: descriptions,
  since: 4,
  key: [descriptions.namespace, descriptions.key],
  move: 'with-namespace',
  retention: 'at most one row per row of `entries`; it outlives a deletion, so that a restored entry has its description again',
};

/** Selects the description for a row of a table with `namespace` and `key`; null if there is none. */
export function descriptionOf(table: SQLiteTable): SQL<string | null> {
  return sql`(SELECT nullif(d.description, '') FROM descriptions d WHERE d.namespace = ${table}.namespace AND d.key = ${table}.key)`;
}
