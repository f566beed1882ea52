/** What the state machine has to know about a table besides its columns. */
import type { AnySQLiteColumn, SQLiteTable } from 'drizzle-orm/sqlite-core';

/** Last format whose tables `ddl.ts` spells out. Later tables and columns are created from their declarations. */
export const BASE_FORMAT = 3;

export interface TableDeclaration {
  readonly table: SQLiteTable;
  /** Format that added the table. It stays empty below the command level of the same number. */
  readonly since: number;
  /** Columns that a format after `BASE_FORMAT` added to an older table. Each is nullable or has a default. */
  readonly added?: readonly { readonly since: number; readonly column: AnySQLiteColumn }[];
  /** Columns that identify a row. The state hash reads rows in their order. */
  readonly key: readonly AnySQLiteColumn[];
  /** Every column is hashed except these: row ids, or references to them, whose values no result depends on. */
  readonly unhashed?: readonly AnySQLiteColumn[];
  /**
   * What happens to rows when their namespace moves to another group.
   *
   * - `with-namespace`: they are copied and then dropped, without further code (`namespace-rows.ts`).
   * - `custom`: `shards/read/range-rows.ts` and `shards/apply/import-rows.ts` copy them.
   * - `stays`: they belong to the group, for the given reason.
   */
  readonly move: 'with-namespace' | 'custom' | { readonly stays: string };
  /** What bounds the table. Rows that expire are removed by a call in `apply/expire.ts`. */
  readonly retention: string;
}
