/** Queries on change requests. */
import { type SQL, and, desc, eq, isNull, lt, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { isFailure } from '../../../lib/contract/stops.ts';
import { inScope } from '../access.ts';
import { onKey, p } from '../apply/placeholders.ts';
import type { HistoryReader } from '../entries/read/history.ts';
import type { ReadPoint } from '../read/read-point.ts';
import type { ValueReader } from '../entries/read/revision-rows.ts';
import { entries } from '../entries/schema.ts';
import type { QueryResult, Query } from '../types.ts';
import { awaitedPart, redescribedKeys } from './record.ts';
import { changeRequests } from './schema.ts';
import type { Proposals } from './proposals.ts';
import { type StoredChange, prepareRequestStore } from './store.ts';
import type { RequestChangeRow, RequestHead, RequestQueries, RequestRow } from './types.ts';
import { revertedOf } from '../stops/reverted.ts';
import { prepareStopStore } from '../stops/store.ts';
import { isPurged } from '../stored-value.ts';

/** Maximum bytes of base values in one result. */
const BASE_BYTES_MAX = 8 * 1024 * 1024;
const PAGE_ROWS = 256;

type QueryHandlers = { readonly [N in keyof RequestQueries]: (query: Query<N>, point: ReadPoint) => QueryResult<N> };

function preparePages(db: BetterSQLite3Database) {
  const { createdMs, namespace, number, endedMs, automatic } = changeRequests;
  const select = () => db.select({ createdMs, namespace, number, endedMs, automatic }).from(changeRequests);
  const isBefore = sql`(${createdMs}, ${namespace}, ${number}) < (${p('createdMs')}, ${p('namespace')}, ${p('number')})`;
  const byTime = (where?: SQL) =>
    select().where(and(where, isBefore)).orderBy(desc(createdMs), desc(namespace), desc(number)).limit(PAGE_ROWS).prepare();
  return {
    all: byTime(),
    active: byTime(isNull(endedMs)),
    automatic: byTime(eq(automatic, 1)),
    ofNamespace: select()
      .where(and(eq(namespace, p('namespace')), lt(number, p('number'))))
      .orderBy(desc(number))
      .limit(PAGE_ROWS)
      .prepare(),
  };
}

function isRolloutOutdated(store: ReturnType<typeof prepareRequestStore>, head: RequestHead): boolean {
  const { namespace, number, state, iteration, rollout } = head;
  if (state !== 'open' || iteration === 1 || rollout?.state !== 'rolled-back') return false;
  const rolloutIteration = store.steps.all({ namespace, number }).findLast(({ kind }) => kind === 'rollout-start')?.iteration;
  const changeIdsOf = (asOf: number | undefined): string =>
    store
      .changes(head, asOf)
      .map(({ id }) => id)
      .join();
  return changeIdsOf(rolloutIteration) !== changeIdsOf(iteration);
}

function lastAttemptOf(store: ReturnType<typeof prepareRequestStore>, head: RequestHead): Pick<RequestRow, 'stop' | 'isRolloutOutdated'> {
  const { namespace, number, state } = head;
  const stop = state === 'open' ? store.lastAttempt.get({ namespace, number }) : undefined;
  return {
    ...(stop?.kind === 'cancel-auto-publish' || stop?.kind === 'rollout-rollback' ? { stop } : {}),
    ...(isRolloutOutdated(store, head) ? { isRolloutOutdated: true } : {}),
  };
}

function fieldsOf(change: StoredChange): Omit<RequestChangeRow, 'value' | 'currentRevision' | 'base'> {
  const { op, key, revision, type, description, keepResolvedAt, typeOrigin } = change;
  return {
    op,
    key,
    type,
    description,
    revision,
    ...(keepResolvedAt === null ? {} : { keepResolvedAt }),
    ...(typeOrigin === null ? {} : { typeOrigin }),
    ...(change.ifRestricted === null ? {} : { ifRestricted: true }),
    ...(change.ifChanged === null ? {} : { ifChanged: true }),
    ...(change.isPurged ? { purged: true } : {}),
  };
}

function isStoppedByUser(stops: ReturnType<typeof prepareStopStore>, { namespace, number }: RequestHead): boolean {
  return stops.ofRequest.all({ namespace, number }).some(({ isEnded, cause }) => isEnded === 0 && !isFailure(cause));
}

function listRequests(
  pages: ReturnType<typeof preparePages>,
  store: ReturnType<typeof prepareRequestStore>,
  { namespace, scope, among, before, rowsMax }: Query<'changeRequests'>,
  point: ReadPoint,
  rowOf: (head: RequestHead) => RequestRow,
): QueryResult<'changeRequests'> {
  const rows: RequestRow[] = [];
  const [createdMs, name, number] = before ?? [Number.MAX_SAFE_INTEGER, '', Number.MAX_SAFE_INTEGER];
  for (let from = { createdMs, namespace: namespace ?? name, number }; ;) {
    const page = pages[namespace === null ? among : 'ofNamespace'].all(from);
    for (const row of page) {
      from = row;
      const isAmong = among === 'all' || (among === 'active' ? row.endedMs === null : row.automatic === 1);
      const head = isAmong && inScope(scope, row.namespace) && point.ownership.owns(row.namespace) ? store.head(row) : null;
      if (head === null) continue;
      if (rows.length === rowsMax) return { rows, more: true };
      rows.push(rowOf(head));
    }
    if (page.length < PAGE_ROWS) return { rows, more: false };
  }
}

export function prepareRequestReads(
  db: BetterSQLite3Database,
  group: string,
  history: HistoryReader,
  valueOf: ValueReader,
  proposals: Proposals,
): QueryHandlers {
  const store = prepareRequestStore(db);
  const stops = prepareStopStore(db);
  const pages = preparePages(db);
  const entry = db.select().from(entries).where(onKey).prepare();

  function liveEntry(namespace: string, key: string, { deletions }: ReadPoint): typeof entries.$inferSelect | null {
    const row = entry.get({ namespace, key });
    return row === undefined || row.deleted === 1 || deletions.pendingFor(namespace, row.lastChange) !== null ? null : row;
  }

  /** Those of some changes whose entries are as proposed. */
  function equalOf(head: RequestHead, changes: readonly StoredChange[], point: ReadPoint): Pick<RequestRow, 'equal'> {
    const equal = changes.flatMap((change) => {
      const { op, key } = change;
      const revision = liveEntry(head.namespace, key, point)?.revision ?? 0;
      return (op === 'put' ? proposals.equals(head, change, revision) : op === 'delete' && revision === 0) ? { key, revision } : [];
    });
    return equal.length === 0 ? {} : { equal };
  }

  function rowOf(head: RequestHead, point: ReadPoint): RequestRow {
    const changes = head.state === 'draft' || head.state === 'open' ? store.changes(head) : [];
    const redescribed = redescribedKeys(head, changes, store);
    const changed = changes.filter(
      ({ key, revision }) => redescribed.has(key) || (liveEntry(head.namespace, key, point)?.revision ?? 0) !== revision,
    );
    const comparable = changed.filter(({ key }) => !redescribed.has(key));
    const waitsFor = changes.length === 0 ? undefined : awaitedPart(head, store);
    const isEmergency = head.published !== null && head.published.emergency !== null;
    const keys = (isEmergency ? store.changes(head) : changes).map(({ key }) => key);
    const outOfDate = changed.map(({ key }) => key);
    const lastAttempt = lastAttemptOf(store, head);
    return {
      ...head,
      keys,
      outOfDate,
      ...equalOf(head, comparable, point),
      ...(waitsFor === undefined ? {} : { waitsFor }),
      ...lastAttempt,
      ...(lastAttempt.stop !== undefined && isStoppedByUser(stops, head) && { isStoppedByUser: true }),
    };
  }

  function undoOf(head: RequestHead): ReturnType<typeof revertedOf> {
    return head.published === null ? {} : revertedOf(head, store.changes(head), history, stops);
  }

  function changesOf(head: RequestHead, withBases: boolean, point: ReadPoint, asOf?: number): readonly RequestChangeRow[] {
    let baseBytes = 0;
    return store.changes(head, asOf).map((change) => {
      const { op, key, revision } = change;
      const header = withBases ? history.header(head.namespace, key, revision) : null;
      baseBytes += header?.bytes ?? 0;
      const base =
        header === null || header.deleted === 1 || isPurged(header) || baseBytes > BASE_BYTES_MAX
          ? null
          : { type: header.type, value: valueOf(header) };
      const currentRevision = liveEntry(head.namespace, key, point)?.revision ?? 0;
      const value = op === 'put' && !change.isPurged ? proposals.value(head, change) : null;
      const basePurged = header !== null && isPurged(header) ? { basePurged: true } : {};
      const laterDescription = head.state === 'draft' || head.state === 'open' ? store.laterDescription(head, change) : undefined;
      return {
        ...fieldsOf(change),
        value,
        currentRevision,
        base,
        ...basePurged,
        ...(laterDescription !== undefined && { laterDescription }),
      };
    });
  }

  return {
    changeRequest({ namespace, number, detail, asOf }, point) {
      const head = store.head({ namespace, number });
      if (head === null) return null;
      const changes = detail === 'head' ? [] : changesOf(head, detail === 'all', point, asOf);
      return {
        ...rowOf(head, point),
        changes,
        steps: detail === 'all' ? store.steps.all({ namespace, number }) : [],
        ...(head.iteration > 1 ? { changedIn: store.changedIn(head) } : {}),
        ...(asOf === undefined ? {} : { asOf }),
        ...(detail === 'all' && undoOf(head)),
      };
    },

    changeRequests: (query, point) => listRequests(pages, store, query, point, (head) => ({ ...rowOf(head, point), ...undoOf(head) })),

    entryHeads: ({ namespace, keys }, point) =>
      keys.flatMap((key) => {
        const row = liveEntry(namespace, key, point);
        if (row === null) return [];
        return {
          key,
          revision: row.revision,
          type: row.type,
          at: { group: row.origin ?? group, term: row.positionTerm, index: row.positionIndex },
        };
      }),
  };
}
