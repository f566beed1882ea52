import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { prefetchService } from '@/app/_server/prefetch-service.ts';
import { startPrefetch } from '@/app/_server/prefetch.tsx';
import { namespaceOfSegments } from '@/components/shell/paths.ts';
import { ServicePage } from '@/components/entries/service/service-page.tsx';
import { RequestsBar } from '@/components/change-requests/requests-bar.tsx';

interface Props {
  readonly params: Promise<{ readonly namespace: readonly string[] }>;
}

export async function generateMetadata({ params }: Props): Promise<Metadata> {
  return { title: namespaceOfSegments((await params).namespace) };
}

export default async function Page({ params }: Props): Promise<ReactElement> {
  const path = namespaceOfSegments((await params).namespace);
  const { api, queries, hydrate } = await startPrefetch();
  await prefetchService(api, queries, path);
  return hydrate(<ServicePage key={path} service={path} RequestsBar={RequestsBar} />);
}
