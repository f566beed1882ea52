/**
 * Tables of a group's state, for drizzle. `ddl.ts` has the statements that create them, and a test keeps both equal.
 *
 * All are rowid tables, because a `WITHOUT ROWID` table with values reads three times slower. Text is compared by its UTF-8 bytes (BINARY
 * collation), which is the order of code points. SQLite alone orders keys, because JavaScript orders strings by UTF-16 code units.
 */
import { blob, index, integer, sqliteTable, text, uniqueIndex } from 'drizzle-orm/sqlite-core';
import { sql } from 'drizzle-orm';
import type { AuditAction, EntryType, Role } from '../../lib/contract/model.ts';
import type { MoveRecord } from '../shards/import.ts';
import type { DocumentKind } from './identity/types.ts';

/** Position in the log of the command that wrote a row. */
const position = {
  positionTerm: integer('position_term').notNull(),
  positionIndex: integer('position_index').notNull(),
};

/** An audit event without its id. */
const auditEvent = {
  term: integer('term').notNull(),
  /** Stamp as text. It never falls as `id` rises. */
  hlc: text('hlc').notNull(),
  action: text('action').$type<AuditAction>().notNull(),
  actor: text('actor').notNull(),
  namespace: text('namespace'),
  key: text('key'),
  oldRevision: integer('old_revision'),
  newRevision: integer('new_revision'),
  /** Number of rows that the event is about, such as the entries of a deleted namespace; null if that makes no sense. */
  count: integer('count'),
  message: text('message').notNull(),
  requestId: text('request_id').notNull(),
};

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
   * Greatest epoch of the rules that the group was told: the log index in `default` of the last change of a document or revocation of a
   * key. In `default` it is the epoch itself. 0 if there is none.
   */
  guard: integer('guard').notNull(),
  /** Number of the last change of entries; 0 below level 3. */
  lastChange: integer('last_change').notNull(),
  /** Number that every entry's last change has at least. The first command of level 3 sets it, and every restore. */
  changeFloor: integer('change_floor').notNull(),
  /** Log index of the last change of `deletions`; 0 if there never was one. */
  deletionsIndex: integer('deletions_index').notNull(),
  /** Id up to which revisions have yet to be read for `namespaces.changed_ms`; 0 for none. */
  undatedRevisionId: integer('undated_revision_id').notNull(),
  /** Last id that was given to a row of a table that moves with its namespace (`tables/namespace-rows.ts`). */
  lastRowId: integer('last_row_id').notNull().default(0),
  /** Greatest known epoch of rules with restricted values; 0 if there never were any. Nodes up to 0.4.0 wait only for it. */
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

export const namespaces = sqliteTable(
  'namespaces',
  {
    id: integer('id').primaryKey(),
    namespace: text('namespace').notNull(),
    description: text('description').notNull(),
    owner: text('owner').notNull(),
    createdAtMs: integer('created_at_ms').notNull(),
    updatedAtMs: integer('updated_at_ms').notNull(),
    /** Position of the last change of the namespace itself. */
    ...position,
    /** Number of live entries. */
    entries: integer('entries').notNull(),
    /** Group in whose log the position is; null for this one. */
    origin: text('origin'),
    /** Number and time of the last change of an entry, deletions included; null if there was none since level 3. */
    lastChange: integer('last_change'),
    changedMs: integer('changed_ms'),
  },
  (t) => [uniqueIndex('namespaces_by_name').on(t.namespace)],
);

/**
 * Deleted namespaces whose entries have yet to get their own deletions. Readers see these entries as deleted from the position on. A row is
 * removed when its last entry has been swept.
 */
export const deletions = sqliteTable('deletions', {
  /** Id that rises in the order of the log. A namespace can be created and deleted again before its first deletion is finished. */
  id: integer('id').primaryKey(),
  namespace: text('namespace').notNull(),
  ...position,
  timeMs: integer('time_ms').notNull(),
  author: text('author').notNull(),
  message: text('message').notNull(),
  /** Number of the change, which all entries of the namespace get. */
  change: integer('change').notNull(),
  /** Key up to which entries were swept; null if none was. */
  swept: text('swept'),
});

/**
 * One row per key that ever existed, deleted ones included, with its present state. The value is only in the newest revision. Rows are
 * never removed, so that the count of revisions never restarts.
 */
export const entries = sqliteTable(
  'entries',
  {
    id: integer('id').primaryKey(),
    namespace: text('namespace').notNull(),
    key: text('key').notNull(),
    /** Newest revision, which may be a deletion. */
    revision: integer('revision').notNull(),
    /** Oldest revision that has not expired. The kept revisions are `[oldestRevision, revision]` without a gap. */
    oldestRevision: integer('oldest_revision').notNull(),
    /** `revisions.id` of the newest revision. */
    revisionId: integer('revision_id').notNull(),
    type: text('type').$type<EntryType>().notNull(),
    /** 1 if the newest revision is a deletion. */
    deleted: integer('deleted').notNull(),
    createdAtMs: integer('created_at_ms').notNull(),
    ...position,
    /** Group in whose log the position is; null for this one. */
    origin: text('origin'),
    /** Numbers of the changes that created the entry and last changed it; null from before level 3 (`meta.change_floor`). */
    createdChange: integer('created_change'),
    lastChange: integer('last_change'),
  },
  (t) => [
    uniqueIndex('entries_by_key').on(t.namespace, t.key),
    index('entries_live')
      .on(t.namespace, t.key)
      .where(sql`deleted = 0`),
    index('entries_long')
      .on(sql`revision - oldest_revision`)
      .where(sql`revision - oldest_revision >= 16`),
  ],
);

/** Every kept revision of every key. `id` rises with each revision ever written, in the order of the log, and is never used twice. */
export const revisions = sqliteTable(
  'revisions',
  {
    id: integer('id').primaryKey(),
    namespace: text('namespace').notNull(),
    key: text('key').notNull(),
    revision: integer('revision').notNull(),
    type: text('type').$type<EntryType>().notNull(),
    deleted: integer('deleted').notNull(),
    ...position,
    /** Time at which the revision's entry was created. A key that is created again starts anew. */
    createdAtMs: integer('created_at_ms').notNull(),
    timeMs: integer('time_ms').notNull(),
    author: text('author').notNull(),
    message: text('message').notNull(),
    /** CRC32C of identity, position and value (`value-hash.ts`); null for a deletion, and after a purge. */
    hash: integer('hash'),
    /** The value, unless it is in `envelope`. It is after all columns that are always read, so that those need no overflow pages. */
    value: text('value'),
    /** Group in whose log the position is; null for this one, which costs nothing to read. */
    origin: text('origin'),
    envelope: blob('envelope', { mode: 'buffer' }),
  },
  (t) => [uniqueIndex('revisions_by_key').on(t.namespace, t.key, t.revision)],
);

/** Audit events. `id` is log index * 256 + ordinal, so the order of rows is that of the log. */
export const audit = sqliteTable(
  'audit',
  {
    id: integer('id').primaryKey(),
    ...auditEvent,
    /** Id of the key, person or workload; empty for the system, null from before level 3. */
    actorId: text('actor_id'),
  },
  (t) => [index('audit_by_hlc').on(t.hlc)],
);

export const apiKeys = sqliteTable(
  'api_keys',
  {
    rowId: integer('row_id').primaryKey(),
    keyId: text('key_id').notNull(),
    name: text('name').notNull(),
    role: text('role').$type<Role>().notNull(),
    /** Prefixes of namespaces as a JSON array; null for all. */
    scope: text('scope'),
    createdAtMs: integer('created_at_ms').notNull(),
    createdBy: text('created_by').notNull(),
    expiresAtMs: integer('expires_at_ms'),
    lastUsedAtMs: integer('last_used_at_ms'),
    revokedAtMs: integer('revoked_at_ms'),
    /** SHA-256 of the secret in hexadecimal. */
    secretHash: text('secret_hash').notNull(),
    /** `people.person_id` of the person that the key acts as; null if it stands for itself. */
    person: text('person'),
    reveal: integer('reveal'), // 1 if the key may read restricted values
    creatorId: text('creator_id'), // id of a user, key or workload; null if it is not known
  },
  (t) => [uniqueIndex('api_keys_by_id').on(t.keyId), uniqueIndex('api_keys_by_secret').on(t.secretHash)],
);

/** Every revision of every access rule, policy and webhook, in `default` only. Rows are only added. */
export const documents = sqliteTable(
  'documents',
  {
    id: integer('id').primaryKey(),
    kind: text('kind').$type<DocumentKind>().notNull(),
    name: text('name').notNull(),
    /** Number of the revision, from 1. It never restarts, not even after a deletion. */
    revision: integer('revision').notNull(),
    ...position,
    timeMs: integer('time_ms').notNull(),
    actor: text('actor').notNull(),
    actorId: text('actor_id').notNull(),
    message: text('message').notNull(),
    /** Content as JSON; null if the document was deleted. */
    content: text('content'),
  },
  (t) => [uniqueIndex('documents_by_name').on(t.kind, t.name, t.revision)],
);

/** People who have signed in, in `default` only: one row per issuer and subject. */
export const people = sqliteTable(
  'people',
  {
    rowId: integer('row_id').primaryKey(),
    personId: text('person_id').notNull(),
    issuer: text('issuer').notNull(),
    subject: text('subject').notNull(),
    /** Name at the last sign-in, like all columns after it. */
    name: text('name').notNull(),
    email: text('email'),
    signedInMs: integer('signed_in_ms').notNull(),
    signedInIndex: integer('signed_in_index').notNull(),
    /** Sessions that were signed in before this log index have ended. */
    sessionsSince: integer('sessions_since').notNull(),
    /** Claims of the provider as JSON. */
    claims: text('claims').notNull(),
  },
  (t) => [uniqueIndex('people_by_id').on(t.personId), index('people_by_sign_in').on(t.signedInMs)],
);

/** First answers of idempotent requests. `id` rises in the order of the log, and only the oldest rows are removed. */
export const idempotency = sqliteTable(
  'idempotency',
  {
    id: integer('id').primaryKey(),
    scope: text('scope').notNull(),
    request: text('request').notNull(),
    ...position,
    stampMs: integer('stamp_ms').notNull(),
    /** `CommandResult` as JSON. It contains neither a secret nor a value. */
    result: text('result').notNull(),
    /** Group in whose log the position is; null for this one. */
    origin: text('origin'),
    /** Namespace that the request was about; empty for none, null if format 1 did not record it. */
    namespace: text('namespace'),
  },
  (t) => [uniqueIndex('idempotency_by_scope').on(t.scope)],
);

/**
 * The group's records of the moves that it takes part in. They decide which namespaces it keeps. Rows are never removed, because a step
 * that is repeated late must find the decision.
 */
export const moves = sqliteTable(
  'moves',
  {
    id: integer('id').primaryKey(),
    move: text('move').notNull(),
    state: text('state').$type<MoveRecord['state']>().notNull(),
    /** `ShardRange` as JSON. */
    range: text('range').notNull(),
    /** Log index at which the state was decided. */
    decidedIndex: integer('decided_index').notNull(),
    /** Milliseconds in the stamp of that entry. */
    decidedMs: integer('decided_ms').notNull(),
    /** `MoveCursor` as JSON; null before the first import, and in the giving group. */
    cursor: text('cursor'),
    fromFinalIndex: integer('from_final_index'),
    importedRows: integer('imported_rows').notNull(),
    importedBytes: integer('imported_bytes').notNull(),
    /** Name up to which the move's rows were dropped. */
    swept: text('swept'),
  },
  (t) => [uniqueIndex('moves_by_move').on(t.move)],
);

/** The registry without its ledger. `default` has one row once the registry has changed; other groups have none. */
export const registry = sqliteTable('registry', {
  /** Always 1. */
  id: integer('id').primaryKey(),
  epoch: integer('epoch').notNull(),
  /** The registry as JSON (`shards/registry-content.ts`). */
  content: text('content').notNull(),
});

/** Finished moves in the order of their epochs. */
export const ledger = sqliteTable(
  'ledger',
  {
    epoch: integer('epoch').primaryKey(),
    move: text('move').notNull(),
    /** `RegistryLedgerRow` as JSON. */
    content: text('content').notNull(),
  },
  (t) => [uniqueIndex('ledger_by_move').on(t.move)],
);

/**
 * Ends of groups. `default` has one row for each group whose history it has copied or is copying. A sealed group has one row for itself.
 */
export const archives = sqliteTable(
  'archives',
  {
    id: integer('id').primaryKey(),
    groupId: text('group_id').notNull(),
    /** Position of the seal. */
    finalTerm: integer('final_term').notNull(),
    finalIndex: integer('final_index').notNull(),
    /** `audit.id` up to which the group's events were copied. */
    cursor: integer('cursor').notNull(),
    /** 1 if all events were copied. */
    complete: integer('complete').notNull(),
    /** Greatest index of an expired event in the group's log, as in `meta`. */
    auditFloorIndex: integer('audit_floor_index').notNull(),
    historyFloorIndex: integer('history_floor_index').notNull(),
  },
  (t) => [uniqueIndex('archives_by_group').on(t.groupId)],
);

/** Audit events of retired groups, each with the revision that it refers to. */
export const archivedEvents = sqliteTable(
  'archived_events',
  {
    rowId: integer('row_id').primaryKey(),
    groupId: text('group_id').notNull(),
    /** `audit.id` in the group. */
    id: integer('id').notNull(),
    ...auditEvent,
    /** Type of the revision; null if the event refers to none, or the revision has expired. */
    type: text('type').$type<EntryType>(),
    deleted: integer('deleted').notNull(),
    /** Hash of the revision, as in `revisions`. */
    hash: integer('hash'),
    value: text('value'),
    /** Id of the actor, as in `audit`. */
    actorId: text('actor_id'),
    envelope: blob('envelope', { mode: 'buffer' }),
  },
  (t) => [
    uniqueIndex('archived_events_by_id').on(t.groupId, t.id),
    index('archived_events_by_hlc').on(t.groupId, t.hlc, t.id),
    index('archived_revisions')
      .on(t.groupId, t.id)
      .where(sql`type IS NOT NULL`),
  ],
);

/** Number of ordinals per log index in `audit.id`. */
export const AUDIT_ORDINALS = 256;
