/**
 * Statements for the registry and for moves. They run seldom, and therefore through drizzle. Their names say what they do to which table.
 */
import { and, asc, eq, isNotNull, lt, lte, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import type { EntryType } from '../../../lib/contract/model.ts';
import { archivedEvents, archives, ledger, moves, registry } from './schema.ts';
import { entries, namespaces, revisions } from '../entries/schema.ts';
import { idempotency } from '../schema.ts';
import { p, revisionRow, value, eventRow } from '../apply/placeholders.ts';
import { prepareAfter, prepareBy } from '../lookups.ts';

function registryStatements(db: BetterSQLite3Database) {
  const content = { epoch: value<number>('epoch'), content: value<string>('content') };
  return {
    registry: () => db.select({ epoch: registry.epoch, content: registry.content }).from(registry).prepare(),
    putRegistry: () =>
      db
        .insert(registry)
        .values({ id: 1, ...content })
        .onConflictDoUpdate({ target: registry.id, set: content })
        .prepare(),
    ledgerRow: () => prepareBy(db.select({ epoch: ledger.epoch }).from(ledger), ledger.move, 'move'),
    insertLedger: () =>
      db
        .insert(ledger)
        .values({ epoch: p('epoch'), move: p('move'), content: p('content') })
        .prepare(),
  };
}

function moveStatements(db: BetterSQLite3Database) {
  return {
    moveRows: () => db.select().from(moves).orderBy(asc(moves.id)).prepare(),
    moveRow: () => prepareBy(db.select().from(moves), moves.move, 'move'),
    insertMove: () =>
      db
        .insert(moves)
        .values({
          move: p('move'),
          state: p('state'),
          range: p('range'),
          decidedIndex: p('index'),
          decidedMs: p('timeMs'),
          cursor: null,
          fromFinalIndex: null,
          importedRows: 0,
          importedBytes: 0,
          swept: null,
        })
        .prepare(),
    decideMove: () =>
      db
        .update(moves)
        .set({ state: value('state'), decidedIndex: value('index'), decidedMs: value('timeMs'), fromFinalIndex: value('fromFinalIndex') })
        .where(eq(moves.move, p('move')))
        .prepare(),
    /** Ends a move. Index and time of its decision stay. */
    endMove: () =>
      db
        .update(moves)
        .set({ state: value('state'), swept: null })
        .where(eq(moves.move, p('move')))
        .prepare(),
    sweepMove: () =>
      db
        .update(moves)
        .set({ swept: value('swept') })
        .where(eq(moves.move, p('move')))
        .prepare(),
    importMove: () =>
      db
        .update(moves)
        .set({
          cursor: value('cursor'),
          importedRows: sql`${moves.importedRows} + ${p('rows')}`,
          importedBytes: sql`${moves.importedBytes} + ${p('bytes')}`,
        })
        .where(eq(moves.move, p('move')))
        .prepare(),
  };
}

function importStatements(db: BetterSQLite3Database) {
  const namespaceRow = {
    description: value<string>('description'),
    owner: value<string>('owner'),
    createdAtMs: value<number>('createdAtMs'),
    updatedAtMs: value<number>('updatedAtMs'),
    positionTerm: value<number>('term'),
    positionIndex: value<number>('index'),
    entries: value<number>('entries'),
    origin: value<string | null>('origin'),
    lastChange: value<number | null>('lastChange'),
    changedMs: value<number | null>('changedMs'),
  };
  const headRow = {
    revision: value<number>('revision'),
    revisionId: value<number>('revisionId'),
    type: value<EntryType>('type'),
    deleted: value<number>('deleted'),
    createdAtMs: value<number>('createdAtMs'),
    positionTerm: value<number>('term'),
    positionIndex: value<number>('index'),
    origin: value<string | null>('origin'),
    createdChange: value<number | null>('createdChange'),
    lastChange: value<number | null>('lastChange'),
  };
  const recordRow = {
    request: value<string>('request'),
    positionTerm: value<number>('term'),
    positionIndex: value<number>('index'),
    stampMs: value<number>('stampMs'),
    result: value<string>('result'),
    origin: value<string | null>('origin'),
    namespace: value<string | null>('namespace'),
  };
  return {
    dropRevision: () =>
      db
        .delete(revisions)
        .where(and(eq(revisions.namespace, p('namespace')), eq(revisions.key, p('key')), eq(revisions.revision, p('revision'))))
        .prepare(),
    insertRevisionImport: () =>
      db
        .insert(revisions)
        .values({ ...revisionRow, origin: p('origin') })
        .prepare(),
    insertHeadImport: () =>
      db
        .insert(entries)
        .values({ namespace: p('namespace'), key: p('key'), oldestRevision: p('revision'), ...headRow })
        .prepare(),
    updateHeadImport: () =>
      db
        .update(entries)
        .set(headRow)
        .where(eq(entries.id, p('id')))
        .prepare(),
    putNamespaceImport: () =>
      db
        .insert(namespaces)
        .values({ namespace: p('namespace'), ...namespaceRow })
        .onConflictDoUpdate({ target: namespaces.namespace, set: namespaceRow })
        .prepare(),
    putRecordImport: () =>
      db
        .insert(idempotency)
        .values({ scope: p('scope'), ...recordRow })
        .onConflictDoUpdate({ target: idempotency.scope, set: recordRow })
        .prepare(),
    /** Greatest index in this group's own log among the revisions of a key below `revision`; null if none was written here. */
    lastLocalBelow: () =>
      db
        .select({ index: sql<number | null>`max(${revisions.positionIndex})` })
        .from(revisions)
        .where(
          and(
            eq(revisions.namespace, p('namespace')),
            eq(revisions.key, p('key')),
            sql`${revisions.revision} < ${p('revision')} AND ${revisions.origin} IS NULL`,
          ),
        )
        .prepare(),
  };
}

function sweepStatements(db: BetterSQLite3Database) {
  return {
    nextNameOfEntries: () => prepareAfter(db.select({ namespace: entries.namespace }).from(entries), entries.namespace, 1),
    nextNameOfNamespaces: () => prepareAfter(db.select({ namespace: namespaces.namespace }).from(namespaces), namespaces.namespace, 1),
    nextNameOfRevisions: () => prepareAfter(db.select({ namespace: revisions.namespace }).from(revisions), revisions.namespace, 1),
    dropHeads: () =>
      db
        .delete(entries)
        .where(sql`${entries.id} IN (SELECT e.id FROM entries e WHERE e.namespace = ${p('namespace')} LIMIT ${p('rows')})`)
        .prepare(),
    dropNamespaceNamed: () => prepareBy(db.delete(namespaces), namespaces.namespace, 'namespace'),
    revisionsOf: () =>
      db
        .select({ id: revisions.id, positionIndex: revisions.positionIndex, origin: revisions.origin })
        .from(revisions)
        .where(eq(revisions.namespace, p('namespace')))
        .limit(p('rows'))
        .prepare(),
    dropRevisionById: () => prepareBy(db.delete(revisions), revisions.id, 'id'),
    lastRevisionId: () =>
      db
        .select({ id: sql<number>`coalesce(max(${revisions.id}), 0)` })
        .from(revisions)
        .prepare(),
    /** Writes a row without a key, so that the ids of removed rows at the end of the table are not used again. */
    markRevisionId: () =>
      db
        .insert(revisions)
        .values({
          id: p('id'),
          namespace: '',
          key: '',
          revision: 0,
          type: 'text',
          deleted: 1,
          positionTerm: 0,
          positionIndex: 0,
          createdAtMs: 0,
          timeMs: 0,
          author: '',
          message: '',
          hash: null,
          value: null,
        })
        .prepare(),
  };
}

function archiveStatements(db: BetterSQLite3Database) {
  const matchesGroup = eq(archivedEvents.groupId, p('group'));
  return {
    archiveRow: () => prepareBy(db.select().from(archives), archives.groupId, 'group'),
    archiveRows: () => db.select().from(archives).orderBy(asc(archives.groupId)).prepare(),
    insertArchive: () =>
      db
        .insert(archives)
        .values({
          groupId: p('group'),
          finalTerm: p('term'),
          finalIndex: p('index'),
          cursor: 0,
          complete: 0,
          auditFloorIndex: p('auditFloorIndex'),
          historyFloorIndex: p('historyFloorIndex'),
        })
        .prepare(),
    advanceArchive: () =>
      db
        .update(archives)
        .set({
          cursor: value('cursor'),
          complete: value('complete'),
          auditFloorIndex: value('auditFloorIndex'),
          historyFloorIndex: value('historyFloorIndex'),
        })
        .where(eq(archives.groupId, p('group')))
        .prepare(),
    insertArchivedEvent: () =>
      db
        .insert(archivedEvents)
        .values({
          groupId: p('group'),
          ...eventRow,
          type: p('type'),
          deleted: p('deleted'),
          hash: p('hash'),
          value: p('value'),
          envelope: p('envelope'),
        })
        .prepare(),
    archivedBefore: () =>
      db
        .select({ id: archivedEvents.id })
        .from(archivedEvents)
        .where(and(matchesGroup, lt(archivedEvents.hlc, p('hlc'))))
        .orderBy(asc(archivedEvents.hlc), asc(archivedEvents.id))
        .limit(p('rows'))
        .prepare(),
    dropArchivedTo: () =>
      db
        .delete(archivedEvents)
        .where(and(matchesGroup, lte(archivedEvents.id, p('id'))))
        .prepare(),
    /** Archived events that still have their revision, oldest first. */
    archivedRevisions: () =>
      db
        .select({ id: archivedEvents.id, hlc: archivedEvents.hlc })
        .from(archivedEvents)
        .where(and(matchesGroup, isNotNull(archivedEvents.type)))
        .orderBy(asc(archivedEvents.id))
        .limit(p('rows'))
        .prepare(),
    dropArchivedRevisionsTo: () =>
      db
        .update(archivedEvents)
        .set({ type: null, deleted: 0, hash: null, value: null, envelope: null })
        .where(and(matchesGroup, isNotNull(archivedEvents.type), lte(archivedEvents.id, p('id'))))
        .prepare(),
  };
}

export function shardStatements(db: BetterSQLite3Database) {
  return { ...registryStatements(db), ...moveStatements(db), ...importStatements(db), ...sweepStatements(db), ...archiveStatements(db) };
}
