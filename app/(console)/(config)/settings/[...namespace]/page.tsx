import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { prefetchService } from '@/app/_server/prefetch-service.ts';
import { startPrefetch } from '@/app/_server/prefetch.tsx';
import { namespaceOfSegments } from '@/components/shell/paths.ts';
import { SettingsPage } from '@/components/settings/settings-page.tsx';
import type { EntryAddress } from '@/components/entries/entry-address.ts';

export async function generateMetadata({ params }: EntryAddress): Promise<Metadata> {
  return { title: `Settings · ${namespaceOfSegments((await params).namespace)}` };
}

export default async function Page({ params }: EntryAddress): Promise<ReactElement> {
  const path = namespaceOfSegments((await params).namespace);
  const { api, queries, hydrate } = await startPrefetch();
  await prefetchService(api, queries, path);
  return hydrate(<SettingsPage key={path} path={path} />);
}
