import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { namespaceOfSegments } from '@/components/shell/paths.ts';
import { deletedQuery } from '@/components/entries/queries/history.ts';
import { failureOf, startPrefetch } from '@/app/_server/prefetch.tsx';
import { DeletedPage } from '@/components/history/deleted-page.tsx';
import type { EntryAddress } from '@/components/entries/entry-address.ts';

export async function generateMetadata({ params }: EntryAddress): Promise<Metadata> {
  return { title: `Deleted keys · ${namespaceOfSegments((await params).namespace)}` };
}

export default async function Page({ params }: EntryAddress): Promise<ReactElement> {
  const namespace = namespaceOfSegments((await params).namespace);
  const { api, queries, hydrate } = await startPrefetch();
  const failure = await failureOf(queries.infiniteQuery(deletedQuery(api, namespace)));
  return hydrate(<DeletedPage namespace={namespace} failure={failure} />);
}
