/** Statements for local users, and for withdrawing a user's access. */
import { and, asc, count, eq, isNull } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { p, value } from '../apply/placeholders.ts';
import { apiKeys, people } from '../schema.ts';
import { localUsers } from './schema.ts';

export function userStatements(db: BetterSQLite3Database) {
  const ofPerson = eq(localUsers.person, p('person'));
  const set = {
    name: value<string>('name'),
    groups: value<string>('groups'),
    secretHash: value<string>('secretHash'),
    invitedMs: value<number | null>('invitedMs'),
    secretIndex: value<number>('secretIndex'),
  };
  return {
    localUser: () => db.select().from(localUsers).where(ofPerson).prepare(),
    localUsers: () => db.select().from(localUsers).orderBy(asc(localUsers.person)).prepare(),
    countLocalUsers: () => db.select({ count: count() }).from(localUsers).prepare(),
    putLocalUser: () =>
      db
        .insert(localUsers)
        .values({ person: p('person'), username: p('username'), ...set })
        .onConflictDoUpdate({ target: localUsers.person, set })
        .prepare(),
    dropLocalUser: () => db.delete(localUsers).where(ofPerson).prepare(),
    clearPerson: () =>
      db
        .update(people)
        .set({ sessionsSince: value('index'), claims: value('claims') })
        .where(eq(people.personId, p('person')))
        .prepare(),
    revokeKeysOf: () =>
      db
        .update(apiKeys)
        .set({ revokedAtMs: value('timeMs') })
        .where(and(eq(apiKeys.person, p('person')), isNull(apiKeys.revokedAtMs)))
        .prepare(),
  };
}
