/** Prepares the two kinds of statement that most tables need: by the value of a column, and page by page. */
import { type Column, type Placeholder, type SQL, asc, eq, gt, sql } from 'drizzle-orm';

interface Preparable<S> {
  prepare(): S;
}

interface Pageable<S> {
  where(condition: SQL): { orderBy(order: SQL): { limit(rows: number | Placeholder): Preparable<S> } };
}

/** Prepares a query or a deletion of the rows whose column equals the placeholder `name`. */
export function prepareBy<S>(query: { where(condition: SQL): Preparable<S> }, column: Column, name: string): S {
  return query.where(eq(column, sql.placeholder(name))).prepare();
}

/** Prepares a query of the rows whose column is above the placeholder `after`, in ascending order. */
export function prepareAfter<S>(query: Pageable<S>, column: Column, rows: number | Placeholder = sql.placeholder('rows')): S {
  return query
    .where(gt(column, sql.placeholder('after')))
    .orderBy(asc(column))
    .limit(rows)
    .prepare();
}
