'use client';

import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useDeferredValue, useMemo } from 'react';
import { byPath, nameFilter } from '../../../lib/contract/name-order.ts';
import { isNamespace } from '../../../lib/contract/names.ts';
import { serviceOf } from '../../../lib/contract/stages.ts';
import { FIRST_NAMESPACES, type Listed, type Selection, namespacesQuery, selectionAt } from './namespace-lists.ts';
import { useConsole } from '../console-provider.tsx';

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

/** Returns names that a mistyped one may stand for: its siblings, those that contain it, and all of a small installation. */
export function useSuggestedNames(typed: string): readonly string[] {
  const siblings = useNamesAt(serviceOf(typed)) ?? [];
  const first = useNames(FIRST_NAMESPACES) ?? [];
  return [...new Set([...siblings, ...useMatchingNamespaces(typed).items.map(({ namespace }) => namespace), ...first])];
}

interface Matches extends Listed {
  /** Whether `items` is only what earlier responses had. */
  readonly isPending: boolean;
  readonly isError: boolean;
}

/** Returns the first namespaces that contain the words of a text. A small installation needs no request for that. */
export function useMatchingNamespaces(text: string, count = NAMES_MAX): Matches {
  const { api } = useConsole();
  const search = useDeferredValue(text.trim());
  const first = useQuery(namespacesQuery(api, FIRST_NAMESPACES));
  const enabled = search !== '' && first.data?.data.hasMore === true;
  const found = useQuery({ ...namespacesQuery(api, { search, count }), enabled, placeholderData: keepPreviousData });
  const { data, isPending, isPlaceholderData, isError } = enabled ? found : first;
  const items = useMemo(() => {
    const matches = nameFilter(search);
    return (data?.data.items ?? []).filter(({ namespace }) => matches(namespace)).toSorted((a, b) => byPath(a.namespace, b.namespace));
  }, [data, search]);
  return { items, hasMore: data?.data.hasMore === true, isPending: isPending || isPlaceholderData, isError };
}
