/** Lists audit events, newest first: one page, or all that match as an export. */
import type { AuditEvent } from '../../../lib/contract/model.ts';
import type { AuditList } from '../../../lib/contract/schemas/audit.ts';
import type { QueryResult, Query } from '../../state/types.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { type FanOutResult, mergeReadFacts } from '../../services/lists/fan-out.ts';
import { fanOutPage } from '../../services/lists/fan-out-page.ts';
import { groupsOfNamespace } from '../../services/lists/needed-groups.ts';
import { type GroupCursor, decodeGroupCursor, encodeGroupCursor, withCursorVersions } from '../../services/lists/group-cursor.ts';
import type { EventFilter } from '../../state/search-index/event-filter.ts';
import { usersCalled, withAccounts } from './actors.ts';
import { requireNamespace, requireRight } from '../../services/guards.ts';
import type { MergedPage } from '../../services/lists/merge-pages.ts';
import { timeOf } from '../../services/rows.ts';

export interface AuditFilter extends EventFilter {
  /** Whether namespaces below `namespace` count as well. */
  readonly subtree: boolean;
  readonly actorId?: string | undefined;
  readonly change?: string | undefined;
  /** Text that an event has to contain. */
  readonly search: string | null;
  readonly fromMs: number | null;
  readonly toMs: number | null;
}

type EventSortKey = NonNullable<QueryResult<'audit'>['next']>;

type AuditRow = QueryResult<'audit'>['rows'][number];

const EXPORT_PAGE_ROWS = 500;

function isSortKey(value: unknown): value is EventSortKey {
  return (
    typeof value === 'object' &&
    value !== null &&
    'hlc' in value &&
    typeof value.hlc === 'string' &&
    'index' in value &&
    typeof value.index === 'number' &&
    'ordinal' in value &&
    typeof value.ordinal === 'number'
  );
}

function toEvent({ row: { index: _index, ordinal: _ordinal, ...event } }: { readonly row: AuditRow }): AuditEvent {
  return event;
}

function authorise(call: Call, { namespace }: AuditFilter): void {
  if (namespace === null) requireRight(call.principal, 'read');
  else requireNamespace(call.principal, 'read', namespace);
}

/** Orders events from newest to oldest: by clock value, then by group, then by their order in its log. */
function compareEvents(a: EventSortKey, groupOfA: string, b: EventSortKey, groupOfB: string): number {
  if (a.hlc !== b.hlc) return a.hlc > b.hlc ? -1 : 1;
  if (groupOfA !== groupOfB) return groupOfA > groupOfB ? -1 : 1;
  return b.index - a.index || b.ordinal - a.ordinal;
}

const ORDER = { positionOf: ({ hlc, index, ordinal }: AuditRow): EventSortKey => ({ hlc, index, ordinal }), compare: compareEvents };

interface Page {
  readonly parts: FanOutResult<'audit'>;
  readonly page: MergedPage<AuditRow, EventSortKey>;
}

/**
 * Asks every group that has more events for a page, as of the states that the cursor names. Events stay in the group in which they
 * happened.
 */
async function queryGroups(
  services: Services,
  call: Call,
  filter: AuditFilter,
  cursor: GroupCursor<EventSortKey> | null,
  rowsMax: number,
): Promise<Page> {
  const [actorAliases, searchAliases] = await Promise.all([filter.actor, filter.search].map((name) => usersCalled(services, call, name)));
  const actors = { actor: filter.actor ?? filter.actorId ?? null, actorAliases, searchAliases };
  const queryOf = (group: string, rows: number): Query<'audit'> | null => {
    const position = cursor?.positions.get(group);
    if (cursor !== null && position === undefined) return null;
    const page = { before: position?.at ?? null, asOf: position?.asOf ?? null, rowsMax: rows };
    return { type: 'audit', scope: call.principal.scope, ...filter, ...actors, ...page };
  };
  const archiveQueryOf = (group: string, rows: number): Query<'audit'> | null => {
    const query = queryOf(group, rows);
    // A retired group gets no new events. Only a cursor from before the end of the group names one of its states.
    return query === null ? null : { ...query, of: group, asOf: query.asOf === 0 ? null : query.asOf };
  };
  return fanOutPage<'audit', AuditRow, EventSortKey>(services, withCursorVersions(call, cursor), {
    groups: cursor?.positions.size ?? services.map.groups.length + services.map.archived.length,
    queryOf,
    archivedOf: archiveQueryOf,
    settled: false,
    among: filter.namespace === null ? undefined : groupsOfNamespace(services.map, filter.namespace, filter.subtree),
    pageOf: ({ group, data: { rows, next } }) => ({ group, rows, start: cursor?.positions.get(group)?.at ?? null, next }),
    order: { ...ORDER, rowsMax },
  });
}

export async function listAudit(
  services: Services,
  call: Call,
  input: AuditFilter & { readonly limit: number; readonly cursor: string | null },
): Promise<ReadResult<AuditList>> {
  const { limit, cursor: cursorText, ...filter } = input;
  authorise(call, filter);
  const { namespace, subtree, key, actor, action, search, fromMs, toMs } = filter;
  const listKey = ['audit', namespace, key, actor, action, search, fromMs, toMs, call.principal.scope, ...(subtree ? [] : ['alone'])];
  if (filter.change !== undefined) listKey.push(filter.change);
  if (filter.actorId !== undefined) listKey.push('by', filter.actorId);
  const cursor = cursorText === null ? null : decodeGroupCursor(services, listKey, cursorText, isSortKey);
  const {
    parts,
    page: { rows, next },
  } = await queryGroups(services, call, filter, cursor, limit);
  const oldestTimes = parts.flatMap(({ data }) => (data.oldestKeptMs === null ? [] : [data.oldestKeptMs]));
  const nextCursor = encodeGroupCursor(services, listKey, cursor, parts, next);
  const oldestKept = oldestTimes.length === 0 ? null : timeOf(Math.min(...oldestTimes));
  const items = await withAccounts(services.engine, rows.map(toEvent));
  return { ...mergeReadFacts(parts), data: { items, nextCursor, oldestKept } };
}

/** Exports all matching events as of the moment when the first page is read, page by page. */
export async function exportAudit(services: Services, call: Call, filter: AuditFilter): Promise<ReadResult<AsyncIterable<AuditEvent>>> {
  const first = await listAudit(services, call, { ...filter, limit: EXPORT_PAGE_ROWS, cursor: null });
  // The cursor names the states that later pages need.
  const laterCall: Call = { ...call, consistency: { ...call.consistency, mode: 'eventual', token: [] } };
  async function* events(): AsyncGenerator<AuditEvent> {
    let page = first.data;
    yield* page.items;
    while (page.nextCursor !== null) {
      page = (await listAudit(services, laterCall, { ...filter, limit: EXPORT_PAGE_ROWS, cursor: page.nextCursor })).data;
      yield* page.items;
    }
  }
  return { ...first, data: events() };
}
