'use client';

import { useInfiniteQuery } from '@tanstack/react-query';
import { useMemo } from 'react';
import { namespacesQuery } from './namespaces.ts';
import { useConsole } from '../console-provider.tsx';

/** Returns all namespaces that the user may read; undefined until the tree has loaded all of them. */
export function useNamespaceNames(): readonly string[] | undefined {
  const { api } = useConsole();
  const { data, hasNextPage } = useInfiniteQuery(namespacesQuery(api));
  return useMemo(
    () => (data === undefined || hasNextPage ? undefined : data.pages.flatMap((page) => page.data.items.map(({ namespace }) => namespace))),
    [data, hasNextPage],
  );
}
