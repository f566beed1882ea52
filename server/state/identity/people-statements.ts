/** Statements for people and documents. They run seldom, and therefore through drizzle. Their names say what they do to which table. */
import { and, desc, eq, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { documents, people } from './schema.ts';
import { p, value } from '../apply/placeholders.ts';

export function peopleStatements(db: BetterSQLite3Database) {
  const signIn = {
    name: value<string>('name'),
    email: value<string | null>('email'),
    signedInMs: value<number>('timeMs'),
    signedInIndex: value<number>('index'),
    claims: value<string>('claims'),
  };
  const onPerson = eq(people.personId, p('id'));
  return {
    lastDocument: () =>
      db
        .select({ revision: documents.revision })
        .from(documents)
        .where(and(eq(documents.kind, p('kind')), eq(documents.name, p('name'))))
        .orderBy(desc(documents.revision))
        .limit(1)
        .prepare(),
    insertDocument: () =>
      db
        .insert(documents)
        .values({
          kind: p('kind'),
          name: p('name'),
          revision: p('revision'),
          positionTerm: p('term'),
          positionIndex: p('index'),
          timeMs: p('timeMs'),
          actor: p('actor'),
          actorId: p('actorId'),
          message: p('message'),
          content: p('content'),
        })
        .prepare(),
    person: () => db.select().from(people).where(onPerson).prepare(),
    countPeople: () =>
      db
        .select({ count: sql<number>`count(*)` })
        .from(people)
        .prepare(),
    /** Removes people who have not signed in since `beforeMs`. */
    dropPeople: () =>
      db
        .delete(people)
        .where(sql`${people.rowId} IN (SELECT row_id FROM people WHERE signed_in_ms < ${p('beforeMs')} LIMIT ${p('rows')})`)
        .prepare(),
    /** Writes a person. A sign-in does not end earlier sessions. */
    putPerson: () =>
      db
        .insert(people)
        .values({ personId: p('id'), issuer: p('issuer'), subject: p('subject'), sessionsSince: 0, ...signIn })
        .onConflictDoUpdate({ target: people.personId, set: signIn })
        .prepare(),
    /** Ends all sessions whose sign-in has a lower index. */
    endSessions: () =>
      db
        .update(people)
        .set({ sessionsSince: value('index') })
        .where(onPerson)
        .prepare(),
  };
}
