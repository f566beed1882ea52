/** Reads the history of retired groups: the rows that `default` has yet to copy, and those that it has. */
import { and, asc, desc, eq, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import type { LogPosition } from '../../../../lib/contract/model.ts';
import type { ArchivedEvent } from '../../../shards/archive.ts';
import { StateCorruptionError } from '../../errors.ts';
import { archiveRecordOf } from '../move-rows.ts';
import { archivedEvents, archives } from '../schema.ts';
import type { QueryResult, Query } from '../../types.ts';
import type { AuditFields, AuditRecord } from '../../read/audit.ts';
import { prepareFoldingAudit } from '../../read/audit-fold.ts';
import { ENTRY_ACTIONS, type EventRevision, prepareEventsAfter, readChanges } from '../../read/changes.ts';
import type { HistoryReader } from '../../entries/read/history.ts';
import type { ReadPoint } from '../../read/read-point.ts';
import { type StoredReader, verifiedRowValue } from '../../entries/read/revision-rows.ts';
import type { Keyring } from '../../../libraries/encryption/keyring.ts';
import { isPurged, plaintextBytesIn, storedIn, valueFields } from '../../stored-value.ts';
import { prepareBy } from '../../lookups.ts';
import { auditPosition, prepareEntryIds } from '../../audit-ids.ts';

const p = sql.placeholder;

/** Maximum number of events that one page of a copy reads. */
const PAGE_ROWS = 1000;
/** Rough size of an event besides its value. */
const EVENT_BYTES = 400;

export interface ArchiveReads {
  readonly archive: (query: Query<'archive'>) => QueryResult<'archive'>;
  readonly archiveRows: (query: Query<'archiveRows'>, point: ReadPoint) => QueryResult<'archiveRows'>;
  /** Reads audit events of a retired group. */
  readonly audit: (query: Query<'audit'>, of: string) => QueryResult<'audit'>;
  readonly changes: (query: Query<'changes'>, of: string) => QueryResult<'changes'>;
}

export const EVENT_FIELDS = {
  id: archivedEvents.id,
  term: archivedEvents.term,
  hlc: archivedEvents.hlc,
  action: archivedEvents.action,
  actor: archivedEvents.actor,
  namespace: archivedEvents.namespace,
  key: archivedEvents.key,
  oldRevision: archivedEvents.oldRevision,
  newRevision: archivedEvents.newRevision,
  count: archivedEvents.count,
  message: archivedEvents.message,
  requestId: archivedEvents.requestId,
  actorId: archivedEvents.actorId,
  change: archivedEvents.change,
  request: archivedEvents.request,
  subject: archivedEvents.subject,
  sharing: archivedEvents.sharing,
} as const;

const REVISION_FIELDS = {
  rowId: archivedEvents.rowId,
  type: archivedEvents.type,
  deleted: archivedEvents.deleted,
  hash: archivedEvents.hash,
  bytes: plaintextBytesIn(archivedEvents),
} as const;

function prepareStatements(db: BetterSQLite3Database) {
  const matchesGroup = eq(archivedEvents.groupId, p('of'));
  return {
    one: prepareBy(db.select().from(archives), archives.groupId, 'group'),
    after: db
      .select({ ...EVENT_FIELDS, ...REVISION_FIELDS })
      .from(archivedEvents)
      .where(and(matchesGroup, sql`${archivedEvents.id} > ${p('id')}`))
      .orderBy(asc(archivedEvents.id))
      .limit(p('rows'))
      .prepare(),
    value: prepareBy(db.select({ value: storedIn(archivedEvents) }).from(archivedEvents), archivedEvents.rowId, 'rowId'),
    lastTo: db
      .select({ term: archivedEvents.term })
      .from(archivedEvents)
      .where(and(matchesGroup, sql`${archivedEvents.id} < ${p('below')}`))
      .orderBy(desc(archivedEvents.id))
      .limit(1)
      .prepare(),
  };
}

type Statements = ReturnType<typeof prepareStatements>;
type ArchivedRow = ReturnType<Statements['after']['all']>[number];

function revisionOf({ value }: Statements, row: ArchivedRow, keyring: Keyring): EventRevision | null {
  const { namespace, key, newRevision: revision, type, deleted, message, hash, bytes, term } = row;
  if (namespace === null || key === null || revision === null || type === null) return null;
  const position = { positionTerm: term, positionIndex: auditPosition(row.id).index };
  return {
    header: { key, revision, type, deleted, message, hash, bytes },
    value: () => {
      const stored = value.get({ rowId: row.rowId })?.value ?? null;
      if (stored === null) throw new StateCorruptionError(`revision ${revision} of ${namespace} ${key} has lost its value`);
      return keyring.decrypt({ namespace, key }, verifiedRowValue({ namespace, key, revision, type, hash, ...position }, stored));
    },
  };
}

export function prepareArchive(db: BetterSQLite3Database, history: HistoryReader, valueOf: StoredReader, keyring: Keyring): ArchiveReads {
  const statements = prepareStatements(db);
  const eventsAfter = prepareEventsAfter(db);
  const idsOf = prepareEntryIds(db);
  // The columns are those of `audit`, in another table.
  const fields = EVENT_FIELDS as unknown as AuditFields;
  const readAudit = prepareFoldingAudit(db, { table: archivedEvents, fields, where: eq(archivedEvents.groupId, p('of')) }, null);

  /** An event of this group, in the form in which it is copied. */
  function toArchivedEvent({ namespace, key, newRevision, ...event }: AuditRecord): ArchivedEvent {
    // A copied value is verified against the position of its event, so only the event that wrote it may carry it.
    const isWrite = namespace !== null && key !== null && newRevision !== null && ENTRY_ACTIONS.has(event.action);
    const header = isWrite ? history.header(namespace, key, newRevision) : null;
    const isDeleted = header?.deleted === 1;
    const revision =
      header === null
        ? null
        : {
            type: header.type,
            deleted: isDeleted,
            hash: header.hash,
            ...valueFields<string | null>(isDeleted || isPurged(header) ? null : valueOf(header)),
          };
    return {
      ...event,
      namespace,
      key,
      newRevision,
      revision,
      change: event.change ?? undefined,
      request: event.request ?? undefined,
      subject: event.subject ?? undefined,
      sharing: event.sharing ?? undefined,
    };
  }

  return {
    archive: ({ group }) => {
      const row = statements.one.get({ group });
      return row === undefined ? null : archiveRecordOf(row);
    },
    archiveRows: ({ after, bytesMax }, { auditFloorIndex, historyFloorIndex }) => {
      const rows = eventsAfter(after ?? -1, PAGE_ROWS);
      const events: ArchivedEvent[] = [];
      let bytes = 0;
      for (const row of rows) {
        const event = toArchivedEvent(row);
        bytes += EVENT_BYTES + event.message.length + Buffer.byteLength(event.revision?.envelope ?? event.revision?.value ?? '');
        if (events.length > 0 && bytes > bytesMax) break;
        events.push(event);
      }
      const done = events.length === rows.length && rows.length < PAGE_ROWS;
      return { events, cursor: events.at(-1)?.id ?? after ?? 0, done, auditFloorIndex, historyFloorIndex };
    },
    audit: (query, of) => readAudit(query, of, { auditFloorIndex: statements.one.get({ group: of })?.auditFloorIndex ?? 0 }),
    changes: (query, of) => {
      const row = statements.one.get({ group: of });
      const end: LogPosition = row === undefined ? { term: 0, index: 0 } : archiveRecordOf(row).final;
      if (row === undefined || query.afterIndex >= end.index) return { kind: 'ok', commands: [], upTo: end, more: false };
      const { auditFloorIndex, historyFloorIndex } = row;
      return readChanges(
        {
          eventsAfter: (index, rows) => statements.after.all({ of, id: idsOf(index, of).last, rows }),
          revisionOf: (event) => revisionOf(statements, event, keyring),
          positionAt: (index) => ({ term: statements.lastTo.get({ of, below: idsOf(index, of).last + 1 })?.term ?? end.term, index }),
          end,
          auditFloorIndex,
          historyFloorIndex,
        },
        query,
      );
    },
  };
}
