/** Creates the tables and columns of formats after `BASE_FORMAT` from their declarations. */
import type { Database } from 'better-sqlite3';
import { type SQL, sql } from 'drizzle-orm';
import { type AnySQLiteColumn, SQLiteSyncDialect, type SQLiteTable, getTableConfig } from 'drizzle-orm/sqlite-core';
import { BASE_FORMAT } from './declaration.ts';
import { TABLES } from './table.ts';

function sqlTextOf(expression: SQL): string {
  return new SQLiteSyncDialect().sqlToQuery(expression.inlineParams(), 'indexes').sql;
}

function definitionOf(column: AnySQLiteColumn): string {
  const constraint = column.primary ? ' PRIMARY KEY' : column.notNull ? ' NOT NULL' : '';
  const fallback = column.default === undefined ? '' : ` DEFAULT ${sqlTextOf(sql`${column.default}`)}`;
  return `"${column.name}" ${column.getSQLType().toUpperCase()}${constraint}${fallback}`;
}

function createStatementsOf(table: SQLiteTable, omitted: readonly AnySQLiteColumn[]): readonly string[] {
  const { name, columns, indexes } = getTableConfig(table);
  return [
    `CREATE TABLE ${name} (${columns
      .filter((column) => !omitted.includes(column))
      .map(definitionOf)
      .join(', ')}) STRICT`,
    ...indexes.map(({ config }) => {
      const where = config.where === undefined ? '' : ` WHERE ${sqlTextOf(config.where)}`;
      return `CREATE ${config.unique ? 'UNIQUE ' : ''}INDEX ${config.name} ON ${name} (${sqlTextOf(sql.join(config.columns, sql`, `))})${where}`;
    }),
  ];
}

/** Statements that add what a database lacks for a format. They change no row, so they are quick however large the state is. */
export function missingDdl(sqlite: Database, format = Infinity): readonly string[] {
  return TABLES.flatMap(({ table, since, added = [] }) => {
    if (since > format || (since <= BASE_FORMAT && added.length === 0)) return [];
    const laterColumns = added.filter((one) => one.since > format).map(({ column }) => column);
    const { name } = getTableConfig(table);
    const existingColumns = (sqlite.pragma(`table_info(${name})`) as readonly { readonly name: string }[]).map((column) => column.name);
    if (existingColumns.length === 0) return createStatementsOf(table, laterColumns);
    return added
      .filter(({ column }) => !existingColumns.includes(column.name) && !laterColumns.includes(column))
      .map(({ column }) => `ALTER TABLE ${name} ADD COLUMN ${definitionOf(column)}`);
  });
}
