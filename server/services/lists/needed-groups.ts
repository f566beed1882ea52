/** The groups that a request about some namespaces needs, so that the others may be down. */
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { covers } from '../../shards/range.ts';
import type { Registry } from '../../shards/registry.ts';
import type { RangePart, ShardRange } from '../../shards/types.ts';
import type { ShardMap } from '../routing/shard-map.ts';

export interface NeededGroups {
  needs(group: string): boolean;
  /** Whether a move of this range matters. `false` is certain. */
  concerns(range: ShardRange): boolean;
}

/** Everything but some groups. */
export function allGroupsBut(groups: Pick<ReadonlySet<string>, 'has'>): NeededGroups {
  return { needs: (group) => !groups.has(group), concerns: () => true };
}

/** @param namespace null for all */
export function groupsOfNamespace(map: ShardMap, namespace: string | null, subtree: boolean): NeededGroups {
  return namespace === null
    ? new GroupsOfNamespaces(map, [], [''])
    : new GroupsOfNamespaces(map, [namespace], subtree ? [`${namespace}/`] : []);
}

function mayHavePrefix({ prefix, except }: RangePart, text: string): boolean {
  const isBelow = (route: string): boolean => text.startsWith(`${route}/`);
  return !except.some(isBelow) && (prefix === null || isBelow(prefix) || prefix.startsWith(text));
}

/**
 * The groups that have, had or are about to get some namespaces, by the present registry. Earlier changes, audit events and Consul indexes
 * stay where they happened. Every namespace begins in `default`, and leaves it only by a move.
 */
export class GroupsOfNamespaces implements NeededGroups {
  readonly #map: ShardMap;
  readonly #names: readonly string[];
  readonly #prefixes: readonly string[];
  #cache: { readonly registry: Registry; readonly groups: ReadonlySet<string> } | null = null;

  /** @param prefixes texts with which the names of further namespaces start */
  constructor(map: ShardMap, names: readonly string[], prefixes: readonly string[]) {
    this.#map = map;
    this.#names = names;
    this.#prefixes = prefixes;
  }

  needs(group: string): boolean {
    if (group === DEFAULT_GROUP) return true;
    const { registry } = this.#map;
    if (this.#cache?.registry !== registry) {
      const moves = [...registry.ledger, ...registry.moves].filter(({ range }) => this.concerns(range));
      this.#cache = { registry, groups: new Set(moves.map(({ to }) => to)) };
    }
    return this.#cache.groups.has(group);
  }

  concerns(range: ShardRange): boolean {
    return (
      this.#prefixes.some((text) => range.some((part) => mayHavePrefix(part, text))) ||
      this.#names.some((name) => covers(range, name, () => this.#map.placement(name).inPartition))
    );
  }
}
