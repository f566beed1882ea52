/** The table of stops. A row refers to a value: that of a key in one iteration of a request, or that of a revision. */
import { sql } from 'drizzle-orm';
import { index, integer, sqliteTable, text, uniqueIndex } from 'drizzle-orm/sqlite-core';
import { STOPS_LEVEL } from '../levels.ts';
import type { StopCause } from '../../../lib/contract/stops.ts';
import type { TableDeclaration } from '../tables/declaration.ts';

export const stops = sqliteTable(
  'stops',
  {
    id: integer('id').primaryKey(),
    namespace: text('namespace').notNull(),
    key: text('key').notNull(),
    /** Of the request; both are 0 for a revision. */
    number: integer('number').notNull(),
    iteration: integer('iteration').notNull(),
    /** 0 for a request. */
    revision: integer('revision').notNull(),
    /** The revision that the entry had when a request's value was stopped; 0 for none. */
    live: integer('live').notNull(),
    /** Whether a user with the reveal permission had set the request to be published. Any other restricted value may be a guess. */
    isVouched: integer('is_vouched').$type<0 | 1>().notNull(),
    cause: text('cause').$type<StopCause>().notNull(),
    actorId: text('actor_id').notNull(),
    actor: text('actor').notNull(),
    timeMs: integer('time_ms').notNull(),
    /** Id of the change whose stops are lifted together. */
    change: text('change'),
    /** An ended stop keeps its row, because a move copies no deletions. */
    isEnded: integer('is_ended').$type<0 | 1>().notNull(),
  },
  (t) => [
    uniqueIndex('stops_by_value').on(t.namespace, t.number, t.key, t.iteration, t.revision),
    index('stops_in_force')
      .on(t.namespace, t.key, t.number, t.iteration, t.revision)
      .where(sql`is_ended = 0`),
  ],
);

export const STOPS_TABLE: TableDeclaration = {
  table: stops,
  since: STOPS_LEVEL,
  key: [stops.namespace, stops.number, stops.key, stops.iteration, stops.revision],
  move: 'with-namespace',
  retention: 'with their request or revision',
};
