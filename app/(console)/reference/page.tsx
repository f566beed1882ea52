import { dehydrate } from '@tanstack/react-query';
import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { Hydrate } from '@/components/shell/queries/hydrate.tsx';
import { failureOf, createRenderQueryClient } from '@/app/_server/prefetch.ts';
import { serverApi } from '@/app/_server/server-api.ts';
import { ReferencePage } from '@/components/api-reference/reference-page.tsx';
import { openapiQuery } from '@/components/api-reference/queries.ts';

export const metadata: Metadata = { title: 'API' };

export default async function Page(): Promise<ReactElement> {
  const api = await serverApi();
  const queries = createRenderQueryClient();
  const failure = await failureOf(queries.query(openapiQuery(api)));
  return (
    <Hydrate state={dehydrate(queries)} dropped={api.dropped}>
      <ReferencePage failure={failure} />
    </Hydrate>
  );
}
