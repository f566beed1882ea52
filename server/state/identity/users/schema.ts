/** Local users: accounts with a password. Once they have signed in, they also have a row in `people`, like users of any issuer. */
import { integer, sqliteTable, text, uniqueIndex } from 'drizzle-orm/sqlite-core';
import type { TableDeclaration } from '../../tables/declaration.ts';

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
    /** Id of whoever issued the last invitation; null if that is not known. */
    invitedBy: text('invited_by'),
  },
  (t) => [uniqueIndex('local_users_by_person').on(t.person)],
);

export const LOCAL_USERS_TABLE: TableDeclaration = {
  table: localUsers,
  since: 4,
  added: [{ since: 6, column: localUsers.invitedBy }],
  key: [localUsers.person],
  unhashed: [localUsers.id],
  move: { stays: 'users belong to the whole cluster' },
  retention: 'until an administrator removes the user; `invite-user` limits their number',
};

/** The last removal of each user. Ids and usernames are used again, so this separates an account from earlier ones. */
export const userRemovals = sqliteTable(
  'user_removals',
  {
    id: integer('id').primaryKey(),
    issuer: text('issuer').notNull(),
    subject: text('subject').notNull(),
    /** Log index of the removal, which is also the epoch that it began. */
    index: integer('log_index').notNull(),
    timeMs: integer('time_ms').notNull(),
  },
  (t) => [uniqueIndex('user_removals_by_subject').on(t.issuer, t.subject)],
);

export const USER_REMOVALS_TABLE: TableDeclaration = {
  table: userRemovals,
  since: 6,
  key: [userRemovals.issuer, userRemovals.subject],
  unhashed: [userRemovals.id],
  move: { stays: 'users belong to the whole cluster' },
  retention: 'permanent, like the drafts and rules that it guards; one row per user that an administrator removed',
};
