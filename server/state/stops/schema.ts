/** The tables of stops. A key has a row for each request that stops it, one for its last undo, and one for its last ordinary write. */
import { sql } from 'drizzle-orm';
import { index, integer, sqliteTable, text, uniqueIndex } from 'drizzle-orm/sqlite-core';
import { MANAGED_LEVEL } from '../../../lib/contract/command-levels.ts';
import { STOPS_LEVEL } from '../levels.ts';
import type { StopCause } from '../../../lib/contract/stops.ts';
import type { TableDeclaration } from '../tables/declaration.ts';

export const stops = sqliteTable(
  'stops',
  {
    id: integer('id').primaryKey(),
    namespace: text('namespace').notNull(),
    key: text('key').notNull(),
    /** Of the request; both are 0 for an undo and for an ordinary write. */
    number: integer('number').notNull(),
    iteration: integer('iteration').notNull(),
    /** The first revision that an undo has taken back; 0 for any other stop. */
    revision: integer('revision').notNull(),
    /** The revision that the entry had when a request was stopped or, from level 13 on, that an undo or a user has written; 0 for none. */
    live: integer('live').notNull(),
    /** Nothing reads it, but it is part of the state of level 12. */
    reveals: integer('is_vouched').$type<0 | 1>().notNull(),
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
  retention: 'ended ones with their request or revision',
};

export const managedNamespaces = sqliteTable(
  'managed_namespaces',
  {
    id: integer('id').primaryKey(),
    namespace: text('namespace').notNull(),
    /** When `apply` marked it. Null once the mark has ended, because a move copies no deletions. */
    sinceMs: integer('since_ms'),
  },
  (t) => [uniqueIndex('managed_namespaces_by_name').on(t.namespace)],
);

export const MANAGED_NAMESPACES_TABLE: TableDeclaration = {
  table: managedNamespaces,
  since: MANAGED_LEVEL,
  key: [managedNamespaces.namespace],
  move: 'with-namespace',
  retention: 'one row for each namespace that `apply` has ever covered',
};
