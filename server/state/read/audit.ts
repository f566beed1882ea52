/**
 * Reads audit events from newest to oldest, in the order of stamp, index and ordinal. Within a group that is the order of the log.
 *
 * `namespace` and `scope` cover whole segments: `teams/a` covers `teams/a/b`. Events without a namespace, such as those of keys, members
 * and retention, are only visible in an unlimited scope. Times are `[fromMs, toMs)`. Each call reads a bounded number of events, returns
 * those that match, and says in `next` where to continue.
 */
import { type SQL, and, asc, desc, sql, getTableColumns } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import type { SQLiteTable } from 'drizzle-orm/sqlite-core';
import type { AuditEvent } from '../../../lib/contract/model.ts';
import { mentions } from '../../../lib/contract/audit-text.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { formatClock } from '../../clock/hlc.ts';
import { namespaceRanges } from '../access.ts';
import type { DisposableIndex } from '../search-index/disposable-index.ts';
import { hasEventFilter } from '../search-index/event-filter.ts';
import { audit } from '../schema.ts';
import { timeText } from '../time-text.ts';
import type { QueryResult, Query } from '../types.ts';
import { ABOVE_ALL_TEXT } from './bounds.ts';
import type { ReadPoint } from './read-point.ts';
import { hasWildcard } from '../../../lib/contract/scope.ts';
import { auditPosition, prepareEntryIds } from '../audit-ids.ts';
import { requestOf } from '../../../lib/contract/text-v06.ts';

const p = sql.placeholder;

/** Maximum number of events that one call reads. */
export const AUDIT_SCAN_ROWS = 10_000;
/** The same while the index is absent or behind, so that a first page still has the rare events that the index would find. */
const UNINDEXED_SCAN_ROWS = 200_000;
/** Number of rows that are read at a time when a text is searched for. */
const SEARCH_ROWS = 500;
/** Number of events that are read from the index at a time. Nearly all of them match, except those that the caller may not see. */
const INDEXED_ROWS = 500;
const INDEXED_PAGES_MAX = 100;

export type AuditRecord = typeof audit.$inferSelect;
type AuditResultRow = AuditEvent & { readonly index: number; readonly ordinal: number };

/** Milliseconds of a stamp in text form. */
export function hlcMs(hlc: string): number {
  return Number.parseInt(hlc, 10);
}

function eventOf(row: AuditRecord, group: string): AuditResultRow {
  const { index, ordinal } = auditPosition(row.id);
  return {
    id: `${group}:${index}:${ordinal}`,
    hlc: row.hlc,
    group,
    version: formatVersion(group, { term: row.term, index }),
    action: row.action,
    actor: row.actor,
    actorId: row.actorId,
    namespace: row.namespace,
    key: row.key,
    oldRevision: row.oldRevision,
    newRevision: row.newRevision,
    message: row.message,
    requestId: row.requestId,
    time: timeText(hlcMs(row.hlc)),
    change: row.change ?? undefined,
    request: requestOf(row),
    subject: row.subject ?? undefined,
    sharing: row.sharing === null ? undefined : row.sharing === 1,
    index,
    ordinal,
  };
}

/** Columns of `audit`, and of any other table with events. */
const FIELDS = getTableColumns(audit);

export type AuditFields = typeof FIELDS;

/** Table that events are read from. */
export interface AuditSource {
  readonly table: SQLiteTable;
  readonly fields: AuditFields;
  /** Condition for its rows. May use `of`, the group. */
  readonly where: SQL | undefined;
}

export const OWN_EVENTS: AuditSource = { table: audit, fields: FIELDS, where: undefined };

function prepareStatements(db: BetterSQLite3Database, { table, fields, where }: AuditSource) {
  const equalsIfSet = (column: AuditFields['key' | 'action' | 'actorId'], name: string) =>
    sql`(${p(name)} IS NULL OR ${column} = ${p(name)})`;
  const inRanges = (name: string) => sql`(${p(name)} IS NULL OR EXISTS (SELECT 1 FROM json_each(${p(name)}) one
    WHERE ${fields.namespace} >= one.value ->> 0 AND (one.value ->> 1 IS NULL OR ${fields.namespace} < one.value ->> 1)))`;
  // The pattern is padded to as many segments as the namespace has, so that no `*` of GLOB can match a slash.
  const slashes = (text: SQL): SQL => sql`(length(${text}) - length(replace(${text}, '/', '')))`;
  const inWildcards = sql`EXISTS (SELECT 1 FROM json_each(${p('wildcards')}) one WHERE ${fields.namespace} GLOB
    (one.value || substr('/*/*/*/*/*/*/*', 1, 2 * max(0, ${slashes(sql`${fields.namespace}`)} - ${slashes(sql`one.value`)}))))`;
  const filters = and(
    sql`(${fields.hlc} < ${p('beforeHlc')} OR (${fields.hlc} = ${p('beforeHlc')} AND ${fields.id} < ${p('beforeId')}))`,
    equalsIfSet(fields.key, 'key'),
    sql`(${p('actor')} IS NULL OR ${fields.actor} = ${p('actor')}
      OR ${fields.actorId} IN (SELECT one.value FROM json_each(${p('actorIds')}) one))`,
    equalsIfSet(fields.actorId, 'actorId'),
    equalsIfSet(fields.action, 'action'),
    inRanges('namespace'),
    sql`(${inRanges('scope')} OR ${inWildcards})`,
  );
  const pageWhere = (condition?: SQL) =>
    db
      .select(fields)
      .from(table)
      .where(and(where, condition, sql`${fields.id} < ${p('below')}`, sql`${fields.id} >= ${p('from')}`, filters))
      .orderBy(desc(fields.id))
      .limit(p('rows'))
      .prepare();
  return {
    /** First event whose stamp, as text, is at or above a text. */
    firstFrom: db
      .select({ id: fields.id })
      .from(table)
      .where(and(where, sql`${fields.hlc} >= ${p('hlc')}`))
      .orderBy(asc(fields.hlc), asc(fields.id))
      .limit(1)
      .prepare(),
    /** Last event that a call reads, which is `skip` events below the first. */
    scanEnd: db
      .select({ id: fields.id, hlc: fields.hlc })
      .from(table)
      .where(and(where, sql`${fields.id} < ${p('below')}`, sql`${fields.id} >= ${p('from')}`))
      .orderBy(desc(fields.id))
      .limit(1)
      .offset(p('skip'))
      .prepare(),
    oldest: db.select({ hlc: fields.hlc }).from(table).where(where).orderBy(asc(fields.id)).limit(1).prepare(),
    page: pageWhere(),
    pageOfChange: pageWhere(sql`${fields.change} = ${p('change')}`),
    /** Events with these ids that match. */
    byIds: db
      .select(fields)
      .from(table)
      .where(and(where, sql`${fields.id} IN (SELECT one.value FROM json_each(${p('ids')}) one)`, filters))
      .orderBy(desc(fields.id))
      .limit(p('rows'))
      .prepare(),
  };
}

/** Ranges of namespaces as JSON for `inRanges`; null for no restriction. */
function rangesJson(prefixes: readonly string[] | null): string | null {
  return prefixes === null ? null : JSON.stringify(namespaceRanges('', prefixes).map((range) => [range.from, range.to]));
}

/** Range of one namespace without those below it. */
function exactRangeJson(namespace: string | null): string | null {
  return namespace === null ? null : JSON.stringify([[namespace, `${namespace}\0`]]);
}

function actorBounds({ actor, actorAliases = [], actorId }: Query<'audit'>): Readonly<Record<string, string | null>> {
  return { actor, actorIds: JSON.stringify([actor, ...actorAliases]), actorId: actorId ?? null };
}

interface ScanPlan {
  /** Last event that a scan reads; undefined if it reaches the oldest. */
  readonly scanEnd: Pick<AuditRecord, 'id' | 'hlc'> | undefined;
  /** The index, if it knows the filter and has seen the events beyond the scan. */
  readonly usableIndex: DisposableIndex | null;
  /** Whether it knows the filter, but has not seen those events. */
  readonly isIndexBehind: boolean;
}

/**
 * @returns a function that reads the events of `group`; `auditFloorIndex` is the greatest log index of an expired event there, 0 if none
 * has expired
 */
export function prepareAudit(
  db: BetterSQLite3Database,
  source: AuditSource,
  searchIndex: DisposableIndex | null,
): (query: Query<'audit'>, group: string, point: Pick<ReadPoint, 'auditFloorIndex'>) => QueryResult<'audit'> {
  const statements = prepareStatements(db, source);
  const idsOf = prepareEntryIds(db);

  const pageOf = ({ change }: Query<'audit'>): typeof statements.page => (change === undefined ? statements.page : statements.pageOfChange);

  function planScan(query: Query<'audit'>, of: string, from: number, below: number, scanRows: number): ScanPlan {
    // A change has an index in the state, so only its own events are read.
    if (query.change !== undefined) return { scanEnd: undefined, usableIndex: null, isIndexBehind: false };
    const scanEnd = statements.scanEnd.get({ of, from, below, skip: scanRows - 1 });
    const index = scanRows === AUDIT_SCAN_ROWS && query.search === null && hasEventFilter(query) ? searchIndex : null;
    const isIndexBehind = index !== null && scanEnd !== undefined && scanEnd.id > index.seenEvent;
    return { scanEnd, usableIndex: isIndexBehind ? null : index, isIndexBehind };
  }

  function idBounds(query: Query<'audit'>, of: string): { readonly from: number; readonly below: number; readonly beforeId: number } {
    const firstIdAt = (hlc: string): number => statements.firstFrom.get({ of, hlc })?.id ?? Number.MAX_SAFE_INTEGER;
    const firstIdAtMs = (ms: number): number => firstIdAt(formatClock({ ms, counter: 0 }, ''));
    const { before, fromHlc } = query;
    const archived = source === OWN_EVENTS ? null : of;
    // The cursor may be of another group, whose entries have more ids.
    const idAt = ({ index, ordinal }: NonNullable<typeof before>): number => {
      const { first, last } = idsOf(index, archived);
      return Math.min(first + ordinal, last + 1);
    };
    let below = Number.MAX_SAFE_INTEGER;
    if (query.asOf !== null) below = idsOf(query.asOf, archived).last + 1;
    if (query.toMs !== null) below = Math.min(below, firstIdAtMs(query.toMs));
    const beforeId = before === null ? 0 : idAt(before);
    // Everything at or above the next stamp is excluded, and of an equal stamp everything from the cursor on.
    if (before !== null) below = Math.min(below, firstIdAt(`${before.hlc}\0`), Math.max(firstIdAt(before.hlc), beforeId));
    const from = Math.max(query.fromMs === null ? 0 : firstIdAtMs(query.fromMs), fromHlc === undefined ? 0 : firstIdAt(fromHlc));
    return { from, below, beforeId };
  }

  function scan(query: Query<'audit'>, of: string, point: Pick<ReadPoint, 'auditFloorIndex'>, scanRows: number): QueryResult<'audit'> {
    const { before, rowsMax } = query;
    const { from, below, beforeId } = idBounds(query, of);
    const { scanEnd, usableIndex, isIndexBehind } = planScan(query, of, from, below, scanRows);
    const page = pageOf(query);
    const bounds = {
      of,
      change: query.change,
      from: Math.max(from, scanEnd?.id ?? 0),
      beforeHlc: before?.hlc ?? ABOVE_ALL_TEXT,
      beforeId,
      key: query.key,
      ...actorBounds(query),
      action: query.action,
      namespace:
        query.subtree === false ? exactRangeJson(query.namespace) : rangesJson(query.namespace === null ? null : [query.namespace]),
      scope: rangesJson(query.scope),
      wildcards: JSON.stringify(query.scope?.filter(hasWildcard) ?? []),
    };
    const indexedRecords = usableIndex === null ? null : findIndexed(usableIndex, bounds);
    const records =
      indexedRecords ??
      (query.search === null ? page.all({ ...bounds, below, rows: rowsMax + 1 }) : findByText(query.search, bounds, below));
    // To find the end of the long scan costs more than a page that the short one fills.
    if (isIndexBehind && records.length <= rowsMax) return scan(query, of, point, UNINDEXED_SCAN_ROWS);

    /** Events that the index finds, after those that it has not seen yet; null if it cannot help with this query. */
    function findIndexed(index: DisposableIndex, rest: typeof bounds): readonly AuditRecord[] | null {
      const { seenEvent } = index;
      const found = page.all({ ...rest, from: Math.max(from, seenEvent + 1), below, rows: rowsMax + 1 });
      let end = Math.min(below, seenEvent + 1);
      for (let pages = 0; found.length <= rowsMax; pages += 1) {
        const ids = pages < INDEXED_PAGES_MAX ? index.eventsWith(query, from, end, INDEXED_ROWS) : null;
        if (ids === null) return null;
        found.push(...statements.byIds.all({ ...rest, ids: JSON.stringify(ids), rows: rowsMax + 1 - found.length }));
        if (ids.length < INDEXED_ROWS) break;
        end = ids.at(-1) ?? 0;
      }
      return found;
    }

    /** Events that contain a text. JavaScript's rules decide, so rows are checked here, up to the limit of one call. */
    function findByText(search: string, rest: typeof bounds, start: number): readonly AuditRecord[] {
      const needle = search.toLowerCase();
      const aliases = new Set<string | null>(query.searchAliases);
      const found: AuditRecord[] = [];
      for (let end = start; ;) {
        const rows = page.all({ ...rest, below: end, rows: SEARCH_ROWS });
        found.push(...rows.filter((row) => mentions(row, needle) || aliases.has(row.actorId)));
        const last = rows.at(-1);
        if (last === undefined || rows.length < SEARCH_ROWS || found.length > rowsMax) return found;
        end = last.id;
      }
    }

    const oldest = point.auditFloorIndex === 0 ? undefined : statements.oldest.get({ of });
    const oldestKeptMs = oldest === undefined ? null : hlcMs(oldest.hlc);
    const rows = records.slice(0, rowsMax).map((record) => eventOf(record, of));
    const last = rows.at(-1);
    if (records.length > rowsMax && last !== undefined) {
      return { rows, more: true, next: { hlc: last.hlc, index: last.index, ordinal: last.ordinal }, oldestKeptMs };
    }
    if (indexedRecords === null && scanEnd !== undefined && scanEnd.id > from) {
      return { rows, more: true, next: { hlc: scanEnd.hlc, ...auditPosition(scanEnd.id) }, oldestKeptMs };
    }
    return { rows, more: false, next: null, oldestKeptMs };
  }

  return (query, of, point) => {
    // Among large batches, the very next events fill a page, while a lookup in the index costs by all that match.
    const near = query.fold === true ? scan(query, of, point, 2 * (query.rowsMax + 1)) : null;
    return near !== null && (near.rows.length === query.rowsMax || !near.more) ? near : scan(query, of, point, AUDIT_SCAN_ROWS);
  };
}
