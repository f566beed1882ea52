/**
 * Unfinished deletions of large namespaces, whose entries get their own deletions one batch at a time. Readers and writers already see all
 * of them as deleted. An entry belongs to the deletion if its last change came before it, by the numbers of changes.
 */
import type { deletions } from './schema.ts';

export type DeletionRow = typeof deletions.$inferSelect;

const NO_ROWS: readonly DeletionRow[] = [];

export class Deletions {
  /** Deletions in the order of the log. */
  readonly rows: readonly DeletionRow[];
  readonly #byNamespace = new Map<string, DeletionRow[]>();

  constructor(rows: readonly DeletionRow[]) {
    this.rows = rows;
    for (const row of rows) {
      const known = this.#byNamespace.get(row.namespace);
      if (known === undefined) this.#byNamespace.set(row.namespace, [row]);
      else known.push(row);
    }
  }

  /** Deletions of a namespace, oldest first. There are several if it was created and deleted again before the first one was finished. */
  of(namespace: string): readonly DeletionRow[] {
    return this.#byNamespace.get(namespace) ?? NO_ROWS;
  }

  /** The deletion that a live row of `entries` has yet to get; null if the entry is really live. */
  pendingFor(namespace: string, lastChange: number | null): DeletionRow | null {
    return this.of(namespace).find(({ change }) => change > (lastChange ?? 0)) ?? null;
  }

  /** Number below which live rows of `entries` count as deleted, as of an index or, for null, now; 0 if none do. */
  floorOf(namespace: string, asOf: number | null): number {
    return this.of(namespace).findLast(({ positionIndex }) => asOf === null || positionIndex <= asOf)?.change ?? 0;
  }
}

export const NO_DELETIONS = new Deletions([]);
