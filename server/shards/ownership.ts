/** Decides which namespaces a group owns, by its records of moves in the order of its log. */
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import type { MoveRecord } from './import.ts';
import { covers } from './range.ts';
import type { ShardRange } from './types.ts';

/** The part of a move's record that decides which namespaces the group owns. */
export interface Decision {
  readonly state: MoveRecord['state'];
  readonly range: ShardRange;
  /** Log index at which the state was decided. */
  readonly index: number;
}

/** Whether a state gives the group its range or takes it away; null if it changes nothing. */
function effectOf(state: MoveRecord['state']): 'kept' | 'gone' | null {
  switch (state) {
    case 'fenced':
    case 'released':
    case 'forgotten':
      return 'gone';
    case 'owned':
      return 'kept';
    case 'lifted':
    case 'importing':
    case 'voided':
    case 'dropped':
      return null;
  }
}

/** Whether a group owns a namespace, and since when. */
export interface NamespaceOwnership {
  readonly owned: boolean;
  /** Log index of the decision; 0 if there never was one. */
  readonly since: number;
}

/** Maximum number of namespaces whose ownership is cached. Beyond that the cache is cleared. */
const CACHED_MAX = 10_000;

export class Ownership {
  readonly #decisions: readonly { readonly owned: boolean; readonly range: ShardRange; readonly index: number }[];
  readonly #defaultOwnership: NamespaceOwnership;
  readonly #partition: (namespace: string) => number;
  readonly #cache = new Map<string, NamespaceOwnership>();

  constructor(group: string, decisions: readonly Decision[], partition: (namespace: string) => number) {
    this.#defaultOwnership = { owned: group === DEFAULT_GROUP, since: 0 };
    this.#partition = partition;
    this.#decisions = decisions
      .flatMap(({ state, range, index }) => {
        const effect = effectOf(state);
        return effect === null ? [] : [{ owned: effect === 'kept', range, index }];
      })
      .toSorted((a, b) => b.index - a.index);
  }

  of(namespace: string): NamespaceOwnership {
    if (this.#decisions.length === 0) return this.#defaultOwnership;
    const cached = this.#cache.get(namespace);
    if (cached !== undefined) return cached;
    const partition = lazy(() => this.#partition(namespace));
    const last = this.#decisions.find(({ range }) => covers(range, namespace, partition));
    const found: NamespaceOwnership = last === undefined ? this.#defaultOwnership : { owned: last.owned, since: last.index };
    if (this.#cache.size >= CACHED_MAX) this.#cache.clear();
    this.#cache.set(namespace, found);
    return found;
  }

  owns(namespace: string): boolean {
    return this.of(namespace).owned;
  }

  /** Whether the group's set of namespaces has changed since an index. If so, its state as of that index cannot be queried. */
  hasChangedSince(index: number): boolean {
    const [last] = this.#decisions;
    return last !== undefined && last.index > index;
  }
}

function lazy(work: () => number): () => number {
  let cached: number | null = null;
  return () => {
    cached ??= work();
    return cached;
  };
}
