/** Queries on purges. None reads a value, so a purge needs no encryption key. */
import { gt, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { onKey, p } from '../apply/placeholders.ts';
import type { ReadPoint } from '../read/read-point.ts';
import { archivedEvents } from '../shards/schema.ts';
import { entries } from '../entries/schema.ts';
import { idempotency } from '../schema.ts';
import type { QueryResult, CommandResult, Query } from '../types.ts';
import { preparePurgeStore } from './schema.ts';
import type { PurgeQueries, PurgeTarget } from './types.ts';

/** Maximum number of rows that one page examines. */
const SCAN_ROWS = 2000;

type QueryHandlers = { readonly [N in Exclude<keyof PurgeQueries, 'textRows'>]: (query: Query<N>, point: ReadPoint) => QueryResult<N> };

/** Whether the body of a request may have had a purged value. A refusal does not say what was sent. */
function mayHaveCarried(result: CommandResult, { key, revisions }: PurgeTarget, requests: ReadonlySet<number>): boolean {
  if (result.kind === 'written')
    return result.changes.some((change) => change.op !== 'delete' && change.entry.key === key && revisions.includes(change.entry.revision));
  return result.kind === 'request' ? requests.has(result.number) : result.kind === 'refused' || result.kind === 'request-refused';
}

function prepareScans(db: BetterSQLite3Database) {
  const { rowId, namespace, key, newRevision } = archivedEvents;
  // Records of command level 1 do not name their namespace.
  const matchesNamespace = sql`coalesce(${idempotency.namespace} = ${p('namespace')}, 1) AND ${idempotency.request} <> ''`;
  return {
    events: db
      .select({ id: rowId, revision: sql<number>`iif(${namespace} = ${p('namespace')} AND ${key} = ${p('key')}, ${newRevision}, 0)` })
      .from(archivedEvents)
      .where(gt(rowId, p('after')))
      .orderBy(rowId)
      .limit(SCAN_ROWS)
      .prepare(),
    records: db
      .select({ id: idempotency.id, result: sql<string | null>`iif(${matchesNamespace}, ${idempotency.result}, NULL)` })
      .from(idempotency)
      .where(gt(idempotency.id, p('after')))
      .orderBy(idempotency.id)
      .limit(SCAN_ROWS)
      .prepare(),
  };
}

export function preparePurgeReads(db: BetterSQLite3Database): QueryHandlers {
  const store = preparePurgeStore(db);
  const scans = prepareScans(db);
  const head = db.select().from(entries).where(onKey).prepare();
  return {
    purges: () =>
      store.unfinished.all().map(({ id, target, groups }, _, [oldest]) => ({
        id,
        oldestId: oldest?.id ?? id,
        target: JSON.parse(target) as PurgeTarget,
        groups: JSON.parse(groups) as string[],
      })),

    purgeRows({ target, after }, { ownership }) {
      const { table, id } = after ?? { table: 'archived_events', id: 0 };
      const from = { namespace: target.namespace, key: target.key, after: id };
      const pageOf = <R extends { readonly id: number }>(rows: readonly R[], isDue: (row: R) => boolean): QueryResult<'purgeRows'> => {
        const last = rows[SCAN_ROWS - 1];
        const end = table === 'archived_events' ? ({ table: 'idempotency', id: 0 } as const) : null;
        return { rows: rows.filter(isDue).map((row) => ({ table, id: row.id })), next: last === undefined ? end : { table, id: last.id } };
      };
      if (table === 'archived_events') return pageOf(scans.events.all(from), ({ revision }) => target.revisions.includes(revision));
      const requests = new Set(store.proposed.all(from).flatMap(({ number, isOpen }) => (isOpen === 1 ? [] : [number])));
      return pageOf(scans.records.all(from), ({ result }) => {
        const parsed = JSON.parse(result ?? 'null') as CommandResult | null;
        // A move leaves records behind, but not the change requests that they are about.
        if (parsed?.kind === 'request' && !ownership.owns(target.namespace)) return true;
        return parsed !== null && mayHaveCarried(parsed, target, requests);
      });
    },

    purgeFacts({ namespace, key }, { deletions }) {
      const row = head.get({ namespace, key });
      const isDeletionPending = row?.deleted === 0 && deletions.pendingFor(namespace, row.lastChange) !== null;
      const proposed = store.proposed.all({ namespace, key }).filter(({ hash }) => hash !== null);
      const requestNumbers = (open: boolean): readonly number[] => [
        ...new Set(proposed.filter(({ isOpen }) => (isOpen === 1) === open).map(({ number }) => number)),
      ];
      return {
        newest: (row?.revision ?? 0) + (isDeletionPending ? 1 : 0),
        isLive: row?.deleted === 0 && !isDeletionPending,
        openRequests: requestNumbers(true),
        finishedRequests: requestNumbers(false),
      };
    },
  };
}
