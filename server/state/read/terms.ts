/** Finds the term of an index in the small table of each term's first index. */
import { asc } from 'drizzle-orm';
import { partitionPoint } from '../../../lib/kernel/partition-point.ts';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import type { LogPosition } from '../../../lib/contract/model.ts';
import { must } from '../../../lib/kernel/assert.ts';
import { terms } from '../schema.ts';
import type { TermRow } from '../types.ts';

function prepareTerms(db: BetterSQLite3Database): { all(): TermRow[] } {
  return db.select({ term: terms.term, firstIndex: terms.firstIndex }).from(terms).orderBy(asc(terms.term)).prepare();
}

export function readTerms(db: BetterSQLite3Database): readonly TermRow[] {
  return prepareTerms(db).all();
}

/**
 * The terms table in memory. An applied entry never changes its term, and a new term adds a row, so the copy is valid until the applied
 * term changes.
 */
export class TermTable {
  readonly #load: () => readonly TermRow[];
  #rows: readonly TermRow[] = [];
  #applied: LogPosition = { term: -1, index: -1 };

  constructor(db: BetterSQLite3Database) {
    const select = prepareTerms(db);
    this.#load = () => select.all();
  }

  /** Applied position up to which `termAt` is valid. */
  get applied(): LogPosition {
    return this.#applied;
  }

  /** Takes over the applied position that a read has found. If its term is new, this has to happen within the read's transaction. */
  refresh(applied: LogPosition): void {
    if (applied.term !== this.#applied.term) this.#rows = this.#load();
    this.#applied = applied;
  }

  /** Term of an index up to `applied`. */
  termAt(index: number): number | 'below-floor' {
    const begun = partitionPoint(this.#rows, ({ firstIndex }) => firstIndex <= index);
    return begun === 0 ? 'below-floor' : must(this.#rows[begun - 1], 'within the table').term;
  }
}
