import type { Metadata } from 'next';
import { redirect } from 'next/navigation';
import type { ReactElement } from 'react';
import { prefetchService } from '@/app/_server/prefetch-service.ts';
import { startPrefetch } from '@/app/_server/prefetch.tsx';
import { namespaceOfSegments, paths } from '@/components/shell/paths.ts';
import { ServicePage } from '@/components/entries/service/service-page.tsx';
import { RequestsBar } from '@/components/change-requests/requests-bar.tsx';

interface Props {
  readonly params: Promise<{ readonly namespace: readonly string[] }>;
  readonly searchParams: Promise<{ readonly settings?: unknown }>;
}

export async function generateMetadata({ params }: Props): Promise<Metadata> {
  return { title: namespaceOfSegments((await params).namespace) };
}

export default async function Page({ params, searchParams }: Props): Promise<ReactElement> {
  const path = namespaceOfSegments((await params).namespace);
  // The address of Settings in 0.2.0.
  if ((await searchParams).settings !== undefined) redirect(paths.settings(path));
  const { api, queries, hydrate } = await startPrefetch();
  await prefetchService(api, queries, path);
  return hydrate(<ServicePage key={path} service={path} RequestsBar={RequestsBar} />);
}
