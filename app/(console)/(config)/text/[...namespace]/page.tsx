import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { namespaceOfSegments } from '@/components/shell/paths.ts';
import { TextPage } from '@/components/entries/text/text-page.tsx';
import type { EntryAddress } from '@/components/entries/entry-address.ts';

export async function generateMetadata({ params }: EntryAddress): Promise<Metadata> {
  return { title: `Edit as text · ${namespaceOfSegments((await params).namespace)}` };
}

export default async function Page({ params }: EntryAddress): Promise<ReactElement> {
  const path = namespaceOfSegments((await params).namespace);
  return <TextPage key={path} namespace={path} />;
}
