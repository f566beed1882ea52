import { dehydrate } from '@tanstack/react-query';
import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { Hydrate } from '@/components/shell/queries/hydrate.tsx';
import { failureOf, createRenderQueryClient } from '@/app/_server/prefetch.ts';
import { serverApi } from '@/app/_server/server-api.ts';
import { entryQuery } from '@/components/entries/queries/entries.ts';
import { type EntryAddress, entryOfAddress } from '@/components/entries/entry-address.ts';
import { EntryPage } from '@/components/entries/editor/entry-page.tsx';

export async function generateMetadata(address: EntryAddress): Promise<Metadata> {
  const { namespace, key } = await entryOfAddress(address);
  return { title: `${key} · ${namespace}` };
}

export default async function Page(address: EntryAddress): Promise<ReactElement> {
  const { namespace, key } = await entryOfAddress(address);
  const api = await serverApi();
  const queries = createRenderQueryClient();
  const failure = await failureOf(queries.query(entryQuery(api, namespace, key)));
  return (
    <Hydrate state={dehydrate(queries)} dropped={api.dropped}>
      <EntryPage key={`${namespace} ${key}`} namespace={namespace} entryKey={key} failure={failure} />
    </Hydrate>
  );
}
