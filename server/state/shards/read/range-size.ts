/** Counts the rows of a range, for plans. */
import { eq, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { covers } from '../../../shards/range.ts';
import { partitionOf } from '../partition.ts';
import { entries, namespaces, revisions } from '../../entries/schema.ts';
import type { QueryResult, Query } from '../../types.ts';
import type { ReadPoint } from '../../read/read-point.ts';
import { plaintextBytesIn } from '../../stored-value.ts';
import { prepareAfter } from '../../lookups.ts';

const p = sql.placeholder;

export function prepareRangeSize(db: BetterSQLite3Database): (query: Query<'rangeSize'>, point: ReadPoint) => QueryResult<'rangeSize'> {
  const nextName = prepareAfter(db.select({ namespace: entries.namespace }).from(entries), entries.namespace, 1);
  const names = prepareAfter(
    db.select({ namespace: namespaces.namespace, entries: namespaces.entries }).from(namespaces),
    namespaces.namespace,
    1,
  );
  const historySize = db
    .select({ revisions: sql<number>`count(*)`, bytes: sql<number>`coalesce(sum(${plaintextBytesIn(revisions)}), 0)` })
    .from(revisions)
    .where(eq(revisions.namespace, p('namespace')))
    .prepare();

  return ({ range }, { ownership }) => {
    const size = { namespaces: 0, entries: 0, revisions: 0, bytes: 0 };
    const isCounted = (name: string): boolean => covers(range, name, () => partitionOf(name)) && ownership.owns(name);
    for (let row = names.get({ after: '' }); row !== undefined; row = names.get({ after: row.namespace })) {
      if (!isCounted(row.namespace)) continue;
      size.namespaces += 1;
      size.entries += row.entries;
    }
    // Deleted namespaces have a history too.
    for (let row = nextName.get({ after: '' }); row !== undefined; row = nextName.get({ after: row.namespace })) {
      if (!isCounted(row.namespace)) continue;
      const found = historySize.get({ namespace: row.namespace });
      size.revisions += found?.revisions ?? 0;
      size.bytes += found?.bytes ?? 0;
    }
    return size;
  };
}
