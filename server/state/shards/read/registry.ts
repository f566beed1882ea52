/** Reads the registry with its ledger. It is needed often and changes seldom. */
import { asc } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { parseLedgerRow, parseRegistry } from '../registry-content.ts';
import { ledger, registry } from '../schema.ts';
import type { QueryResult } from '../../types.ts';

export function prepareRegistry(db: BetterSQLite3Database): () => QueryResult<'registry'> {
  const selectRegistry = db.select({ epoch: registry.epoch, content: registry.content }).from(registry).prepare();
  const selectLedger = db.select({ content: ledger.content }).from(ledger).orderBy(asc(ledger.epoch)).prepare();
  let cached: QueryResult<'registry'> | null = null;
  return () => {
    const row = selectRegistry.get();
    // Every change raises the epoch, so the cached registry is right.
    if (cached !== null && cached.epoch === (row?.epoch ?? 0)) return cached;
    const { undo: _undo, ...record } = parseRegistry(row);
    cached = { ...record, ledger: selectLedger.all().map(({ content }) => parseLedgerRow(content)) };
    return cached;
  };
}
