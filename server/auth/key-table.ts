/**
 * Looks API keys up in the replicated table. Results are cached until the replica has applied a command that may have changed the table.
 */
import { LRUCache } from 'lru-cache';
import { FIRST_KEY_ID } from '../../lib/contract/names.ts';
import type { LogPosition } from '../../lib/contract/model.ts';
import type { Engine } from '../engine/types.ts';
import type { ApiKeyRow } from '../state/types.ts';

const GROUP = 'default';
const CACHED_MAX = 10_000;

export interface KeyLookup {
  readonly row: ApiKeyRow | null;
  /** Position of the state that was read. The result still holds. */
  readonly applied: LogPosition;
}

export class KeyTable {
  readonly #engine: Engine;
  readonly #cache = new LRUCache<string, KeyLookup>({ maxSize: CACHED_MAX, sizeCalculation: () => 1 });
  #cacheIndex = -1;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /** @throws ReplicaUnavailableError when this node has no readable state */
  bySecretHash(secretHash: string): KeyLookup {
    return this.#lookUp(secretHash, () => this.#engine.read(GROUP, { type: 'keyBySecretHash', secretHash }));
  }

  /** @throws ReplicaUnavailableError when this node has no readable state */
  byId(id: string): KeyLookup {
    return this.#lookUp(`id:${id}`, () => this.#engine.read(GROUP, { type: 'keyById', id }));
  }

  /**
   * Looks up the cluster's first key. Until a node has applied it, the node cannot tell a wrong key from a right one.
   *
   * @throws ReplicaUnavailableError when this node has no readable state
   */
  first(): KeyLookup {
    return this.byId(FIRST_KEY_ID);
  }

  #lookUp(cacheKey: string, read: () => { readonly data: ApiKeyRow | null; readonly applied: LogPosition }): KeyLookup {
    const { commonIndex, condition } = this.#engine.view(GROUP);
    if (commonIndex !== this.#cacheIndex || condition !== 'ok') {
      this.#cache.clear();
      this.#cacheIndex = commonIndex;
    }
    const cached = this.#cache.get(cacheKey);
    if (cached !== undefined) return cached;
    const { data, applied } = read();
    const lookup: KeyLookup = { row: data, applied };
    if (applied.index >= this.#cacheIndex) this.#cache.set(cacheKey, lookup);
    return lookup;
  }
}
