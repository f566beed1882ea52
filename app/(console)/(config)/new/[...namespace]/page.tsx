import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { namespaceOfSegments } from '@/components/shell/paths.ts';
import { NewEntryPage } from '@/components/entries/editor/new-entry-page.tsx';
import type { EntryAddress } from '@/components/entries/entry-address.ts';

export const metadata: Metadata = { title: 'New key' };

export default async function Page({ params }: EntryAddress): Promise<ReactElement> {
  return <NewEntryPage namespace={namespaceOfSegments((await params).namespace)} />;
}
