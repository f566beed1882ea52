/** The descriptions that writes have replaced, for an undo. */
import type { Database } from 'better-sqlite3';
import { integer, sqliteTable, text, uniqueIndex } from 'drizzle-orm/sqlite-core';
import type { TableDeclaration } from '../tables/declaration.ts';

export interface DescriptionHistory {
  readonly key: string;
  readonly current: string;
  /** Newest first, each with the write that replaced it. */
  readonly replaced: readonly { readonly description: string; readonly group: string; readonly index: number; readonly timeMs: number }[];
}

export interface DescriptionQueries {
  /** The keys whose description was replaced at a time or later. */
  descriptionHistory: { readonly q: { readonly namespace: string; readonly fromMs: number }; readonly a: readonly DescriptionHistory[] };
}

export const descriptionHistory = sqliteTable(
  'description_history',
  {
    id: integer('id').primaryKey(),
    namespace: text('namespace').notNull(),
    key: text('key').notNull(),
    replaced: text('replaced').notNull(),
  },
  (t) => [uniqueIndex('description_history_by_key').on(t.namespace, t.key)],
);

export const DESCRIPTION_HISTORY_TABLE: TableDeclaration = {
  table: descriptionHistory,
  since: 9,
  key: [descriptionHistory.namespace, descriptionHistory.key],
  move: 'with-namespace',
  retention: 'at most one row per row of `descriptions`, with the newest REPLACED_MAX',
};

const CONDITIONS = { key: 'key = ?', fromMs: "replaced ->> '$[0].timeMs' >= ?" };

export function prepareDescriptionHistory<C extends keyof typeof CONDITIONS>(
  sqlite: Database,
  condition: C,
): (query: Readonly<Record<'namespace' | C, string | number>>) => readonly DescriptionHistory[] {
  const statement = sqlite.prepare<unknown[], Record<keyof DescriptionHistory, string>>(
    `SELECT key, description AS current, coalesce(replaced, '[]') AS replaced
     FROM descriptions LEFT JOIN description_history USING (namespace, key) WHERE namespace = ? AND ${CONDITIONS[condition]}`,
  );
  return (query) =>
    statement
      .all(query.namespace, query[condition])
      .map((row) => ({ ...row, replaced: JSON.parse(row.replaced) as DescriptionHistory['replaced'] }));
}
