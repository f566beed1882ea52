import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { failureOf, startPrefetch } from '@/app/_server/prefetch.tsx';
import { entryQuery } from '@/components/entries/queries/entries.ts';
import { type EntryAddress, entryOfAddress } from '@/components/entries/entry-address.ts';
import { EntryPage } from '@/components/entries/editor/entry-page.tsx';
import { prefetchPolicies } from '@/components/policies/queries.ts';

export async function generateMetadata(address: EntryAddress): Promise<Metadata> {
  const { namespace, key } = await entryOfAddress(address);
  return { title: `${key} · ${namespace}` };
}

export default async function Page(address: EntryAddress): Promise<ReactElement> {
  const { namespace, key } = await entryOfAddress(address);
  const { api, queries, hydrate } = await startPrefetch();
  const [failure] = await Promise.all([
    failureOf(queries.query(entryQuery(api, namespace, key))),
    prefetchPolicies(queries, api, namespace),
  ]);
  return hydrate(<EntryPage key={`${namespace} ${key}`} namespace={namespace} entryKey={key} failure={failure} />);
}
