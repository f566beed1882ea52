import { headers } from 'next/headers';
import type { ReactElement, ReactNode } from 'react';
import { FIRST_NAMESPACES, namespacesQuery } from '@/components/shell/queries/namespace-lists.ts';
import { namespaceOfPath } from '@/components/shell/paths.ts';
import { levelSelection, levelsTo } from '@/components/entries/tree/tree-levels.ts';
import { failureOf, startPrefetch } from '@/app/_server/prefetch.tsx';
import { TreeLayout } from '@/components/entries/tree/tree-layout.tsx';

/** Layout of the configuration, with the tree of namespaces beside the page. */
export default async function ConfigLayout({ children }: { readonly children: ReactNode }): Promise<ReactElement> {
  const { api, queries, hydrate } = await startPrefetch();
  const readTree = async (): Promise<void> => {
    if (!(await queries.query(namespacesQuery(api, FIRST_NAMESPACES))).data.hasMore) return;
    const [address = ''] = ((await headers()).get('x-confman-path') ?? '').split('?');
    await Promise.all(levelsTo(namespaceOfPath(address)).map(async (path) => queries.query(namespacesQuery(api, levelSelection(path)))));
  };
  // Failures are ignored here, because the tree itself shows that it is still waiting.
  await failureOf(readTree());
  return hydrate(<TreeLayout>{children}</TreeLayout>);
}
