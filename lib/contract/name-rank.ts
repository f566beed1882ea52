/** Which of the names that a search finds is most likely meant. */
import { byPath } from './name-order.ts';
import { walkItems } from './name-walk.ts';
import { serviceOf } from './stages.ts';

/**
 * Returns the rank of a name; the lowest comes first. The order is: the very name, the most words as whole segments, and recent services.
 * Without a search, all names have one rank.
 *
 * @param recent services, the latest first
 */
export function nameRank(search: string, recent: readonly string[] = []): (name: string) => number {
  const text = search.trim().toLowerCase();
  const segments = Array.from(new Set(text.match(/[^\s/]+/g)), (word) => `/${word}/`);
  return (name) => {
    if (text === '' || name.toLowerCase() === text) return 0;
    const path = `/${name.toLowerCase()}/`;
    const partial = segments.filter((segment) => !path.includes(segment)).length;
    const age = recent.findIndex((service) => service === name || service === serviceOf(name));
    return 1 + partial * (recent.length + 1) + (age === -1 ? recent.length : age);
  };
}

/** Orders names by `nameRank`, and those of one rank naturally. */
export function byRelevance(search: string, recent: readonly string[] = []): (a: string, b: string) => number {
  const rankOf = nameRank(search, recent);
  return (a, b) => rankOf(a) - rankOf(b) || byPath(a, b);
}

/** Returns up to `count` items that follow `after` in the order of `byRelevance`, without sorting the others. */
export function mostRelevant<T extends { readonly namespace: string }>(
  items: readonly T[],
  search: string,
  after: string | null,
  count: number,
): readonly T[] {
  const rankOf = nameRank(search);
  const start = after === null ? -1 : rankOf(after);
  const ranks = items.map(({ namespace }) => rankOf(namespace));
  const found: T[] = [];
  for (const rank of [...new Set(ranks)].toSorted((a, b) => a - b)) {
    if (rank < start || found.length >= count) continue;
    const ofRank = items.filter((_, at) => ranks[at] === rank);
    found.push(...walkItems(ofRank, {}, rank === start ? after : null, count - found.length));
  }
  return found;
}
