import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { namespaceError } from '@/lib/contract/names.ts';
import { moveTimesQuery, registryQuery } from '@/components/shards/queries.ts';
import { placementQuery } from '@/components/shell/queries/placement.ts';
import { failureOf, startPrefetch } from '@/app/_server/prefetch.tsx';
import { ShardsPage } from '@/components/shards/shards-page.tsx';

export const metadata: Metadata = { title: 'Shards' };

interface Props {
  readonly searchParams: Promise<Record<string, string | string[] | undefined>>;
}

export default async function Page({ searchParams }: Props): Promise<ReactElement> {
  const { namespace } = await searchParams;
  const requestedNamespace = typeof namespace === 'string' && namespaceError(namespace) === null ? namespace : null;
  const { api, queries, hydrate } = await startPrefetch();
  const [failure] = await Promise.all([
    failureOf(queries.query(registryQuery(api))),
    // If one page of the audit log is not enough, the browser reads the events instead.
    queries.query(moveTimesQuery(api, 1)).catch(() => null),
    ...(requestedNamespace === null ? [] : [failureOf(queries.query(placementQuery(api, requestedNamespace)))]),
  ]);
  return hydrate(<ShardsPage failure={failure} />);
}
