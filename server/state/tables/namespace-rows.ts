/**
 * Statements for tables that move `with-namespace`. Such a table has the columns `id` and `namespace`, and a unique index on its key, which
 * begins with `namespace`. Every insert or update (`ApplyContext.store`) gives the row the group's next id, so a move finds what has
 * changed by reading past the last id that it copied. A move does not copy deletions: only retention may delete rows.
 */
import { eq, getTableColumns, getTableName, inArray, sql } from 'drizzle-orm';
import { must } from '../../../lib/kernel/assert.ts';
import type { Cell } from '../../shards/import.ts';
import type { Connection } from '../database.ts';
import { lazily } from '../lazily.ts';
import type { TableDeclaration } from './declaration.ts';
import { TABLES } from './table.ts';
import type { SqlValue } from '../direct-statements.ts';
import { prepareAfter } from '../lookups.ts';

const p = sql.placeholder;

type Cells = Readonly<Record<string, Cell>>;

export interface NamespaceTable {
  /** Inserts a row, or replaces the one with its key. Cells have the names of the SQL columns. */
  put(cells: Cells): void;
  idsAfter(id: number, rows: number): readonly { readonly id: number; readonly namespace: string }[];
  /** The cells of a row other than `id` and `namespace`. */
  cellsOf(id: number): Cells;
  /** The first namespace after `after` that has rows. */
  nextName(after: string): { readonly namespace: string } | undefined;
  /** Drops at most `rows` rows of a namespace, and returns their number. */
  drop(namespace: string, rows: number): number;
}

export function cellOf(value: Cell | Buffer): Cell {
  return Buffer.isBuffer(value) ? { base64: value.toString('base64') } : value;
}

function columnValue(cell: Cell): SqlValue {
  return typeof cell === 'object' && cell !== null ? Buffer.from(cell.base64, 'base64') : cell;
}

function prepareTable({ sqlite, db }: Connection, { table, key }: TableDeclaration): NamespaceTable {
  const { id: idColumn, namespace: namespaceColumn, ...otherColumns } = getTableColumns(table);
  const [id, namespace] = [must(idColumn, 'the table has an id'), must(namespaceColumn, 'the table has a namespace')];
  const names = [id, namespace, ...Object.values(otherColumns)].map(({ name }) => name);
  const statements = lazily({
    put: () => sqlite.prepare(`REPLACE INTO ${getTableName(table)} ("${names.join('", "')}") VALUES (${names.map(() => '?').join(', ')})`),
    idsAfter: () => prepareAfter(db.select({ id: sql<number>`${id}`, namespace: sql<string>`${namespace}` }).from(table), id),
    cells: () =>
      db
        .select(Object.fromEntries(Object.values(otherColumns).map((column) => [column.name, sql<Cell | Buffer>`${column}`])))
        .from(table)
        .where(eq(id, p('id')))
        .prepare(),
    nextName: () => prepareAfter(db.select({ namespace: sql<string>`${namespace}` }).from(table), namespace, 1),
    drop: () => {
      const first = db
        .select({ id })
        .from(table)
        .where(eq(namespace, p('namespace')))
        .orderBy(...key)
        .limit(p('rows'));
      return db.delete(table).where(inArray(id, first)).prepare();
    },
  });
  return {
    put: (cells) => void statements.put.run(names.map((name) => columnValue(cells[name] ?? null))),
    idsAfter: (after, rows) => statements.idsAfter.all({ after, rows }),
    cellsOf: (rowId) =>
      Object.fromEntries(
        Object.entries(must(statements.cells.get({ id: rowId }), 'the row was just listed')).map(([name, one]) => [name, cellOf(one)]),
      ),
    nextName: (after) => statements.nextName.get({ after }),
    drop: (name, rows) => statements.drop.run({ namespace: name, rows }).changes,
  };
}

/** The tables that move `with-namespace`, by name and in their declared order. */
export function prepareNamespaceTables(connection: Connection): ReadonlyMap<string, NamespaceTable> {
  return new Map(
    TABLES.filter(({ move }) => move === 'with-namespace').map((one) => [getTableName(one.table), prepareTable(connection, one)]),
  );
}
