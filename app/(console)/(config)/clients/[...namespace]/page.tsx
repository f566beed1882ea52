import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { namespaceOfSegments } from '@/components/shell/paths.ts';
import { ClientsPage } from '@/components/entries/clients-page.tsx';
import { RequestsBar } from '@/components/change-requests/requests-bar.tsx';
import type { EntryAddress } from '@/components/entries/entry-address.ts';

export async function generateMetadata({ params }: EntryAddress): Promise<Metadata> {
  return { title: `Clients · ${namespaceOfSegments((await params).namespace)}` };
}

export default async function Page({ params }: EntryAddress): Promise<ReactElement> {
  const path = namespaceOfSegments((await params).namespace);
  return <ClientsPage key={path} namespace={path} requestsBar={<RequestsBar namespaces={[path]} />} />;
}
