import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { namespaceOfSegments } from '@/components/shell/paths.ts';
import { ClientsPage } from '@/components/entries/clients-page.tsx';
import { RequestsBar } from '@/components/change-requests/requests-bar.tsx';

interface Props {
  readonly params: Promise<{ readonly namespace: readonly string[] }>;
}

export async function generateMetadata({ params }: Props): Promise<Metadata> {
  return { title: `Clients · ${namespaceOfSegments((await params).namespace)}` };
}

export default async function Page({ params }: Props): Promise<ReactElement> {
  const path = namespaceOfSegments((await params).namespace);
  return <ClientsPage key={path} namespace={path} requestsBar={<RequestsBar namespaces={[path]} />} />;
}
