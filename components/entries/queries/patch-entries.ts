import type { InfiniteData } from '@tanstack/react-query';
import type { Answer } from '../../../lib/client/types.ts';
import { compareKeys } from '../../../lib/contract/key-order.ts';
import type { Entry } from '../../../lib/contract/model.ts';
import type { EntryList } from '../../../lib/contract/schemas/entries.ts';
import { partitionPoint } from '../../../lib/kernel/partition-point.ts';

export type EntryPages = InfiniteData<Answer<EntryList>, string | undefined>;

/**
 * Updates one key in a list after it was changed, created or deleted. A later revision in the list is kept. All pages show one state, so a
 * key beyond the loaded pages cannot be inserted.
 *
 * @param entry the entry as it was read; null if it no longer exists
 * @returns the new list; null if the list has to be read again
 */
export function withEntry(list: EntryPages, key: string, entry: Entry | null): EntryPages | null {
  const at = list.pages.findIndex(({ data }) => {
    const last = data.items.at(-1);
    return last !== undefined && compareKeys(key, last.key) <= 0;
  });
  const pageIndex = at === -1 ? list.pages.length - 1 : at;
  const page = list.pages[pageIndex];
  if (page === undefined || (at === -1 && page.data.nextCursor !== null)) return null;
  const { items } = page.data;
  const index = partitionPoint(items, (item) => compareKeys(item.key, key) < 0);
  const cachedEntry = items[index]?.key === key ? items[index] : undefined;
  if (cachedEntry === undefined && entry === null) return list;
  if (cachedEntry !== undefined && entry !== null && cachedEntry.revision >= entry.revision) return list;
  const next = items.toSpliced(index, cachedEntry === undefined ? 0 : 1, ...(entry === null ? [] : [entry]));
  return { ...list, pages: list.pages.with(pageIndex, { ...page, data: { ...page.data, items: next } }) };
}
