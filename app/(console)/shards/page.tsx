import { dehydrate } from '@tanstack/react-query';
import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { namespaceError } from '@/lib/contract/names.ts';
import { moveTimesQuery, registryQuery } from '@/components/shards/queries.ts';
import { placementQuery } from '@/components/shell/queries/placement.ts';
import { Hydrate } from '@/components/shell/queries/hydrate.tsx';
import { failureOf, renderQueries } from '@/app/_server/prefetch.ts';
import { serverApi } from '@/app/_server/server-api.ts';
import { ShardsPage } from '@/components/shards/shards-page.tsx';

export const metadata: Metadata = { title: 'Shards' };

interface Props {
  readonly searchParams: Promise<Record<string, string | string[] | undefined>>;
}

export default async function Page({ searchParams }: Props): Promise<ReactElement> {
  const { namespace } = await searchParams;
  const requested = typeof namespace === 'string' && namespaceError(namespace) === null ? namespace : null;
  const api = await serverApi();
  const queries = renderQueries();
  const [failure] = await Promise.all([
    failureOf(queries.query(registryQuery(api))),
    failureOf(queries.query(moveTimesQuery(api))),
    ...(requested === null ? [] : [failureOf(queries.query(placementQuery(api, requested)))]),
  ]);
  return (
    <Hydrate state={dehydrate(queries)} dropped={api.dropped}>
      <ShardsPage failure={failure} />
    </Hydrate>
  );
}
