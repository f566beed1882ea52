/** Which namespaces the group owns in the state that is read. */
import { asc } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import type { Ownership } from '../../../shards/ownership.ts';
import { ownershipOf, recordOf } from '../move-rows.ts';
import { moves } from '../schema.ts';
import type { QueryResult, Query, QueryName } from '../../types.ts';

/** Caches the set of namespaces that the group owns. It is valid while the index of its last change stays the same. */
export class OwnedRanges {
  readonly #group: string;
  readonly #readRows: () => readonly (typeof moves.$inferSelect)[];
  #index: number;
  #ownership: Ownership;

  constructor(db: BetterSQLite3Database, group: string) {
    const select = db.select().from(moves).orderBy(asc(moves.id)).prepare();
    this.#group = group;
    this.#readRows = () => select.all();
    // The cache starts without any decision, which is right for index 0.
    this.#index = 0;
    this.#ownership = ownershipOf(group, []);
  }

  /** The set at this index. To be called within the transaction that has read the index. */
  at(ownershipIndex: number): Ownership {
    if (ownershipIndex !== this.#index) {
      this.#ownership = ownershipOf(this.#group, this.#readRows());
      this.#index = ownershipIndex;
    }
    return this.#ownership;
  }

  /** The cached set for this index; null if it has to be read in a transaction. */
  cached(ownershipIndex: number): Ownership | null {
    return ownershipIndex === this.#index ? this.#ownership : null;
  }

  /** The group's records of moves, oldest first. */
  records(): QueryResult<'moves'> {
    return this.#readRows().map(recordOf);
  }
}

/** Queries about exactly one namespace. */
type NamespaceQuery = { [N in QueryName]: Query<N> extends { readonly namespace: string } ? N : never }[QueryName];

/** Empty results for queries on a namespace that the group does not own. No conclusion may be drawn from them. */
const EMPTY_RESULTS: { readonly [N in QueryName]?: QueryResult<N> } & Readonly<Record<NamespaceQuery, unknown>> = {
  entry: null,
  entryType: null,
  revision: null,
  history: { rows: [], more: false, oldestKept: null },
  namespace: null,
  entries: { rows: [], more: false, asOfGone: false, namespaceExists: false },
  deleted: { rows: [], next: null, asOfGone: false, namespaceExists: false },
  prints: { rows: [], more: false, asOfGone: false, namespaceExists: false },
  lastDeletions: [],
  indexAt: 0,
  keysAt: [],
  shortValues: { rows: [], current: [] },
  secretCandidates: [],
  rolloutAttempt: null,
  descriptionHistory: [],
  changeRequest: null,
  changeRequests: { rows: [], more: false },
  entryHeads: [],
  newNamespace: null,
  recentUndo: false,
  stops: { rows: [], more: false },
  rollout: null,
  purgeFacts: null,
};

/**
 * Result of a query on one namespace that the group does not own.
 *
 * @returns undefined for every other query
 */
export function movedResult<N extends QueryName>(query: Query<N>, ownership: Ownership): QueryResult<N> | undefined {
  const empty = EMPTY_RESULTS[query.type] as QueryResult<N> | undefined;
  if (empty === undefined || !('namespace' in query) || typeof query.namespace !== 'string') return undefined;
  return ownership.owns(query.namespace) ? undefined : empty;
}
