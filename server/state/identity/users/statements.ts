/** Statements for local users, and for withdrawing a user's access. */
import { and, asc, count, eq, gt, isNull, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { p, value } from '../../apply/placeholders.ts';
import { apiKeys, documents, people } from '../schema.ts';
import { audit } from '../../schema.ts';
import { localUsers, userRemovals } from './schema.ts';

export function userStatements(db: BetterSQLite3Database) {
  const matchesPerson = eq(localUsers.person, p('person'));
  const set = {
    name: value<string>('name'),
    groups: value<string>('groups'),
    secretHash: value<string>('secretHash'),
    invitedMs: value<number | null>('invitedMs'),
    secretIndex: value<number>('secretIndex'),
    invitedBy: value<string | null>('invitedBy'),
  };
  const removal = { index: value<number>('index'), timeMs: value<number>('timeMs') };
  const { keyId, createdAtMs, createdBy, creatorId } = apiKeys;
  return {
    localUser: () => db.select().from(localUsers).where(matchesPerson).prepare(),
    localUsers: () => db.select().from(localUsers).orderBy(asc(localUsers.person)).prepare(),
    countLocalUsers: () => db.select({ count: count() }).from(localUsers).prepare(),
    putLocalUser: () =>
      db
        .insert(localUsers)
        .values({ person: p('person'), username: p('username'), ...set })
        .onConflictDoUpdate({ target: localUsers.person, set })
        .prepare(),
    dropLocalUser: () => db.delete(localUsers).where(matchesPerson).prepare(),
    clearPerson: () =>
      db
        .update(people)
        .set({ sessionsSince: value('index'), claims: value('claims') })
        .where(eq(people.personId, p('person')))
        .prepare(),
    updatePerson: () =>
      db
        .update(people)
        .set({ name: value('name'), claims: value('claims') })
        .where(eq(people.personId, p('person')))
        .prepare(),
    removal: () =>
      db
        .select({ index: userRemovals.index, timeMs: userRemovals.timeMs })
        .from(userRemovals)
        .where(and(eq(userRemovals.issuer, p('issuer')), eq(userRemovals.subject, p('subject'))))
        .prepare(),
    putRemoval: () =>
      db
        .insert(userRemovals)
        .values({ issuer: p('issuer'), subject: p('subject'), ...removal })
        .onConflictDoUpdate({ target: [userRemovals.issuer, userRemovals.subject], set: removal })
        .prepare(),
    keyOrigins: () => db.select({ keyId, createdAtMs, createdBy, creatorId }).from(apiKeys).prepare(),
    setKeyCreator: () =>
      db
        .update(apiKeys)
        .set({ creatorId: value('creatorId') })
        .where(eq(keyId, p('keyId')))
        .prepare(),
    anyAccessRule: () => db.select({ name: documents.name }).from(documents).where(eq(documents.kind, 'access-rule')).limit(1).prepare(),
    withdrawnPeople: () => db.select().from(people).where(gt(people.sessionsSince, 0)).orderBy(asc(people.personId)).prepare(),
    userEvents: () =>
      db
        .select({ id: audit.id, hlc: audit.hlc, action: audit.action, actor: audit.actor, actorId: audit.actorId, message: audit.message })
        .from(audit)
        .where(sql`${audit.action} IN ('user.removed', 'user.invited', 'user.reset', 'key.created')`)
        .orderBy(asc(audit.id))
        .prepare(),
    revokeKeysOf: () =>
      db
        .update(apiKeys)
        .set({ revokedAtMs: value('timeMs') })
        .where(and(eq(apiKeys.person, p('person')), isNull(apiKeys.revokedAtMs)))
        .prepare(),
  };
}
