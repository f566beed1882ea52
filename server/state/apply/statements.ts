/**
 * All statements of `apply`, each prepared once per connection when it is first needed, because building one per call would take fifteen
 * times as long. The driver itself runs those that every put needs (`direct-statements.ts`). Their names say what they do to which table.
 */
import { asc, eq, sql } from 'drizzle-orm';
import { prepareRequestStore } from '../change-requests/store.ts';
import type { Connection } from '../database.ts';
import { DirectChange, DirectSelect, columnsOf } from '../direct-statements.ts';
import { audit, cluster, idempotency, lineages, meta, terms } from '../schema.ts';
import { markFormat } from '../ddl.ts';
import { lazily } from '../lazily.ts';
import { prepareNamespaceTables } from '../tables/namespace-rows.ts';
import { deletionStatements } from '../entries/deletion-statements.ts';
import { peopleStatements } from '../identity/people-statements.ts';
import { retentionStatements } from './retention-statements.ts';
import { shardStatements } from '../shards/statements.ts';
import { p, value, eventRow } from './placeholders.ts';
import { webhookStatements } from '../webhooks/statements.ts';
import { userStatements } from '../identity/users/statements.ts';
import { prepareNewNamespaces } from '../new-namespaces/schema.ts';
import { prepareRolloutStore } from '../rollouts/store.ts';
import { prepareEncryptionRow } from '../encryption/schema.ts';
import { prepareValueTables } from '../encryption/value-tables.ts';
import { prepareRedact } from '../redaction/texts.ts';
import { prepareDescriptionHistory } from '../descriptions/history.ts';
import { prepareHoldStore } from '../holds/schema.ts';
import { prepareIsApplied } from '../stops/applied.ts';
import { prepareStopStore } from '../stops/store.ts';
import { preparePurgeStore } from '../purge/schema.ts';
import { entryStatements, namespaceStatements } from '../entries/statements.ts';
import { keyStatements } from '../identity/key-statements.ts';

function recordStatements({ sqlite, db }: Connection) {
  return {
    insertAudit: () => new DirectChange(sqlite, db.insert(audit).values(eventRow)),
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

function metaStatements({ sqlite, db }: Connection) {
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
    ...metaStatements(connection),
    ...peopleStatements(db),
    ...webhookStatements(db),
    ...userStatements(db),
    /** Marks the file so that only programs which know its level open it. */
    markFormat: () => (level: number) => markFormat(connection.sqlite, level),
    ...shardStatements(db),
    newNamespaces: () => prepareNewNamespaces(db),
    requests: () => prepareRequestStore(db),
    encryption: () => prepareEncryptionRow(db),
    valueTables: () => prepareValueTables(connection.sqlite),
    redact: () => prepareRedact(connection.sqlite),
    purges: () => preparePurgeStore(db),
    descriptionHistory: () => prepareDescriptionHistory(connection.sqlite, 'key'),
    holds: () => prepareHoldStore(db),
    rollouts: () => prepareRolloutStore(db),
    stops: () => prepareStopStore(db),
    isApplied: () => prepareIsApplied(db),
    namespaceTables: () => prepareNamespaceTables(connection),
  });
}

export type Statements = ReturnType<typeof prepareStatements>;
