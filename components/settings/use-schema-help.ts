'use client';

import { useQueries } from '@tanstack/react-query';
import type { EntryType } from '../../lib/contract/model.ts';
import { matchesEntry } from '../../lib/contract/coverage.ts';
import { byStage } from '../../lib/contract/stages.ts';
import { currentEntries } from '../entries/queries/change.ts';
import { parseList } from '../../lib/kernel/parse-list.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { useFirstNamesBelow, useNamesAt } from '../shell/queries/use-namespace-names.ts';
import { keys } from '../shell/queries/keys.ts';
import { FOR_INPUT } from '../shell/queries/depends-on.ts';

const NAMESPACES_MAX = 12;
const SUGGESTIONS_MAX = 500;

export interface SchemaHelp {
  /** Keys of the last environment. */
  readonly suggestions: readonly string[];
  /** Returns the types of the entries that a list of patterns matches. */
  readonly typesOf: (patterns: string) => readonly EntryType[];
  /** Returns the parsed value of a key, from the last environment that has it. */
  readonly dataOf: (key: string) => Promise<unknown>;
}

/** What the entries below a path offer for writing their schemas. */
export function useSchemaHelp(path: string): SchemaHelp {
  const { api } = useConsole();
  const names = [...new Set([...(useNamesAt(path) ?? []), ...(useFirstNamesBelow(path || null) ?? [])])]
    .toSorted(byStage)
    .slice(-NAMESPACES_MAX);
  const lists = useQueries({
    queries: names.map((namespace) => ({
      queryKey: keys.keySuggestions(namespace),
      meta: FOR_INPUT,
      queryFn: async ({ signal }: { readonly signal: AbortSignal }) =>
        api.client.config.list(namespace, { values: false, limit: SUGGESTIONS_MAX, signal }).page(),
    })),
  }).map(({ data }) => data?.data.items ?? []);
  const typesOf = (text: string): readonly EntryType[] => {
    const patterns = parseList(text);
    const matching = lists.flat().filter(({ namespace, key }) => patterns.some((pattern) => matchesEntry(pattern, path, namespace, key)));
    return [...new Set(matching.map(({ type }) => type))].toSorted();
  };
  const dataOf = async (key: string): Promise<unknown> => {
    const entries = await currentEntries(
      api,
      names.map((namespace) => ({ namespace, key })),
    );
    const entry = entries.filter((each) => each !== null).findLast((each) => each.restricted !== true);
    if (entry === undefined) throw new Error(`There is no key ${key} here to derive a schema from`);
    const { type, value = '' } = entry;
    if (type === 'text') return value;
    return (type === 'yaml' ? (await import('yaml')).parse(value, { merge: true }) : JSON.parse(value)) as unknown;
  };
  return { suggestions: lists.at(-1)?.map(({ key }) => key) ?? [], typesOf, dataOf };
}
