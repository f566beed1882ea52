/** Tells whether a namespace has yet to have a working instance. */
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import type { Query, QueryResult } from '../types.ts';
import { prepareNewNamespaces } from './schema.ts';

export function prepareNewNamespaceRead(db: BetterSQLite3Database): (query: Query<'newNamespace'>) => QueryResult<'newNamespace'> {
  const { named, existing } = prepareNewNamespaces(db);
  return ({ namespace }) => {
    if (existing.get({ namespace }) === undefined) return { exists: false, firstEntryMs: null };
    const row = named.get({ namespace });
    return row?.hadInstance === 0 ? { exists: true, firstEntryMs: row.firstEntryMs } : null;
  };
}
