/** Inherited values: a consumer links sources, and its values are resolved on read from these layers. */
import { compareKeys } from './key-order.ts';

export const SOURCES_MAX = 4;
export const CONSUMERS_MAX = 500;

/**
 * In a request, the sources that a resolving client knows, or `NO_SOURCES`. In a response, the sources of the namespace; absent if it has
 * none.
 */
export const INHERITS_HEADER = 'x-confman-inherits';
const NO_SOURCES = '()';

export function formatSources(sources: readonly string[]): string {
  return sources.join() || NO_SOURCES;
}

/** An entry that wins, with the namespaces of those that it hides, the nearest first. */
export type Resolution<E> = E & { readonly overrides?: string[] | undefined };

/** Resolves layers, of which later ones win. The result is in no particular order. */
export function resolveLayers<E extends { readonly key: string; readonly namespace: string }>(
  layers: readonly Iterable<E>[],
): ReadonlyMap<string, Resolution<E>> {
  const resolved = new Map<string, Resolution<E>>();
  for (const layer of layers) {
    for (const entry of layer) {
      const hidden = resolved.get(entry.key);
      resolved.set(entry.key, hidden === undefined ? entry : { ...entry, overrides: [hidden.namespace, ...(hidden.overrides ?? [])] });
    }
  }
  return resolved;
}

/** Sorts by the UTF-8 bytes of the keys, as nodes list entries. */
export function inKeyOrder<E extends { readonly key: string }>(entries: Iterable<E>): readonly E[] {
  return [...entries].toSorted((a, b) => compareKeys(a.key, b.key));
}
