/** Reads the stored results of idempotent requests, so that a repeated request needs no proposal. */
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { idempotency } from '../schema.ts';
import type { QueryResult, CommandResult, Query } from '../types.ts';
import { prepareBy } from '../lookups.ts';

export function prepareIdempotency(db: BetterSQLite3Database): (query: Query<'idempotency'>) => QueryResult<'idempotency'> {
  const select = prepareBy(db.select().from(idempotency), idempotency.scope, 'scope');
  return ({ scope }) => {
    const row = select.get({ scope });
    if (row === undefined) return null;
    return {
      request: row.request,
      position: { term: row.positionTerm, index: row.positionIndex },
      ...(row.origin === null ? {} : { group: row.origin }),
      result: JSON.parse(row.result) as CommandResult,
    };
  };
}
