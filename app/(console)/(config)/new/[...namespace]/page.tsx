import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { namespaceOfSegments } from '@/components/shell/paths.ts';
import { NewEntryPage } from '@/components/entries/editor/new-entry-page.tsx';
import type { EntryAddress } from '@/components/entries/entry-address.ts';
import { prefetchPolicies } from '@/components/policies/queries.ts';
import { startPrefetch } from '@/app/_server/prefetch.tsx';

export const metadata: Metadata = { title: 'New key' };

export default async function Page({ params }: EntryAddress): Promise<ReactElement> {
  const namespace = namespaceOfSegments((await params).namespace);
  const { api, queries, hydrate } = await startPrefetch();
  await prefetchPolicies(queries, api, namespace);
  return hydrate(<NewEntryPage namespace={namespace} />);
}
