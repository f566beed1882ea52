/**
 * Returns a filter for a list that arrives in pages. If the list has only grown since the last call, it tests just the new items, and
 * returns the same array as before if none of them matches.
 */
export function incrementalFilter<Item>(matches: (item: Item) => boolean): (items: readonly Item[]) => readonly Item[] {
  let seen: readonly Item[] = [];
  let found: readonly Item[] = [];
  return (items) => {
    if (seen.some((item, at) => item !== items[at])) [seen, found] = [[], []];
    const added = items.slice(seen.length).filter(matches);
    seen = items;
    if (added.length > 0) found = found.concat(added);
    return found;
  };
}
