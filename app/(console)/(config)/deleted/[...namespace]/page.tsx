import { dehydrate } from '@tanstack/react-query';
import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { namespaceOfSegments } from '@/components/shell/paths.ts';
import { deletedQuery } from '@/components/entries/queries/history.ts';
import { Hydrate } from '@/components/shell/queries/hydrate.tsx';
import { failureOf, createRenderQueryClient } from '@/app/_server/prefetch.ts';
import { serverApi } from '@/app/_server/server-api.ts';
import { DeletedPage } from '@/components/history/deleted-page.tsx';

interface Props {
  readonly params: Promise<{ readonly namespace: readonly string[] }>;
}

export async function generateMetadata({ params }: Props): Promise<Metadata> {
  return { title: `Deleted keys · ${namespaceOfSegments((await params).namespace)}` };
}

export default async function Page({ params }: Props): Promise<ReactElement> {
  const namespace = namespaceOfSegments((await params).namespace);
  const api = await serverApi();
  const queries = createRenderQueryClient();
  const failure = await failureOf(queries.infiniteQuery(deletedQuery(api, namespace)));
  return (
    <Hydrate state={dehydrate(queries)} dropped={api.dropped}>
      <DeletedPage namespace={namespace} failure={failure} />
    </Hydrate>
  );
}
