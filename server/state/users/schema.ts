/** Local users: accounts with a password. Once they have signed in, they also have a row in `people`, like users of any issuer. */
import { integer, sqliteTable, text, uniqueIndex } from 'drizzle-orm/sqlite-core';
import type { TableDeclaration } from '../tables/declaration.ts';

export const localUsers = sqliteTable(
  'local_users',
  {
    id: integer('id').primaryKey(),
    person: text('person').notNull(),
    username: text('username').notNull(),
    name: text('name').notNull(),
    /** Group names as JSON. */
    groups: text('group_names').notNull(),
    /** Hash of the invitation token while `invitedMs` is set, and of the password afterwards. */
    secretHash: text('secret_hash').notNull(),
    invitedMs: integer('invited_ms'),
    /** Log index at which `secretHash` was set. */
    secretIndex: integer('secret_index').notNull(),
  },
  (t) => [uniqueIndex('local_users_by_person').on(t.person)],
);

export const LOCAL_USERS_TABLE: TableDeclaration = {
  table: localUsers,
  since: 4,
  key: [localUsers.person],
  unhashed: [localUsers.id],
  move: { stays: 'users belong to the whole cluster' },
  retention: 'until an administrator removes the user; `invite-user` limits their number',
};
