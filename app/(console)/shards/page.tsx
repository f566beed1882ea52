import { dehydrate } from '@tanstack/react-query';
import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { namespaceError } from '@/lib/contract/names.ts';
import { moveTimesQuery, registryQuery } from '@/components/shards/queries.ts';
import { placementQuery } from '@/components/shell/queries/placement.ts';
import { Hydrate } from '@/components/shell/queries/hydrate.tsx';
import { failureOf, createRenderQueryClient } from '@/app/_server/prefetch.ts';
import { serverApi } from '@/app/_server/server-api.ts';
import { ShardsPage } from '@/components/shards/shards-page.tsx';

export const metadata: Metadata = { title: 'Shards' };

interface Props {
  readonly searchParams: Promise<Record<string, string | string[] | undefined>>;
}

export default async function Page({ searchParams }: Props): Promise<ReactElement> {
  const { namespace } = await searchParams;
  const requestedNamespace = typeof namespace === 'string' && namespaceError(namespace) === null ? namespace : null;
  const api = await serverApi();
  const queries = createRenderQueryClient();
  const [failure] = await Promise.all([
    failureOf(queries.query(registryQuery(api))),
    // If one page of the audit log is not enough, the browser reads the events instead.
    queries.query(moveTimesQuery(api, 1)).catch(() => null),
    ...(requestedNamespace === null ? [] : [failureOf(queries.query(placementQuery(api, requestedNamespace)))]),
  ]);
  return (
    <Hydrate state={dehydrate(queries)} dropped={api.dropped}>
      <ShardsPage failure={failure} />
    </Hydrate>
  );
}
