/** Tables of API keys, documents and people. */
import { index, integer, sqliteTable, text, uniqueIndex } from 'drizzle-orm/sqlite-core';
import type { Role } from '../../../lib/contract/model.ts';
import type { DocumentKind } from './types.ts';
import { position } from '../tables/columns.ts';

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
    /** Sources as a JSON array; null for none. */
    revealSources: text('reveal_sources'),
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
