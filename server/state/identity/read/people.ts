/** Reads documents and people in `default`, and the epoch of the rules in every group. */
import { type SQL, and, asc, desc, eq, gt, lt, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { must } from '../../../../lib/kernel/assert.ts';
import { documents, people } from '../schema.ts';
import { meta } from '../../schema.ts';
import type { QueryResult, DocumentRow, PeopleQueries, PersonRow, Query } from '../../types.ts';
import { prepareAfter, prepareBy } from '../../lookups.ts';

const p = sql.placeholder;

function documentOf(row: typeof documents.$inferSelect): DocumentRow {
  const { kind, name, revision, timeMs, actor, actorId, message, content } = row;
  return {
    kind,
    name,
    revision,
    position: { term: row.positionTerm, index: row.positionIndex },
    timeMs,
    actor,
    actorId,
    message,
    content,
  };
}

function personOf(row: typeof people.$inferSelect): PersonRow {
  const { personId: id, issuer, subject, name, email, signedInMs, signedInIndex, sessionsSince, claims } = row;
  return { id, issuer, subject, name, email, signedInMs, signedInIndex, sessionsSince, claims };
}

type QueryHandlers = { readonly [N in keyof PeopleQueries]: (query: Query<N>) => QueryResult<N> };

export function preparePeople(db: BetterSQLite3Database): QueryHandlers {
  const selectEpoch = db.select({ guard: meta.guard }).from(meta).prepare();
  const matchesName = and(eq(documents.kind, p('kind')), eq(documents.name, p('name')));
  const nextName = db
    .select({ name: documents.name })
    .from(documents)
    .where(and(eq(documents.kind, p('kind')), gt(documents.name, p('after'))))
    .orderBy(asc(documents.name))
    .limit(1)
    .prepare();
  const selectNewest = db.select().from(documents).where(matchesName).orderBy(desc(documents.revision)).limit(1).prepare();
  const history = db
    .select()
    .from(documents)
    .where(and(matchesName, lt(documents.revision, p('before'))))
    .orderBy(desc(documents.revision))
    .limit(p('rows'))
    .prepare();
  const person = prepareBy(db.select().from(people), people.personId, 'id');
  const listed = (name: string): SQL => sql`(SELECT value FROM json_each(${p(name)}))`;
  const namesakes = db
    .select({ id: people.personId, issuer: people.issuer, subject: people.subject, email: people.email })
    .from(people)
    .where(sql`${people.name} IN ${listed('names')} OR ${people.email} IN ${listed('names')} OR ${people.personId} IN ${listed('ids')}`)
    .prepare();
  const page = prepareAfter(db.select().from(people), people.personId);
  const epoch = (): number => must(selectEpoch.get(), 'a state has its meta row').guard;

  return {
    guard: epoch,
    documents: ({ kind, names }) => {
      const rows: DocumentRow[] = [];
      const addNewest = (name: string): void => {
        const row = selectNewest.get({ kind, name });
        if (row !== undefined && row.content !== null) rows.push(documentOf(row));
      };
      if (names !== undefined) {
        for (const name of names) addNewest(name);
        return { epoch: epoch(), rows };
      }
      // The policy of the whole cluster has an empty name, which comes before all others.
      addNewest('');
      for (let next = nextName.get({ kind, after: '' }); next !== undefined; next = nextName.get({ kind, after: next.name }))
        addNewest(next.name);
      return { epoch: epoch(), rows };
    },
    documentHistory: ({ kind, name, beforeRevision, rowsMax }) => {
      const rows = history.all({ kind, name, before: beforeRevision ?? Number.MAX_SAFE_INTEGER, rows: rowsMax + 1 });
      return { epoch: epoch(), rows: rows.slice(0, rowsMax).map(documentOf), more: rows.length > rowsMax };
    },
    person: ({ id }) => {
      const row = person.get({ id });
      return row === undefined ? null : personOf(row);
    },
    namesakes: ({ names, ids }) => namesakes.all({ names: JSON.stringify(names), ids: JSON.stringify(ids) }),
    people: ({ after, rowsMax }) => {
      const rows = page.all({ after: after ?? '', rows: rowsMax + 1 });
      return { rows: rows.slice(0, rowsMax).map(personOf), more: rows.length > rowsMax };
    },
  };
}
