/**
 * Runs statements that drizzle writes directly through the driver. drizzle fills in placeholders by name and wraps every call, which costs
 * a put more than SQLite does. Here the positions of the placeholders are found once, when a statement is prepared (docs/internals/adr/0016).
 */
import { compileFunction } from 'node:vm';
import type { Database, RunResult, Statement } from 'better-sqlite3';
import { Param, Placeholder, type Query, getTableColumns, is } from 'drizzle-orm';
import type { SQLiteTable } from 'drizzle-orm/sqlite-core';
import { assert, InvariantError } from '../../lib/kernel/assert.ts';

/** A value of a statement. Bytes are used for envelopes, and for bounds that lie above every text. */
export type SqlValue = string | number | null | Buffer;
/** Values by the names of their placeholders. */
export type Values = Readonly<Record<string, SqlValue>>;

/** The parts of a drizzle query that are needed here. */
interface DrizzleQuery {
  toSQL(): Query;
}

/** Expression for one `?` in a statement: a named value, or a constant. */
function sourceOf(param: unknown): string {
  if (is(param, Placeholder)) {
    const name = JSON.stringify(param.name);
    return `values[${name}] === undefined ? missing(${name}) : values[${name}]`;
  }
  // Columns of a state's tables are plain texts and numbers, which drizzle would not encode either.
  if (is(param, Param)) return sourceOf(param.value);
  assert(param === null || typeof param === 'string' || typeof param === 'number', 'a constant of a statement is a text or a number');
  return JSON.stringify(param);
}

/**
 * Compiles a function of one statement. A loop over names, shared by all statements, makes V8 look up every property by hash, and turns wide
 * rows into dictionaries. The source consists of names and constants from this program, never of data.
 */
function compile(parameters: readonly string[], expression: string): unknown {
  return compileFunction(`return ${expression}`, parameters);
}

function throwMissing(name: string): never {
  throw new InvariantError(`a statement misses its value ${name}`);
}

class DirectStatement {
  protected readonly statement: Statement<SqlValue[]>;
  readonly #fill: (values: Values, onMissing: typeof throwMissing) => SqlValue[];

  constructor(sqlite: Database, query: DrizzleQuery) {
    const { sql, params } = query.toSQL();
    this.statement = sqlite.prepare(sql);
    this.#fill = compile(['values', 'missing'], `[${params.map(sourceOf).join()}]`) as () => SqlValue[];
  }

  protected fill(values: Values): SqlValue[] {
    return this.#fill(values, throwMissing);
  }
}

/** A statement that changes rows. */
export class DirectChange extends DirectStatement {
  run(values: Values): RunResult {
    return this.statement.run(...this.fill(values));
  }
}

/** A query whose columns are the fields of its rows, in the same order. */
export class DirectSelect<R extends object> extends DirectStatement {
  readonly #toObject: (row: readonly SqlValue[]) => R;

  constructor(sqlite: Database, query: DrizzleQuery & { get(): R | undefined }, names: readonly (keyof R & string)[]) {
    super(sqlite, query);
    const columns = this.statement.columns().length;
    assert(columns === names.length, () => `a query of ${columns} columns has ${names.length} names: ${names.join(', ')}`);
    this.#toObject = compile(['row'], `{${names.map((name, at) => `${JSON.stringify(name)}: row[${at}]`).join()}}`) as () => R;
    this.statement.raw(true);
  }

  /** The first row; undefined if there is none. */
  get(values: Values): R | undefined {
    const row = this.statement.get(...this.fill(values)) as readonly SqlValue[] | undefined;
    return row === undefined ? undefined : this.#toObject(row);
  }

  /** All rows, in the order of the query. */
  all(values: Values): R[] {
    const rows = this.statement.all(...this.fill(values)) as readonly (readonly SqlValue[])[];
    return rows.map((row) => this.#toObject(row));
  }
}

/** Names of selected fields, in their order. */
export function namesOf<T extends object>(fields: T): readonly (keyof T & string)[] {
  return Object.keys(fields) as (keyof T & string)[];
}

/** Names of all columns of a table, in the order in which `select()` returns them. */
export function columnsOf<T extends SQLiteTable>(table: T): readonly (keyof T['$inferSelect'] & string)[] {
  return Object.keys(getTableColumns(table));
}
