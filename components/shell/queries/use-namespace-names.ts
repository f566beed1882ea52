'use client';

import { type UseQueryResult, keepPreviousData, useQueries, useQuery } from '@tanstack/react-query';
import { useDeferredValue, useMemo } from 'react';
import type { Answer } from '../../../lib/client/types.ts';
import { nameFilter } from '../../../lib/contract/name-order.ts';
import { byRelevance, nameRank } from '../../../lib/contract/name-rank.ts';
import { isNamespace } from '../../../lib/contract/names.ts';
import { serviceOf } from '../../../lib/contract/stages.ts';
import { FIRST_NAMESPACES, type Listed, type Selection, namespacesQuery, searchSelection, selectionAt } from './namespace-lists.ts';
import { useConsole } from '../console-provider.tsx';
import { useRecentServices } from '../navigation/recent-services.ts';

const NAMES_MAX = 100;

/** @param selection null selects nothing */
function useNames(selection: Selection | null): readonly string[] | undefined {
  const enabled = selection !== null;
  const items = useQuery({ ...namespacesQuery(useConsole().api, selection ?? {}), enabled }).data?.data.items;
  return useMemo(() => (enabled ? items?.map(({ namespace }) => namespace) : []), [enabled, items]);
}

/** Returns the path if it is a namespace, and the namespaces directly below it; undefined until they are known. */
export function useNamesAt(path: string | null): readonly string[] | undefined {
  return useNames(path !== null && (path === '' || isNamespace(path)) ? selectionAt(path) : null);
}

/** Returns the first namespaces at any depth below a path; undefined until they are known. */
export function useFirstNamesBelow(path: string | null): readonly string[] | undefined {
  return useNames(path === null ? null : { prefix: `${path}/`, count: NAMES_MAX });
}

/** Returns names that a mistyped one may stand for: those that contain it, its siblings, and all of a small installation. */
export function useSuggestedNames(typed: string): readonly string[] {
  const siblings = useNamesAt(serviceOf(typed)) ?? [];
  const first = useNames(FIRST_NAMESPACES) ?? [];
  return [...new Set([...useMatchingNamespaces(typed).items.map(({ namespace }) => namespace), ...siblings, ...first])];
}

interface Matches extends Listed {
  /** The lower, the more likely a namespace or service is meant. */
  readonly rankOf: (name: string) => number;
  /** Whether `items` is only what earlier responses had. */
  readonly isPending: boolean;
  readonly isError: boolean;
}

function combineLists(lists: readonly UseQueryResult<Answer<Listed>>[]): Pick<Matches, 'items' | 'isPending'> {
  return { items: lists.flatMap(({ data }) => data?.data.items ?? []), isPending: lists.some(({ isPending }) => isPending) };
}

/** Returns the namespaces that contain the words of a text, the best matches first. A small installation needs no request for that. */
export function useMatchingNamespaces(text: string, count = NAMES_MAX): Matches {
  const { api } = useConsole();
  const search = useDeferredValue(text.trim());
  const recent = useRecentServices();
  const first = useQuery(namespacesQuery(api, FIRST_NAMESPACES));
  const enabled = search !== '' && first.data?.data.hasMore === true;
  const options = namespacesQuery(api, searchSelection(search, count));
  const found = useQuery({ ...options, enabled, placeholderData: keepPreviousData });
  const { data, isPending, isPlaceholderData, isError } = enabled ? found : first;
  const hasMore = data?.data.hasMore === true;
  // The node does not know the recent services, so their namespaces may lie beyond the limit.
  const queries = (enabled && hasMore ? recent : []).map((service) => namespacesQuery(api, selectionAt(service)));
  const ofRecent = useQueries({ queries, combine: combineLists });
  const items = useMemo(() => {
    const [matches, compare] = [nameFilter(search), byRelevance(search, recent)];
    const byName = new Map([...ofRecent.items, ...(data?.data.items ?? [])].map((item) => [item.namespace, item]));
    return [...byName.values()].filter(({ namespace }) => matches(namespace)).toSorted((a, b) => compare(a.namespace, b.namespace));
  }, [data, ofRecent.items, search, recent]);
  return { items, rankOf: nameRank(search, recent), hasMore, isPending: isPending || isPlaceholderData || ofRecent.isPending, isError };
}
