import { dehydrate } from '@tanstack/react-query';
import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { Hydrate } from '@/components/shell/queries/hydrate.tsx';
import { failureOf, createRenderQueryClient } from '@/app/_server/prefetch.ts';
import { serverApi } from '@/app/_server/server-api.ts';
import { latestChangesQuery } from '@/components/entries/queries/latest-changes.ts';
import { Attention, ServiceActivity } from '@/components/change-requests/attention.tsx';
import { FirstAccount } from '@/components/identity/first-account.tsx';
import { ConfigHome } from '@/components/entries/home/home-page.tsx';

export const metadata: Metadata = { title: 'Configuration' };

export default async function HomePage(): Promise<ReactElement> {
  const api = await serverApi();
  const queries = createRenderQueryClient();
  // If the server cannot read this in time, the browser asks again.
  await failureOf(queries.query(latestChangesQuery(api)));
  return (
    <Hydrate state={dehydrate(queries)} dropped={api.dropped}>
      <ConfigHome offer={<FirstAccount />} attention={<Attention />} Activity={ServiceActivity} />
    </Hydrate>
  );
}
