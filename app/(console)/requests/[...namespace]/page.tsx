import type { Metadata } from 'next';
import { redirect } from 'next/navigation';
import type { ReactElement } from 'react';
import { namespaceOfSegments, paths } from '@/components/shell/paths.ts';
import type { EntryAddress } from '@/components/entries/entry-address.ts';
import { RequestPage } from '@/components/change-requests/request-page.tsx';

export const metadata: Metadata = { title: 'Change requests' };

export default async function Page({ params, searchParams }: EntryAddress): Promise<ReactElement> {
  const name = { namespace: namespaceOfSegments((await params).namespace), number: Number((await searchParams)['number']) };
  if (!Number.isSafeInteger(name.number) || name.number < 1) redirect(paths.requests);
  return <RequestPage key={paths.request(name)} {...name} />;
}
