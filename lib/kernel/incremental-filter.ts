/**
 * Returns a filter for a list that arrives in pages. If the list has only grown since the last call, it tests just the new items, and
 * returns the same array as before if none of them matches.
 */
export function incrementalFilter<Item>(matches: (item: Item) => boolean): (items: readonly Item[]) => readonly Item[] {
  let testedItems: readonly Item[] = [];
  let matchingItems: readonly Item[] = [];
  return (items) => {
    if (testedItems.some((item, at) => item !== items[at])) [testedItems, matchingItems] = [[], []];
    const added = items.slice(testedItems.length).filter(matches);
    testedItems = items;
    if (added.length > 0) matchingItems = matchingItems.concat(added);
    return matchingItems;
  };
}
