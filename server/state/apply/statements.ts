/**
 * All statements of `apply`, each prepared once per connection when it is first needed, because building one per call would take fifteen
 * times as long. The driver itself runs those that every put needs (`direct-statements.ts`). Their names say what they do to which table.
 */
import { and, asc, eq, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { prepareRequestStore } from '../change-requests/store.ts';
import type { Connection } from '../database.ts';
import { DirectChange, DirectSelect, columnsOf } from '../direct-statements.ts';
import { apiKeys, audit, cluster, entries, idempotency, lineages, meta, namespaces, revisions, terms } from '../schema.ts';
import { markFormat } from '../ddl.ts';
import { lazily } from '../lazily.ts';
import { prepareNamespaceTables } from '../tables/namespace-rows.ts';
import { deletionStatements } from '../entries/deletion-statements.ts';
import { peopleStatements } from '../identity/people-statements.ts';
import { retentionStatements } from './retention-statements.ts';
import { shardStatements } from '../shards/statements.ts';
import { onKey, p, revisionRow, value } from './placeholders.ts';
import { webhookStatements } from '../webhooks/statements.ts';
import { userStatements } from '../identity/users/statements.ts';
import { prepareRolloutStore } from '../rollouts/store.ts';
import { prepareEncryptionRow } from '../encryption/schema.ts';
import { prepareValueTables } from '../encryption/value-tables.ts';
import { prepareRedact } from '../redaction/texts.ts';
import { prepareHoldStore } from '../holds/schema.ts';
import { preparePurgeStore } from '../purge/schema.ts';

function entryStatements({ sqlite, db }: Connection) {
  return {
    head: () => new DirectSelect(sqlite, db.select().from(entries).where(onKey), columnsOf(entries)),
    insertHead: () =>
      new DirectChange(
        sqlite,
        db.insert(entries).values({
          namespace: p('namespace'),
          key: p('key'),
          revision: p('revision'),
          oldestRevision: p('revision'),
          revisionId: p('revisionId'),
          type: p('type'),
          deleted: p('deleted'),
          createdAtMs: p('createdAtMs'),
          positionTerm: p('term'),
          positionIndex: p('index'),
          createdChange: p('change'),
          lastChange: p('change'),
        }),
      ),
    updateHead: () =>
      new DirectChange(
        sqlite,
        db
          .update(entries)
          .set({
            revision: value('revision'),
            revisionId: value('revisionId'),
            type: value('type'),
            createdAtMs: value('createdAtMs'),
            positionTerm: value('term'),
            positionIndex: value('index'),
            origin: null,
            createdChange: value('createdChange'),
            lastChange: value('change'),
          })
          .where(eq(entries.id, p('id'))),
      ),
    /** Apart from `updateHead`, because assigning `deleted` rewrites a page of `entries_live` even if the value stays. */
    markHead: () =>
      new DirectChange(
        sqlite,
        db
          .update(entries)
          .set({ deleted: value('deleted') })
          .where(eq(entries.id, p('id'))),
      ),
    insertRevision: () => new DirectChange(sqlite, db.insert(revisions).values(revisionRow)),
    revision: () =>
      db
        .select()
        .from(revisions)
        .where(and(eq(revisions.namespace, p('namespace')), eq(revisions.key, p('key')), eq(revisions.revision, p('revision'))))
        .prepare(),
    revisionById: () =>
      db
        .select({ timeMs: revisions.timeMs, author: revisions.author, message: revisions.message })
        .from(revisions)
        .where(eq(revisions.id, p('id')))
        .prepare(),
  };
}

function namespaceStatements({ sqlite, db }: Connection) {
  return {
    namespace: () =>
      db
        .select()
        .from(namespaces)
        .where(eq(namespaces.namespace, p('namespace')))
        .prepare(),
    insertNamespace: () =>
      db
        .insert(namespaces)
        .values({
          namespace: p('namespace'),
          description: p('description'),
          owner: p('owner'),
          createdAtMs: p('timeMs'),
          updatedAtMs: p('timeMs'),
          positionTerm: p('term'),
          positionIndex: p('index'),
          entries: 0,
        })
        .prepare(),
    updateNamespace: () =>
      db
        .update(namespaces)
        .set({
          description: value('description'),
          owner: value('owner'),
          updatedAtMs: value('timeMs'),
          positionTerm: value('term'),
          positionIndex: value('index'),
          origin: null,
        })
        .where(eq(namespaces.id, p('id')))
        .prepare(),
    countEntries: () =>
      new DirectChange(
        sqlite,
        db
          .update(namespaces)
          .set({ entries: sql`${namespaces.entries} + ${p('delta')}` })
          .where(eq(namespaces.namespace, p('namespace'))),
      ),
    /** Changes the number of a namespace's entries, with the number and time of their last change. */
    changeEntries: () =>
      new DirectChange(
        sqlite,
        db
          .update(namespaces)
          .set({ entries: sql`${namespaces.entries} + ${p('delta')}`, lastChange: value('change'), changedMs: value('changedMs') })
          .where(eq(namespaces.namespace, p('namespace'))),
      ),
    deleteNamespace: () =>
      db
        .delete(namespaces)
        .where(eq(namespaces.id, p('id')))
        .prepare(),
  };
}

function keyStatements(db: BetterSQLite3Database) {
  return {
    key: () =>
      db
        .select()
        .from(apiKeys)
        .where(eq(apiKeys.keyId, p('keyId')))
        .prepare(),
    keyClash: () =>
      db
        .select({ rowId: apiKeys.rowId })
        .from(apiKeys)
        .where(sql`${apiKeys.keyId} = ${p('keyId')} OR ${apiKeys.secretHash} = ${p('secretHash')}`)
        .limit(1)
        .prepare(),
    anyKey: () => db.select({ rowId: apiKeys.rowId }).from(apiKeys).limit(1).prepare(),
    insertKey: () =>
      db
        .insert(apiKeys)
        .values({
          keyId: p('keyId'),
          name: p('name'),
          role: p('role'),
          scope: p('scope'),
          createdAtMs: p('timeMs'),
          createdBy: p('createdBy'),
          expiresAtMs: p('expiresAtMs'),
          lastUsedAtMs: null,
          revokedAtMs: null,
          secretHash: p('secretHash'),
          person: p('person'),
          reveal: p('reveal'),
        })
        .prepare(),
    /** Finds a key other than `rowId` that can administer the cluster at this time. */
    otherAdminKey: () =>
      db
        .select({ rowId: apiKeys.rowId })
        .from(apiKeys)
        .where(
          sql`${apiKeys.rowId} <> ${p('rowId')} AND ${apiKeys.role} = 'admin' AND ${apiKeys.scope} IS NULL AND ${apiKeys.revokedAtMs} IS NULL
          AND ${apiKeys.person} IS NULL AND (${apiKeys.expiresAtMs} IS NULL OR ${apiKeys.expiresAtMs} > ${p('endsAfterMs')})`,
        )
        .limit(1)
        .prepare(),
    revokeKey: () =>
      db
        .update(apiKeys)
        .set({ revokedAtMs: value('timeMs') })
        .where(eq(apiKeys.rowId, p('rowId')))
        .prepare(),
    touchKey: () =>
      db
        .update(apiKeys)
        .set({ lastUsedAtMs: value('atMs') })
        .where(sql`${apiKeys.keyId} = ${p('keyId')} AND coalesce(${apiKeys.lastUsedAtMs}, -1) < ${p('atMs')}`)
        .prepare(),
  };
}

function recordStatements({ sqlite, db }: Connection) {
  return {
    insertAudit: () =>
      new DirectChange(
        sqlite,
        db.insert(audit).values({
          id: p('id'),
          term: p('term'),
          hlc: p('hlc'),
          action: p('action'),
          actor: p('actor'),
          namespace: p('namespace'),
          key: p('key'),
          oldRevision: p('oldRevision'),
          newRevision: p('newRevision'),
          count: p('count'),
          message: p('message'),
          requestId: p('requestId'),
          actorId: p('actorId'),
        }),
      ),
    recorded: () =>
      new DirectSelect(
        sqlite,
        db
          .select()
          .from(idempotency)
          .where(eq(idempotency.scope, p('scope'))),
        columnsOf(idempotency),
      ),
    insertRecorded: () =>
      new DirectChange(
        sqlite,
        db.insert(idempotency).values({
          scope: p('scope'),
          request: p('request'),
          positionTerm: p('term'),
          positionIndex: p('index'),
          stampMs: p('timeMs'),
          result: p('result'),
          namespace: p('namespace'),
        }),
      ),
  };
}

function placeStatements({ sqlite, db }: Connection) {
  return {
    meta: () => db.select().from(meta).prepare(),
    updateMeta: () =>
      new DirectChange(
        sqlite,
        db
          .update(meta)
          .set({
            appliedTerm: value('appliedTerm'),
            appliedIndex: value('appliedIndex'),
            stampMs: value('stampMs'),
            stampCounter: value('stampCounter'),
            stampNode: value('stampNode'),
            level: value('level'),
            auditFloorIndex: value('auditFloorIndex'),
            historyFloorIndex: value('historyFloorIndex'),
            expiredRevisionId: value('expiredRevisionId'),
            ownershipIndex: value('ownershipIndex'),
            guard: value('guard'),
            lastChange: value('lastChange'),
            changeFloor: value('changeFloor'),
            deletionsIndex: value('deletionsIndex'),
            undatedRevisionId: value('undatedRevisionId'),
            lastRowId: value('lastRowId'),
            readGuard: value('readGuard'),
          })
          .where(eq(meta.id, 1)),
      ),
    cluster: () => db.select().from(cluster).prepare(),
    updateCluster: () =>
      db
        .update(cluster)
        .set({ confState: value('confState'), members: value('members') })
        .where(eq(cluster.id, 1))
        .prepare(),
    lineages: () => db.select().from(lineages).orderBy(asc(lineages.seq)).prepare(),
    insertTerm: () =>
      db
        .insert(terms)
        .values({ term: p('term'), firstIndex: p('firstIndex') })
        .prepare(),
    /** Keeps the newest `keep` terms. */
    trimTerms: () =>
      db
        .delete(terms)
        .where(sql`${terms.term} <= (SELECT t.term FROM terms t ORDER BY t.term DESC LIMIT 1 OFFSET ${p('keep')})`)
        .prepare(),
  };
}

/** The statements of `apply` on one connection. */
export function prepareStatements(connection: Connection) {
  const { db } = connection;
  return lazily({
    ...entryStatements(connection),
    ...namespaceStatements(connection),
    ...deletionStatements(db),
    ...keyStatements(db),
    ...recordStatements(connection),
    ...retentionStatements(db),
    ...placeStatements(connection),
    ...peopleStatements(db),
    ...webhookStatements(db),
    ...userStatements(db),
    /** Marks the file so that only programs which know its level open it. */
    markFormat: () => (level: number) => markFormat(connection.sqlite, level),
    ...shardStatements(db),
    requests: () => prepareRequestStore(db),
    encryption: () => prepareEncryptionRow(db),
    valueTables: () => prepareValueTables(connection.sqlite),
    redact: () => prepareRedact(connection.sqlite),
    purges: () => preparePurgeStore(db),
    holds: () => prepareHoldStore(db),
    rollouts: () => prepareRolloutStore(db),
    namespaceTables: () => prepareNamespaceTables(connection),
  });
}

export type Statements = ReturnType<typeof prepareStatements>;
