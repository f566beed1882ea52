/** The table of holds, and its statements. */
import { sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { index, integer, sqliteTable, text } from 'drizzle-orm/sqlite-core';
import type { TableDeclaration } from '../tables/declaration.ts';
import { prepareBy } from '../lookups.ts';

const p = sql.placeholder;

/** `id` is the log index of the command, and `content` a `Hold` and its time as JSON. */
const holds = sqliteTable(
  'restart_holds',
  { id: integer('id').primaryKey(), namespace: text('namespace').notNull(), content: text('content').notNull() },
  (t) => [index('restart_holds_by_namespace').on(t.namespace)],
);

export const HOLDS_TABLE: TableDeclaration = {
  table: holds,
  since: 7,
  key: [holds.id],
  move: { stays: 'is in `default` only, whose leader coordinates all restarts' },
  retention: 'until released, or until the command level rises to 14',
};

export function prepareHoldStore(db: BetterSQLite3Database) {
  return {
    clear: db.delete(holds).prepare(),
    of: prepareBy(db.select().from(holds), holds.namespace, 'namespace'),
    add: db
      .insert(holds)
      .values({ id: p('id'), namespace: p('namespace'), content: p('content') })
      .prepare(),
    remove: prepareBy(db.delete(holds), holds.id, 'id'),
  };
}
