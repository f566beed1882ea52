/**
 * Hashes the whole content of a state. Replicas at the same applied position have the same hash, whatever their files look like. Rows are
 * hashed one by one in a fixed order, so this needs little memory.
 */
import { createHash } from 'node:crypto';
import { asc, getTableColumns, getTableName } from 'drizzle-orm';
import type { AnySQLiteColumn, SQLiteTable } from 'drizzle-orm/sqlite-core';
import type { Connection } from './database.ts';
import { meta } from './schema.ts';
import { revisions } from './entries/schema.ts';
import { BASE_FORMAT, type TableDeclaration } from './tables/declaration.ts';
import { TABLES } from './tables/table.ts';
import { verifiedValue } from './value-hash.ts';
import type { EntryType } from '../../lib/contract/model.ts';
import { ENCRYPTION_LEVEL } from './levels.ts';

/** Version of the hash. It changes whenever the same content would get another hash, and hashes of different schemes are never compared. */
export const CONTENT_HASH_SCHEME = '4';

type Row = readonly (string | number | Buffer | null)[];

interface TableScan {
  readonly table: SQLiteTable;
  readonly columns: readonly AnySQLiteColumn[];
  readonly orderBy: readonly AnySQLiteColumn[];
}

/** Hashed columns of a table in their declared order. A row id that is not the key comes last. */
function hashedColumns({ table, key, unhashed = [], added = [] }: TableDeclaration, format: number): readonly AnySQLiteColumn[] {
  const omitted = [...unhashed, ...added.filter(({ since }) => since > format).map(({ column }) => column)];
  const rank = (column: AnySQLiteColumn): number => (column.primary && !key.includes(column) ? 1 : 0);
  return Object.values(getTableColumns(table))
    .filter((column) => !omitted.includes(column))
    .toSorted((a, b) => rank(a) - rank(b));
}

/** Columns that are needed to verify values. Every format has them, and the hashed columns begin with them. */
const REVISION_COLUMNS = [
  revisions.namespace,
  revisions.key,
  revisions.revision,
  revisions.type,
  revisions.deleted,
  revisions.positionTerm,
  revisions.positionIndex,
  revisions.createdAtMs,
  revisions.timeMs,
  revisions.author,
  revisions.message,
  revisions.hash,
  revisions.value,
] as const;

/** A row with the columns of `REVISION_COLUMNS`. */
type RevisionTuple = readonly [
  namespace: string,
  key: string,
  revision: number,
  type: EntryType,
  deleted: number,
  term: number,
  index: number,
  createdAtMs: number,
  timeMs: number,
  author: string,
  message: string,
  hash: number | null,
  value: string | null,
];

/** Reads rows one by one through the driver, because drizzle cannot. The statement is drizzle's. */
function* rowsOf(connection: Connection, scan: TableScan): IterableIterator<Row> {
  const selection = Object.fromEntries(scan.columns.map((column, i) => [`c${i}`, column]));
  const query = connection.db
    .select(selection)
    .from(scan.table)
    .orderBy(...scan.orderBy.map((column) => asc(column)))
    .toSQL();
  yield* connection.sqlite
    .prepare<unknown[], Row>(query.sql)
    .raw(true)
    .iterate(...query.params);
}

/** Format that the cluster's level uses. A copy that was not migrated yet has at least its columns. */
function formatOf({ db }: Connection): number {
  return Math.max(BASE_FORMAT, db.select({ level: meta.level }).from(meta).get()?.level ?? 0);
}

/**
 * Verifies every stored value.
 *
 * @throws StateCorruptionError if one does not match its hash
 */
export function verifyValues(connection: Connection): void {
  const rows = verifiedRevisions(connection, [
    ...REVISION_COLUMNS,
    ...(formatOf(connection) < ENCRYPTION_LEVEL ? [] : [revisions.envelope]),
  ]);
  while (rows.next().done !== true);
}

function* verifiedRevisions(connection: Connection, columns: readonly AnySQLiteColumn[]): IterableIterator<Row> {
  const scan = { table: revisions, columns, orderBy: [revisions.namespace, revisions.key, revisions.revision] };
  const envelopeAt = columns.indexOf(revisions.envelope);
  for (const row of rowsOf(connection, scan)) {
    const [namespace, key, revision, type, , term, index, , , , , hash, value] = row as unknown as RevisionTuple;
    const stored = value ?? (row[envelopeAt] as Buffer | null | undefined) ?? null;
    if (stored !== null) verifiedValue({ namespace, key, revision, type, position: { term, index } }, stored, hash);
    yield row;
  }
}

/** Content hash: SHA-256 in hexadecimal. It is computed in one read transaction, the caller's if there is one. */
export function contentHash(connection: Connection): string {
  const { sqlite } = connection;
  const ownsTransaction = !sqlite.inTransaction;
  if (ownsTransaction) sqlite.exec('BEGIN');
  try {
    const hash = createHash('sha256');
    // What the cluster's level does not use yet is left out, so that hashes agree between builds during any upgrade.
    const format = formatOf(connection);
    for (const declaration of TABLES.filter(({ since }) => since <= format)) {
      const { table, key } = declaration;
      const columns = hashedColumns(declaration, format);
      const rows = table === revisions ? verifiedRevisions(connection, columns) : rowsOf(connection, { table, columns, orderBy: key });
      hash.update(`\n# ${getTableName(table).replaceAll('_', '-')}\n`);
      for (const row of rows)
        hash.update(`${JSON.stringify(row.map((cell) => (Buffer.isBuffer(cell) ? cell.toString('base64') : cell)))}\n`);
    }
    return hash.digest('hex');
  } finally {
    if (ownsTransaction) sqlite.exec('COMMIT');
  }
}
