/** Lists the stops in force. */
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { inScope } from '../access.ts';
import { prepareRequestStore } from '../change-requests/store.ts';
import { onKey } from '../apply/placeholders.ts';
import { entries } from '../entries/schema.ts';
import type { ReadPoint } from '../read/read-point.ts';
import type { Query, QueryResult } from '../types.ts';
import { prepareIsApplied } from './applied.ts';
import { STOP_PAGE_ROWS, type StoredStop, prepareStopStore } from './store.ts';
import type { StopRow } from './types.ts';

export function prepareStopReads(db: BetterSQLite3Database): (query: Query<'stops'>, point: ReadPoint) => QueryResult<'stops'> {
  const store = prepareStopStore(db);
  const requests = prepareRequestStore(db);
  const isApplied = prepareIsApplied(db);
  const entry = db.select({ revision: entries.revision }).from(entries).where(onKey).prepare();

  function appliedBy(stop: StoredStop): StopRow['appliedBy'] {
    const head = stop.cause === 'overwritten' ? requests.head(stop) : null;
    if (head?.origin !== 'apply' || typeof head.published?.emergency !== 'string' || head.terms?.heedsStops !== true) return undefined;
    const { namespace, author, writers, createdMs } = head;
    return { namespace, author, writers, createdMs };
  }

  function isFromApply({ namespace, key, cause, number, revision, live }: StoredStop): boolean {
    if (cause !== 'overwritten')
      return number === 0 ? isApplied(namespace, key, revision) : requests.head({ namespace, number })?.origin === 'apply';
    // An emergency that deletes a key does not store the revision.
    const written = live === 0 ? (entry.get({ namespace, key })?.revision ?? 0) : live;
    return isApplied(namespace, key, written - 1);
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
    const mark = query.namespace === null ? undefined : store.mark.get({ namespace: query.namespace });
    const marked = typeof mark?.sinceMs === 'number' && { isMarked: true as const };
    const keys = query.keys && new Set(query.keys);
    for (const stop of stopsFrom(query)) {
      if (keys?.has(stop.key) === false || stop.timeMs < (query.sinceMs ?? 0)) continue;
      if (!inScope(query.scope, stop.namespace) || !ownership.owns(stop.namespace)) continue;
      if (rows.length === query.rowsMax) return { rows, more: true, ...marked };
      const { isEnded: _isEnded, live: _live, reveals: _reveals, ...facts } = stop;
      rows.push({ ...facts, appliedBy: appliedBy(stop), fromApply: isFromApply(stop) || undefined });
    }
    return { rows, more: false, ...marked };
  };
}
