/** Facts about the state that a transaction sees. They are read first, so that they apply to everything that is read after them. */
import type { LogPosition } from '../../../lib/contract/model.ts';
import { must } from '../../../lib/kernel/assert.ts';
import type { Ownership } from '../../shards/ownership.ts';
import type { Connection } from '../database.ts';
import { DirectSelect, namesOf } from '../direct-statements.ts';
import { meta } from '../schema.ts';
import { type DeletionRow, Deletions, NO_DELETIONS } from '../entries/deletions.ts';
import type { OwnedRanges } from '../shards/read/owned-ranges.ts';
import { asc } from 'drizzle-orm';
import { deletions } from '../entries/schema.ts';

export interface ReadPoint {
  readonly applied: LogPosition;
  /** Greatest log index of an expired audit event. */
  readonly auditFloorIndex: number;
  /** First index whose state can be rebuilt from the retained revisions. */
  readonly historyFloorIndex: number;
  /** Index at which the group's set of namespaces last changed; 0 if it never did. */
  readonly ownershipIndex: number;
  /** The rules epoch, and the latest one with restricted values (`meta.guard`, `meta.readGuard`). */
  readonly guard: number;
  readonly readGuard: number;
  /** Number that every entry's last change has at least; 0 below command level 3. */
  readonly changeFloor: number;
  /** Namespaces that the group owns. */
  readonly ownership: Ownership;
  /** Unfinished deletions of namespaces. */
  readonly deletions: Deletions;
}

export function prepareReadPoint({ sqlite, db }: Connection, ownedRanges: OwnedRanges, deletionsCache: DeletionsCache): () => ReadPoint {
  const fields = {
    term: meta.appliedTerm,
    index: meta.appliedIndex,
    auditFloorIndex: meta.auditFloorIndex,
    historyFloorIndex: meta.historyFloorIndex,
    ownershipIndex: meta.ownershipIndex,
    guard: meta.guard,
    readGuard: meta.readGuard,
    changeFloor: meta.changeFloor,
    deletionsIndex: meta.deletionsIndex,
  };
  const select = new DirectSelect(sqlite, db.select(fields).from(meta), namesOf(fields));
  return () => {
    const row = must(select.get({}), 'a state has its meta row');
    const { term, index, auditFloorIndex, historyFloorIndex, ownershipIndex, guard, readGuard, changeFloor } = row;
    return {
      applied: { term, index },
      auditFloorIndex,
      historyFloorIndex,
      ownershipIndex,
      guard,
      readGuard,
      changeFloor,
      ownership: ownedRanges.at(ownershipIndex),
      deletions: deletionsCache.at(row.deletionsIndex),
    };
  };
}

/** Caches the unfinished deletions. They are valid while the index of their last change stays the same. */
export class DeletionsCache {
  readonly #readRows: () => readonly DeletionRow[];
  #index = 0;
  #deletions = NO_DELETIONS;

  constructor({ db }: Connection) {
    const select = db.select().from(deletions).orderBy(asc(deletions.id)).prepare();
    this.#readRows = () => select.all();
  }

  /** The deletions at this index. To be called within the transaction that has read the index. */
  at(deletionsIndex: number): Deletions {
    if (deletionsIndex !== this.#index) {
      this.#deletions = deletionsIndex === 0 ? NO_DELETIONS : new Deletions(this.#readRows());
      this.#index = deletionsIndex;
    }
    return this.#deletions;
  }
}
