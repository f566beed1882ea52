import { infiniteQueryOptions, queryOptions } from '@tanstack/react-query';
import type { Answer } from '../../../lib/client/types.ts';
import type { Entry } from '../../../lib/contract/model.ts';
import { previewOf } from '../../../lib/contract/preview.ts';
import type { EntryList } from '../../../lib/contract/schemas/entries.ts';
import { keys } from '../../shell/queries/keys.ts';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';
import { changesEntries, dependsOnValues } from '../../shell/queries/depends-on.ts';
import { dependsOnEntry, readChanged } from './changed-entries.ts';
import { type EntryPages, withEntry } from './patch-entries.ts';

/**
 * Size of the first page. It fills about one screen, because it is part of the page that the server renders. Later pages are as large as
 * the API allows.
 */
const FIRST_PAGE_SIZE = 100;
const PAGE_SIZE = 1000;

/** An entry in a list, which shows one line of each value. A `truncated` value must never be written back. */
export type ListedEntry = Entry & { readonly truncated?: true; readonly inherited?: true };

/** Shortens the value of an entry for a list. */
export function toListedEntry(entry: Entry): ListedEntry {
  const value = entry.value && previewOf(entry.value);
  return value === entry.value ? entry : { ...entry, value, truncated: true };
}

/** Query for the entries of a namespace with the beginning of each value. All pages show the same state. */
export function entriesQuery(api: ConsoleApi, namespace: string) {
  return infiniteQueryOptions({
    queryKey: keys.entries(namespace),
    meta: dependsOnValues<EntryPages>(
      () => [namespace],
      (change) => changesEntries(change, [namespace]),
      async (changes, list) => {
        // A short list is as cheap to read as a single key.
        const found = list.pages.length < 2 ? null : await readChanged(api, namespace, changes);
        return (
          found?.reduce<EntryPages | null>(
            (pages, { key, entry }) => pages && withEntry(pages, key, entry && toListedEntry(entry)),
            list,
          ) ?? null
        );
      },
    ),
    initialPageParam: undefined as string | undefined,
    queryFn: async ({ pageParam, signal }): Promise<Answer<EntryList>> => {
      const { data, meta } = await api.client.config
        .list(namespace, {
          ...api.options(),
          values: true,
          limit: pageParam === undefined ? FIRST_PAGE_SIZE : PAGE_SIZE,
          cursor: pageParam,
          signal,
        })
        .page();
      return { data: { ...data, items: data.items.map(toListedEntry) }, meta };
    },
    getNextPageParam: (last: Answer<EntryList>) => last.data.nextCursor ?? undefined,
  });
}

/** Query for one entry with its value. */
export function entryQuery(api: ConsoleApi, namespace: string, key: string) {
  return queryOptions({
    queryKey: keys.entry(namespace, key),
    meta: dependsOnEntry(namespace, key),
    queryFn: ({ signal }) => api.client.config.get(namespace, key, { ...api.options(), signal }),
  });
}
