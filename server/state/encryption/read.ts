/** Queries on encryption and rewrites. */
import { keyIdOf, plaintextBytes } from '../../libraries/encryption/envelope.ts';
import type { Keyring } from '../../libraries/encryption/keyring.ts';
import type { Connection } from '../database.ts';
import { lazily } from '../lazily.ts';
import type { QueryResult, Query } from '../types.ts';
import { prepareEncryptionRow } from './schema.ts';
import { type EncryptionQueries, REWRITE_START, type RewriteCursor, VALUE_TABLES } from './types.ts';
import { prepareValueTables } from './value-tables.ts';

/** Limits of one `reencrypt` command. A larger value gets a command of its own. */
const PAGE_ROWS = 500;
const PAGE_BYTES = 512 * 1024;
/** Limits of what one page examines, including rows that need no rewrite. */
const SCAN_ROWS = 5000;
const SCAN_BYTES = 16 * 1024 * 1024;

type Page = NonNullable<QueryResult<'rewritePage'>>;
type QueryHandlers = { readonly [N in keyof EncryptionQueries]: (query: Query<N>) => QueryResult<N> };

export function prepareEncryptionReads({ sqlite, db }: Connection, keyring: Keyring): QueryHandlers {
  const state = prepareEncryptionRow(db);
  const prepared = lazily({ tables: () => prepareValueTables(sqlite) });

  function countRowsAfter({ table, after }: RewriteCursor): number {
    const remaining = VALUE_TABLES.slice(VALUE_TABLES.indexOf(table));
    return remaining.reduce((sum, name) => sum + prepared.tables[name].countAfter(name === table ? after : 0), 0);
  }

  function pageAfter({ table, after }: RewriteCursor, keyId: string): Pick<Page, 'rows' | 'to'> {
    const rows: Page['rows'][number][] = [];
    let [last, pageBytes, scannedRows, scannedBytes] = [after, 0, 0, 0];
    for (const { id, namespace, key, stored } of prepared.tables[table].rowsAfter(after)) {
      const bytes = plaintextBytes(stored ?? '');
      const isFull = rows.length === PAGE_ROWS || (rows.length > 0 && pageBytes + bytes > PAGE_BYTES);
      if (isFull || scannedRows === SCAN_ROWS || scannedBytes > SCAN_BYTES) return { rows, to: { table, after: last } };
      [last, scannedRows, scannedBytes] = [id, scannedRows + 1, scannedBytes + bytes];
      if (stored === null || keyIdOf(stored) === keyId) continue;
      rows.push({ id, namespace, key, value: keyring.decrypt({ namespace, key }, stored) });
      pageBytes += bytes;
    }
    // Until these rows are replaced, a rollback can copy one to a new row. So only an empty page finishes a table.
    if (rows.length > 0) return { rows, to: { table, after: last } };
    const next = VALUE_TABLES[VALUE_TABLES.indexOf(table) + 1];
    return { rows, to: next === undefined ? null : { table: next, after: 0 } };
  }

  return {
    encryption({ epoch = 0 }) {
      const current = state.read();
      const cursor = current.epoch < epoch ? REWRITE_START : current.cursor;
      return { ...current, rowsLeft: cursor === null ? 0 : countRowsAfter(cursor) };
    },
    rewritePage() {
      const { keyId, epoch, cursor } = state.read();
      return keyId === null || cursor === null ? null : { epoch, from: cursor, ...pageAfter(cursor, keyId) };
    },
  };
}
