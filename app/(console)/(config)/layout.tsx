import { dehydrate } from '@tanstack/react-query';
import type { ReactElement, ReactNode } from 'react';
import { policiesQuery } from '@/components/policies/queries.ts';
import { namespacesQuery } from '@/components/shell/queries/namespaces.ts';
import { Hydrate } from '@/components/shell/queries/hydrate.tsx';
import { failureOf, createRenderQueryClient } from '@/app/_server/prefetch.ts';
import { serverApi } from '@/app/_server/server-api.ts';
import { TreeLayout } from '@/components/entries/tree/tree-layout.tsx';

/** Layout of the configuration, with the tree of namespaces beside the page. */
export default async function ConfigLayout({ children }: { readonly children: ReactNode }): Promise<ReactElement> {
  const api = await serverApi();
  const queries = createRenderQueryClient();
  // Failures are ignored here, because the tree itself shows that it is still waiting.
  await Promise.all([failureOf(queries.infiniteQuery(namespacesQuery(api))), failureOf(queries.query(policiesQuery(api)))]);
  return (
    <Hydrate state={dehydrate(queries)} dropped={api.dropped}>
      <TreeLayout>{children}</TreeLayout>
    </Hydrate>
  );
}
