import { queryOptions } from '@tanstack/react-query';
import type { Entry } from '../../lib/contract/model.ts';
import { keys } from '../shell/queries/keys.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { fullClient } from '../../lib/client/create-client.ts';
import { dependsOn } from '../shell/queries/depends-on.ts';

const PAGE_SIZE = 200;
const PAGES_MAX = 5;

/** Splits typed text into words, in lower case. */
export function wordsOf(searchText: string): readonly string[] {
  return searchText
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== '');
}

/** Whether all words occur in the entry's namespace and key: `prod pool` finds `db/pool` in `shop/prod`. */
export function matchesName({ namespace, key }: Pick<Entry, 'namespace' | 'key'>, words: readonly string[]): boolean {
  const name = `${namespace} ${key}`.toLowerCase();
  return words.every((word) => name.includes(word));
}

/** Ranks how well a key matches. The order is: the whole key, the start of a segment, any other place, and only the namespace. */
export function matchRank(key: string, words: readonly string[]): number {
  const name = key.toLowerCase();
  const [last = ''] = words.slice(-1);
  if (name === last) return 0;
  if (`/${name}`.endsWith(`/${last}`)) return 1;
  if (`/${name}`.includes(`/${last}`)) return 2;
  return words.some((word) => name.includes(word)) ? 3 : 4;
}

/** Chooses the word to search for. Words that occur in no namespace's name are preferred, and among them the longest. */
export function searchedWord(words: readonly string[], namespaces: readonly string[]): string {
  const names = namespaces.map((name) => name.toLowerCase());
  const [first = ''] = words.toSorted((a, b) => {
    const [inA, inB] = [a, b].map((word) => names.some((name) => name.includes(word)));
    return Number(inA) - Number(inB) || b.length - a.length;
  });
  return first;
}

/**
 * Query for entries by their names, the best matches first.
 *
 * @param namespaces known namespaces, which help to choose the word to search for
 */
export function findQuery(api: ConsoleApi, searchText: string, namespaces: readonly string[], count: number) {
  const words = wordsOf(searchText);
  return queryOptions({
    queryKey: keys.find(searchText, count),
    meta: dependsOn<readonly Entry[]>(({ action, namespace, key }, found) =>
      action === 'namespace.deleted'
        ? (found?.some((entry) => entry.namespace === namespace) ?? true)
        : action.startsWith('config.') && key !== null && matchesName({ namespace, key }, words),
    ),
    queryFn: async ({ signal }): Promise<readonly Entry[]> => {
      const options = { ...api.options(), values: false, limit: PAGE_SIZE, signal };
      const found: Entry[] = [];
      let cursor: string | undefined;
      for (let page = 0; page < PAGES_MAX; page += 1) {
        const { data } = await fullClient(api.client)
          .search({ ...options, search: searchedWord(words, namespaces), in: ['key'], cursor })
          .page();
        found.push(...data.items.filter((entry) => matchesName(entry, words)));
        if (found.length >= count * 4 || data.nextCursor === null) break;
        cursor = data.nextCursor;
      }
      return found.toSorted((a, b) => matchRank(a.key, words) - matchRank(b.key, words)).slice(0, count);
    },
  });
}
