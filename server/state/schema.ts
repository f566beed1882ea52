/**
 * Tables that belong to no feature, for drizzle. `ddl.ts` has the statements that create them, and a test keeps both equal.
 *
 * All are rowid tables, because a `WITHOUT ROWID` table with values reads three times slower. Text is compared by its UTF-8 bytes (BINARY
 * collation), which is the order of code points. SQLite alone orders keys, because JavaScript orders strings by UTF-16 code units.
 */
import { sql } from 'drizzle-orm';
import { index, integer, sqliteTable, text, uniqueIndex } from 'drizzle-orm/sqlite-core';
import { auditEvent, position, eventFacts } from './tables/columns.ts';

/** Progress of the state, in one row. It is the only row that every `apply` writes. */
export const meta = sqliteTable('meta', {
  /** Always 1. */
  id: integer('id').primaryKey(),
  appliedTerm: integer('applied_term').notNull(),
  appliedIndex: integer('applied_index').notNull(),
  /** Greatest applied stamp. All three columns are null before the first command. */
  stampMs: integer('stamp_ms'),
  stampCounter: integer('stamp_counter'),
  stampNode: text('stamp_node'),
  level: integer('level').notNull(),
  /** Greatest log index of an expired audit event; 0 if none has expired. */
  auditFloorIndex: integer('audit_floor_index').notNull(),
  /** Greatest log index at which an expired revision had been superseded. States from there on can be rebuilt completely. */
  historyFloorIndex: integer('history_floor_index').notNull(),
  /** Id of the last revision that was checked for its age. */
  expiredRevisionId: integer('expired_revision_id').notNull(),
  /** Log index at which the group's set of namespaces last changed (`moves`); 0 if it never did. */
  ownershipIndex: integer('ownership_index').notNull(),
  /**
   * Greatest epoch of the rules that the group has received: the log index in `default` of the last change of a document or revocation of a
   * key. In `default` it is the epoch itself. 0 if there is none.
   */
  guard: integer('guard').notNull(),
  /** Number of the last change of entries; 0 below command level 3. */
  lastChange: integer('last_change').notNull(),
  /** Number that every entry's last change has at least. The first command of level 3 sets it, and every restore. */
  changeFloor: integer('change_floor').notNull(),
  /** Log index of the last change of `deletions`; 0 if there never was one. */
  deletionsIndex: integer('deletions_index').notNull(),
  /** Id up to which revisions have yet to be read for `namespaces.changed_ms`; 0 for none. */
  undatedRevisionId: integer('undated_revision_id').notNull(),
  /** Last id that was given to a row of a table that moves with its namespace (`tables/namespace-rows.ts`). */
  lastRowId: integer('last_row_id').notNull().default(0),
  /** Greatest known epoch of rules with restricted values; 0 if there never were any. */
  readGuard: integer('read_guard').notNull().default(0),
});

/** Identity of the cluster and its members, in one row. */
export const cluster = sqliteTable('cluster', {
  /** Always 1. */
  id: integer('id').primaryKey(),
  groupId: text('group_id').notNull(),
  clusterId: text('cluster_id').notNull(),
  /** `ConfState` as JSON. */
  confState: text('conf_state').notNull(),
  /** `MemberInfo[]` as JSON, in the order of the ids. */
  members: text('members').notNull(),
});

/** Lineages of this cluster, oldest first. */
export const lineages = sqliteTable('lineages', {
  seq: integer('seq').primaryKey(),
  lineageId: text('lineage_id').notNull(),
  /** Last index that the next lineage has taken over; null for the present one. */
  forkIndex: integer('fork_index'),
});

/** First index of each term that has entries. */
export const terms = sqliteTable('terms', {
  term: integer('term').primaryKey(),
  firstIndex: integer('first_index').notNull(),
});

/** Audit events. `id` encodes log index and ordinal (`audit-ids.ts`), so the order of rows is that of the log. */
export const audit = sqliteTable(
  'audit',
  {
    id: integer('id').primaryKey(),
    ...auditEvent,
    /** Id of the key, person or workload; empty for the system, null from before command level 3. */
    actorId: text('actor_id'),
    ...eventFacts,
  },
  (t) => [
    index('audit_by_hlc').on(t.hlc),
    index('audit_by_change')
      .on(t.change)
      .where(sql`change IS NOT NULL`),
  ],
);

/** First results of idempotent requests. `id` rises in the order of the log, and only the oldest rows are removed. */
export const idempotency = sqliteTable(
  'idempotency',
  {
    id: integer('id').primaryKey(),
    scope: text('scope').notNull(),
    request: text('request').notNull(),
    ...position,
    stampMs: integer('stamp_ms').notNull(),
    /** `CommandResult` as JSON, with `changeId` if it has one. It contains neither a secret nor a value. */
    result: text('result').notNull(),
    /** Group in whose log the position is; null for this one. */
    origin: text('origin'),
    /** Namespace that the request was about; empty for none, null if format 1 did not record it. */
    namespace: text('namespace'),
  },
  (t) => [uniqueIndex('idempotency_by_scope').on(t.scope)],
);
