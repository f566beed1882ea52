/** Checks that the separate lists of a view's layers have missed no key. Pure. */
import type { Entry } from '../../contract/model.ts';
import { parseToken } from '../../contract/token.ts';
import { layerOf } from './merge.ts';
import type { Snapshot } from './state.ts';

/** By key, the namespace that a node has resolved it from. */
export type Origins = ReadonlyMap<string, string>;

const rankOf = (layers: readonly Snapshot[], namespace: string | undefined): number =>
  layers.findIndex((layer) => layer.namespace === namespace);

/** Whether all layers were read at the same position of one log. */
export function isOneState(layers: readonly Snapshot[]): boolean {
  const [token = null, ...others] = new Set(layers.map((layer) => layer.token));
  return token !== null && others.length === 0 && parseToken(token).length === 1;
}

/** Whether each key comes from its origin, or from a layer above it. */
export function hasOrigins(layers: readonly Snapshot[], origins: Origins): boolean {
  return [...origins].every(([key, origin]) => rankOf(layers, layerOf(layers, key)?.namespace) >= rankOf(layers, origin));
}

/**
 * The keys that all checks so far have found, each with its lowest origin. That only shrinks, so new keys cannot keep a list from passing.
 *
 * @param items the entries of all layers, of which later ones win
 */
export function lowestOrigins(layers: readonly Snapshot[], items: readonly Entry[], before: Origins | undefined): Origins {
  const now = new Map(items.map(({ key, namespace }) => [key, namespace]));
  const lowest = new Map<string, string>();
  for (const [key, was] of before ?? now) {
    const is = now.get(key);
    if (is !== undefined) lowest.set(key, rankOf(layers, is) < rankOf(layers, was) ? is : was);
  }
  return lowest;
}
