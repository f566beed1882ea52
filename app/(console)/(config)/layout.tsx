import type { ReactElement, ReactNode } from 'react';
import { policiesQuery } from '@/components/policies/queries.ts';
import { namespacesQuery } from '@/components/shell/queries/namespaces.ts';
import { failureOf, startPrefetch } from '@/app/_server/prefetch.tsx';
import { TreeLayout } from '@/components/entries/tree/tree-layout.tsx';

/** Layout of the configuration, with the tree of namespaces beside the page. */
export default async function ConfigLayout({ children }: { readonly children: ReactNode }): Promise<ReactElement> {
  const { api, queries, hydrate } = await startPrefetch();
  // Failures are ignored here, because the tree itself shows that it is still waiting.
  await Promise.all([failureOf(queries.infiniteQuery(namespacesQuery(api))), failureOf(queries.query(policiesQuery(api)))]);
  return hydrate(<TreeLayout>{children}</TreeLayout>);
}
