import type { Metadata } from 'next';
import { redirect } from 'next/navigation';
import type { ReactElement } from 'react';
import { prefetchNames } from '@/app/_server/prefetch-names.ts';
import { serviceOf } from '@/lib/contract/stages.ts';
import { failureOf, startPrefetch } from '@/app/_server/prefetch.tsx';
import { namespaceOfSegments, paths } from '@/components/shell/paths.ts';
import { entriesQuery } from '@/components/entries/queries/entries.ts';
import { namespaceQuery } from '@/components/shell/queries/namespaces.ts';
import { NamespacePage } from '@/components/entries/table/namespace-page.tsx';
import { RequestsBar } from '@/components/change-requests/requests-bar.tsx';
import type { EntryAddress } from '@/components/entries/entry-address.ts';
import { prefetchPolicies } from '@/components/policies/queries.ts';

export async function generateMetadata({ params }: EntryAddress): Promise<Metadata> {
  return { title: namespaceOfSegments((await params).namespace) };
}

export default async function Page({ params }: EntryAddress): Promise<ReactElement> {
  const namespace = namespaceOfSegments((await params).namespace);
  const { api, queries, hydrate } = await startPrefetch();
  const [namespaceFailure, entriesFailure] = await Promise.all([
    failureOf(queries.query(namespaceQuery(api, namespace))),
    failureOf(queries.infiniteQuery(entriesQuery(api, namespace))),
    prefetchNames(api, queries, serviceOf(namespace)),
    prefetchPolicies(queries, api, namespace),
  ]);
  if (namespaceFailure?.code === 'namespace-not-found' || namespaceFailure?.code === 'forbidden') {
    const childrenPage = api.client.namespaces.list({ ...api.options(), prefix: `${namespace}/`, limit: 1 }).page();
    if ((await failureOf(childrenPage)) === null && (await childrenPage).data.items.length > 0) redirect(paths.service(namespace));
  }
  return hydrate(
    <NamespacePage namespace={namespace} entriesFailure={entriesFailure} requestsBar={<RequestsBar namespaces={[namespace]} />} />,
  );
}
