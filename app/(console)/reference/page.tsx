import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { failureOf, startPrefetch } from '@/app/_server/prefetch.tsx';
import { ReferencePage } from '@/components/api-reference/reference-page.tsx';
import { openapiQuery } from '@/components/api-reference/queries.ts';

export const metadata: Metadata = { title: 'API' };

export default async function Page(): Promise<ReactElement> {
  const { api, queries, hydrate } = await startPrefetch();
  const failure = await failureOf(queries.query(openapiQuery(api)));
  return hydrate(<ReferencePage failure={failure} />);
}
