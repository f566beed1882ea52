/** A group's `EncryptionState`. The table is empty until the first activation or purge. */
import { eq, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { integer, sqliteTable, text } from 'drizzle-orm/sqlite-core';
import type { TableDeclaration } from '../tables/declaration.ts';
import { type EncryptionState, UNENCRYPTED } from './types.ts';

const encryption = sqliteTable('encryption', { id: integer('id').primaryKey(), content: text('content').notNull() });

export const ENCRYPTION_TABLE: TableDeclaration = {
  table: encryption,
  since: 5,
  key: [encryption.id],
  move: { stays: 'describes the group itself' },
  retention: 'one row',
};

export interface EncryptionRow {
  readonly read: () => EncryptionState;
  readonly write: (state: EncryptionState) => void;
}

export function prepareEncryptionRow(db: BetterSQLite3Database): EncryptionRow {
  const select = db.select().from(encryption).where(eq(encryption.id, 1)).prepare();
  const replace = { target: encryption.id, set: { content: sql`excluded.content` } };
  return {
    read: () => (JSON.parse(select.get()?.content ?? 'null') as EncryptionState | null) ?? UNENCRYPTED,
    write: (state) =>
      void db
        .insert(encryption)
        .values({ id: 1, content: JSON.stringify(state) })
        .onConflictDoUpdate(replace)
        .run(),
  };
}
