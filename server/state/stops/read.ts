/** Lists the stops in force. */
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { inScope } from '../access.ts';
import { prepareRequestStore } from '../change-requests/store.ts';
import type { ReadPoint } from '../read/read-point.ts';
import type { Query, QueryResult } from '../types.ts';
import { STOP_PAGE_ROWS, type StoredStop, prepareStopStore } from './store.ts';
import type { StopRow } from './types.ts';

export function prepareStopReads(db: BetterSQLite3Database): (query: Query<'stops'>, point: ReadPoint) => QueryResult<'stops'> {
  const store = prepareStopStore(db);
  const requests = prepareRequestStore(db);

  function appliedBy(stop: StoredStop): StopRow['appliedBy'] {
    const head = stop.cause === 'overwritten' ? requests.head(stop) : null;
    if (head?.origin !== 'apply' || typeof head.published?.emergency !== 'string' || head.terms?.heedsStops !== true) return undefined;
    const { namespace, author, writers, createdMs } = head;
    return { namespace, author, writers, createdMs };
  }

  function* stopsFrom({ namespace, prefix, after }: Query<'stops'>): Generator<StoredStop> {
    const [name, key, number, iteration, revision] = after ?? [namespace ?? prefix, '', 0, 0, 0];
    for (let from = { namespace: name, key, number, iteration, revision }; ;) {
      const page = store.after.all(from);
      for (const stop of page) {
        if (namespace === null ? !stop.namespace.startsWith(prefix) : stop.namespace !== namespace) return;
        yield stop;
        from = stop;
      }
      if (page.length < STOP_PAGE_ROWS) return;
    }
  }

  return (query, { ownership }) => {
    const rows: StopRow[] = [];
    const keys = query.keys && new Set(query.keys);
    for (const stop of stopsFrom(query)) {
      if (keys?.has(stop.key) === false || stop.timeMs < (query.sinceMs ?? 0)) continue;
      if (!inScope(query.scope, stop.namespace) || !ownership.owns(stop.namespace)) continue;
      if (rows.length === query.rowsMax) return { rows, more: true };
      const { isEnded: _isEnded, live: _live, reveals: _reveals, ...facts } = stop;
      rows.push({ ...facts, appliedBy: appliedBy(stop) });
    }
    return { rows, more: false };
  };
}
